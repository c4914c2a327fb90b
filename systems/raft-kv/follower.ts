/**
 * The follower's side of replication (paper §5.3, §7): handles entries and snapshots from the leader. The caller has
 * already checked that the sender is the leader of the current term.
 *
 * Only entries on disk are acknowledged. Acknowledgements are cumulative, so all appends covered by one sync share one
 * acknowledgement.
 */
import type { NodeId } from '../contract.ts';
import type { Member } from './member.ts';
import type { AckMessage, AppendMessage, SnapshotChunk } from './messages.ts';
import type { Entry } from './replicated.ts';

export class Follower {
  readonly #member: Member;
  /** The latest leader's term, the last index known to match that leader's log, and its newest round. */
  #term = 0;
  #verifiedIndex = 0;
  #round = 0;
  /** Whether an acknowledgement is waiting for a log sync. */
  #isAckPending = false;

  constructor(member: Member) {
    this.#member = member;
  }

  onAppend(leader: NodeId, append: AppendMessage): void {
    const { log } = this.#member;
    this.#enterTerm(append.term);
    this.#round = Math.max(this.#round, append.round);
    // Entries up to the start of the log are committed, so they match the leader's.
    const compactedCount = Math.max(0, Math.min(log.start.index - append.prevIndex, append.entries.length));
    const prevIndex = append.prevIndex + compactedCount;
    const covered = prevIndex < log.start.index;
    const agrees =
      covered || (compactedCount > 0 ? log.start.term : append.prevTerm) === log.termAt(prevIndex);
    const { bugs } = this.#member;
    // The seeded bug skips the consistency check for entries that it wrongly kept. Otherwise the next append would
    // reveal the conflict.
    const keepsSuffix = bugs.has('keep-conflicting-suffix') && prevIndex <= this.#verifiedIndex;
    const ignoresTerm = bugs.has('prev-term-unchecked') && prevIndex <= log.lastIndex;
    if (!agrees && !keepsSuffix && !ignoresTerm && !bugs.has('no-prev-check')) {
      this.#refuse(leader, append.prevIndex);
      return;
    }
    const entries = compactedCount > 0 ? append.entries.slice(compactedCount) : append.entries;
    if (!covered && !this.#mergeEntries(prevIndex, append.prevTerm, entries)) return;
    this.#verifiedIndex = Math.max(this.#verifiedIndex, prevIndex + entries.length);
    this.#member.commitTo(Math.min(append.commit, this.#verifiedIndex, log.lastIndex));
    // A heartbeat only confirms leadership and needs no sync; entries are acknowledged after their sync.
    if (append.entries.length === 0 || this.#storedIndex >= this.#verifiedIndex) this.#acknowledge();
    else this.#isAckPending = true;
  }

  /** Seeded bug: stores and acknowledges the entries of a leader that has been replaced. */
  onStaleAppend(leader: NodeId, { term, prevIndex, prevTerm, entries, round }: AppendMessage): void {
    if (this.#member.log.termAt(prevIndex) === prevTerm && this.#mergeEntries(prevIndex, prevTerm, entries))
      this.#member.send(leader, { type: 'ack', term, match: prevIndex + entries.length, round });
  }

  onSnapshot(leader: NodeId, chunk: SnapshotChunk): void {
    const member = this.#member;
    this.#enterTerm(chunk.term);
    this.#round = Math.max(this.#round, chunk.round);
    if (chunk.index <= member.commit && !member.bugs.has('old-snapshot-installed')) {
      this.#verifiedIndex = Math.max(this.#verifiedIndex, chunk.index);
      this.#acknowledge();
      return;
    }
    const received = member.snapshots.receive(leader, chunk);
    member.snapshots.writeReceived();
    const { term, index } = chunk;
    const round = this.#round;
    member.hardState.whenSaved(() => {
      if (member.term === term) member.send(leader, { type: 'snapshot-ack', term, index, received, round });
    });
  }

  /** Called when the leader's snapshot is durable and installed. */
  onSnapshotInstalled(index: number): void {
    if (this.#term !== this.#member.term) return;
    this.#verifiedIndex = Math.max(this.#verifiedIndex, index);
    this.#acknowledge();
  }

  /** Called when a log sync completes. */
  onLogFlushed(): void {
    if (this.#isAckPending && this.#term === this.#member.term) this.#acknowledge();
  }

  get #storedIndex(): number {
    const { log, bugs } = this.#member;
    return bugs.has('follower-acks-before-sync') ? log.lastIndex : log.durableIndex;
  }

  #enterTerm(term: number): void {
    if (term === this.#term) return;
    this.#term = term;
    this.#verifiedIndex = 0;
    this.#round = 0;
    this.#isAckPending = false;
  }

  /** Writes the `entries` that the log lacks. Halts and returns false if that would overwrite a committed entry. */
  #mergeEntries(prevIndex: number, prevTerm: number, entries: readonly Entry[]): boolean {
    const { log, commit, bugs, env } = this.#member;
    // Seeded bug: imitates a log stored by index, in which an unwritten index reads as a no-op.
    while (bugs.has('no-prev-check') && log.lastIndex < prevIndex)
      this.#member.write(log.lastIndex + 1, [[prevTerm, null]]);
    let matchingLength = 0;
    while (
      matchingLength < entries.length &&
      log.termAt(prevIndex + 1 + matchingLength) === entries[matchingLength]![0]
    )
      matchingLength++;
    if (bugs.has('keep-conflicting-suffix'))
      matchingLength = Math.max(matchingLength, log.lastIndex - prevIndex);
    if (bugs.has('append-truncates') && matchingLength > 0 && prevIndex + matchingLength > commit)
      matchingLength = Math.min(matchingLength, entries.length - 1);
    if (matchingLength >= entries.length) return true;
    const from = prevIndex + 1 + matchingLength;
    if (from <= log.lastIndex) {
      // A seeded bug can cause a conflict with a committed entry. The node then continues, like an implementation
      // without this check, so that the clients observe the failure.
      if (from <= commit && bugs.size === 0) {
        env.halt(
          `a leader's entries conflict with a committed one, at index ${from}, commit index ${commit}`,
        );
        return false;
      }
      env.log('conflicting suffix deleted', { from, to: log.lastIndex, commit });
      env.reached('truncated-suffix');
    }
    this.#member.write(from, matchingLength > 0 ? entries.slice(matchingLength) : entries);
    return true;
  }

  #acknowledge(): void {
    const member = this.#member;
    const { term, leader } = member;
    this.#isAckPending = this.#storedIndex < this.#verifiedIndex;
    if (leader === null || leader === member.env.id) return;
    const match = Math.min(this.#verifiedIndex, this.#storedIndex);
    const ack: AckMessage = { type: 'ack', term, match, round: this.#round };
    if (member.hardState.isSaved) member.send(leader, ack);
    else this.#acknowledgeLater(leader, ack);
  }

  /**
   * Sends the acknowledgement once the term and vote are durable. This is a separate method so that the common case, in
   * which they already are, does not allocate a closure.
   */
  #acknowledgeLater(leader: NodeId, ack: AckMessage): void {
    const member = this.#member;
    member.hardState.whenSaved(() => {
      if (member.term === ack.term) member.send(leader, ack);
    });
  }

  #refuse(leader: NodeId, prevIndex: number): void {
    const member = this.#member;
    const round = this.#round;
    const { term, log } = member;
    const conflictTerm = prevIndex <= log.lastIndex ? (log.termAt(prevIndex) ?? null) : null;
    const conflictIndex = conflictTerm === null ? log.lastIndex + 1 : log.firstOfTerm(conflictTerm);
    member.hardState.whenSaved(() => {
      if (member.term !== term) return;
      member.send(leader, { type: 'nack', term, prevIndex, conflictTerm, conflictIndex, round });
    });
  }
}
