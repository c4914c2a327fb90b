/**
 * Linearizable reads with ReadIndex (thesis §6.4). The leader can serve a read from its state once a majority has
 * confirmed its leadership after the read arrived. The state then contains everything committed before the read
 * arrived, because no later leader existed yet. All reads that arrive during one confirmation round share the next
 * round.
 *
 * A new leader's commit index may lag behind its predecessor's, so no round starts until an entry of the current term
 * (the initial no-op) is committed. Between handler calls the state never lags behind the commit index, so there is no
 * read index to wait for.
 *
 * With leases (lease.ts), an already confirmed round is sufficient if it is recent enough.
 */
import type { Response } from '../kit/session-protocol.ts';
import type { Member } from './member.ts';
import type { Replication } from './replication.ts';

/** Callback, called once: without an argument if the state may be read, otherwise with the refusal. */
type ReadCallback = (refusal?: Response) => void;

export class ReadQueue {
  readonly #member: Member;
  readonly #replication: Replication;
  #waitingReads: ReadCallback[] = [];
  #roundInProgress: { readonly round: number; readonly reads: readonly ReadCallback[] } | undefined;

  constructor(member: Member, replication: Replication) {
    this.#member = member;
    this.#replication = replication;
  }

  add(read: ReadCallback): void {
    const { env, settings } = this.#member;
    if (settings.leaseReads && this.#replication.lease.isValid && this.#hasCommittedInTerm) {
      env.reached('lease-read');
      read();
      return;
    }
    if (this.#waitingReads.length + (this.#roundInProgress?.reads.length ?? 0) >= settings.maxPending) {
      env.reached('overloaded');
      read({ refused: 'overloaded' });
      return;
    }
    this.#waitingReads.push(read);
    this.advance();
  }

  /** Serves confirmed reads and starts the next round if possible. Called after a follower's reply or a commit. */
  advance(): void {
    for (;;) {
      if (this.#roundInProgress !== undefined) {
        if (!this.#replication.isRoundConfirmed(this.#roundInProgress.round)) return;
        const { reads } = this.#roundInProgress;
        this.#roundInProgress = undefined;
        for (const read of reads) read();
      }
      if (this.#waitingReads.length === 0 || !this.#hasCommittedInTerm) return;
      this.#roundInProgress = { round: this.#replication.startRound(), reads: this.#waitingReads };
      this.#waitingReads = [];
      this.#member.env.reached('read-index');
    }
  }

  /** Whether an entry of the current term is committed, which means that the commit index is up to date. */
  get #hasCommittedInTerm(): boolean {
    const { log, commit, term, bugs } = this.#member;
    return log.termAt(commit) === term || bugs.has('read-before-first-commit');
  }

  /** Refuses all reads after losing leadership. Reads have no effect, so the failure is definite. */
  abandon(): void {
    const reads = [...(this.#roundInProgress?.reads ?? []), ...this.#waitingReads];
    this.#waitingReads = [];
    this.#roundInProgress = undefined;
    for (const read of reads) read({ refused: 'not-leader', leader: null });
  }
}
