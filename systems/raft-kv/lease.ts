/**
 * The leader lease (thesis §6.4.1). For a limited time after a majority acknowledges a round, the leader can serve
 * reads without another round, because those followers do not vote during that time.
 *
 * A follower that hears from its leader does not vote for one election timeout (election.ts), even across a restart.
 * The follower received the round no earlier than it was sent, so the lease starts at the send time, not at the
 * replies, which may have been delayed. Electing a leader of a later term needs a vote from that majority, so none
 * exists until an election timeout after the send time. Until then this leader's state contains every committed entry.
 *
 * Followers use timers and the leader reads its clock; `clockBound` allows for the difference. The lease is safe if
 * this node's clock loses at most `clockBound` against the other nodes' timers in any span of two election timeouts, by
 * running slow, jumping back, or both. (Once an election timeout has passed, such a clock always shows at least the
 * timeout minus the bound as elapsed.) A fast clock only ends leases early. A clock that is set back by more than the
 * bound, or set forward by more and then corrected, lets a deposed leader serve reads, and this code cannot detect
 * that.
 */
import type { Member } from './member.ts';

/** Maximum number of unconfirmed rounds whose start times are kept. Further rounds are not recorded. */
const MAX_ROUNDS = 256;

export class Lease {
  readonly #member: Member;
  /** Start times of rounds by this node's clock, oldest first. */
  readonly #roundStarts: { readonly round: number; readonly at: number }[] = [];
  /** Start time of the newest round that a majority has acknowledged. */
  #leaseStart: number | undefined;

  constructor(member: Member) {
    this.#member = member;
  }

  /** Clears the lease for a new term as leader. Acknowledgements from earlier terms do not count. */
  reset(): void {
    this.#roundStarts.length = 0;
    this.#leaseStart = undefined;
  }

  /** Records the start of a round. Must be called before any message of the round is sent. */
  begin(round: number): void {
    if (this.#roundStarts.length < MAX_ROUNDS) this.#roundStarts.push({ round, at: this.#member.env.now() });
  }

  /** Records that a majority has acknowledged `round`, and therefore all earlier rounds. */
  onRoundAcknowledged(round: number): void {
    while (this.#roundStarts.length > 0 && this.#roundStarts[0]!.round <= round)
      this.#leaseStart = this.#roundStarts.shift()!.at;
  }

  get isValid(): boolean {
    const { env, bugs, settings } = this.#member;
    if (this.#leaseStart === undefined) return false;
    // The seeded bug ignores the clock. The lease then ends only at the next quorum check, up to one election timeout
    // late.
    if (bugs.has('lease-without-clock-bound')) return true;
    return env.now() - this.#leaseStart < settings.electionTimeout - settings.clockBound;
  }
}
