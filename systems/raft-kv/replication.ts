/**
 * The leader's side of replication (paper §5.3, §5.4.2; thesis §10.2). Keeps one `Progress` per follower and derives
 * the commit index from them. A follower is in one of three modes.
 *
 * `probe`: the last matching index is unknown. One append is sent at a time until it is found.
 *
 * `replicate`: up to `maxInFlight` appends are pipelined, so a slow or partitioned follower ties up a bounded part of
 * the log and delays no other node.
 *
 * `snapshot`: the entries that the follower needs were compacted. The snapshot is sent one chunk at a time.
 *
 * The leader sends entries while it is still syncing them, and counts its own copy only after the sync (thesis
 * §10.2.1).
 */
import type { NodeId } from '../contract.ts';
import { Lease } from './lease.ts';
import type { Member } from './member.ts';
import type { AckMessage, NackMessage, SnapshotAck } from './messages.ts';
import type { Snapshot } from '../kit/snapshots.ts';

/** Approximate limit on the characters of keys and values in one append. */
const MAX_APPEND_SIZE = 524_288;

interface Progress {
  readonly peer: NodeId;
  mode: 'probe' | 'replicate' | 'snapshot';
  /** The next index to send, and the last index known to be durable on the follower. */
  nextIndex: number;
  match: number;
  /** In `probe` mode: an append is in flight. In `snapshot` mode: progress was made since the last heartbeat. */
  isBusy: boolean;
  /** Last index of each unacknowledged append, in `replicate` mode. */
  readonly inFlight: number[];
  /** The snapshot being sent and the number of characters received, in `snapshot` mode. */
  snapshotTransfer: { readonly snapshot: Snapshot; offset: number } | undefined;
  /** The newest leadership confirmation round that the follower acknowledged. */
  round: number;
  /** Whether the follower has replied since the last quorum check. */
  hasRepliedRecently: boolean;
  /** Whether the follower counts towards a majority (is a member). */
  isVoter: boolean;
}

export class Replication {
  readonly lease: Lease;
  readonly #member: Member;
  readonly #progress = new Map<NodeId, Progress>();
  /** The values of `#progress` as an array, because every reply iterates over them. */
  #allProgress: readonly Progress[] = [];
  #round = 0;
  #hasReachedFigure8 = false;
  /** This node's own contribution to a majority: 1, or 0 once its removal is in the log. */
  #ownQuorumWeight = 1;

  constructor(member: Member) {
    this.#member = member;
    this.lease = new Lease(member);
  }

  /** For the cluster view, such as `n2:5 n3:4`. */
  get nextIndexText(): string {
    let text = '';
    for (const { peer, nextIndex } of this.#allProgress)
      text += `${text === '' ? '' : ' '}${peer}:${nextIndex}`;
    return text;
  }

  /** Resets the replication state for a new term as leader. */
  start(): void {
    this.#round = 0;
    this.lease.reset();
    this.#hasReachedFigure8 = false;
    for (const peer of this.#member.env.peers) {
      this.#progress.set(peer, {
        peer,
        mode: 'probe',
        nextIndex: this.#member.log.lastIndex + 1,
        match: 0,
        isBusy: false,
        inFlight: [],
        snapshotTransfer: undefined,
        round: 0,
        hasRepliedRecently: true,
        isVoter: true,
      });
    }
    this.#allProgress = [...this.#progress.values()];
    this.membersChanged();
  }

  /** Recomputes which nodes count towards a majority. */
  membersChanged(): void {
    const { membership, bugs, env } = this.#member;
    this.#ownQuorumWeight = membership.includes(env.id) ? 1 : 0;
    for (const progress of this.#allProgress)
      progress.isVoter = membership.includes(progress.peer) || bugs.has('outsiders-count');
  }

  /** Sends each follower its missing entries, as far as flow control allows. */
  push(): void {
    for (const progress of this.#allProgress) this.#pushTo(progress);
  }

  /** Sends a heartbeat to every follower. The replies reveal lost messages, which are then resent. */
  heartbeat(): void {
    if (this.#member.settings.leaseReads) this.#beginRound();
    for (const progress of this.#allProgress) {
      const stalled = progress.mode === 'snapshot' && !progress.isBusy;
      this.#sendHeartbeat(progress, stalled ? this.#member.settings.snapshotChunk : 0);
      if (progress.mode === 'snapshot') progress.isBusy = false;
    }
  }

  /** Starts a round of leadership confirmation and returns its number. */
  startRound(): number {
    this.#beginRound();
    for (const progress of this.#allProgress) this.#sendHeartbeat(progress, 0);
    return this.#round;
  }

  /** Returns whether a majority has acknowledged `round` or a later round. */
  isRoundConfirmed(round: number): boolean {
    let count = this.#ownQuorumWeight;
    for (const progress of this.#allProgress) if (progress.isVoter && progress.round >= round) count++;
    return count >= this.#member.quorum;
  }

  #newestConfirmedRound(): number {
    let newest = 0;
    for (const { round } of this.#allProgress)
      if (round > newest && this.isRoundConfirmed(round)) newest = round;
    return newest;
  }

  /** Returns whether a majority has replied since the previous call (thesis §6.2). */
  quorumActive(): boolean {
    let count = this.#ownQuorumWeight;
    for (const progress of this.#allProgress) {
      if (progress.isVoter && progress.hasRepliedRecently) count++;
      progress.hasRepliedRecently = false;
    }
    return count >= this.#member.quorum;
  }

  onAck(from: NodeId, ack: AckMessage): void {
    const progress = this.#recordResponse(from, ack.round);
    if (progress === undefined) return;
    const match = Math.min(ack.match, this.#member.log.lastIndex);
    const advanced = match > progress.match;
    if (advanced) progress.match = match;
    if (progress.mode === 'replicate') {
      while (progress.inFlight.length > 0 && progress.inFlight[0]! <= progress.match)
        progress.inFlight.shift();
      progress.nextIndex = Math.max(progress.nextIndex, progress.match + 1);
    } else if (progress.mode === 'probe' || ack.match >= progress.snapshotTransfer!.snapshot.position.index) {
      progress.mode = 'replicate';
      progress.nextIndex = Math.max(progress.nextIndex, progress.match + 1);
      progress.snapshotTransfer = undefined;
    }
    if (advanced) this.advanceCommit();
    this.#pushTo(progress);
  }

  onNack(from: NodeId, nack: NackMessage): void {
    const progress = this.#recordResponse(from, nack.round);
    if (progress === undefined || progress.mode === 'snapshot') return;
    // If several appends are in flight, only the first rejection carries new information.
    if (
      progress.mode === 'probe'
        ? nack.prevIndex !== progress.nextIndex - 1
        : nack.prevIndex >= progress.nextIndex
    )
      return;
    progress.mode = 'probe';
    progress.inFlight.length = 0;
    progress.nextIndex = Math.max(1, Math.min(nack.prevIndex, this.#nextProbeIndex(nack)));
    if (progress.nextIndex < nack.prevIndex) this.#member.env.reached('fast-backup');
    progress.isBusy = false;
    this.#pushTo(progress);
  }

  onSnapshotAck(from: NodeId, ack: SnapshotAck): void {
    const progress = this.#recordResponse(from, ack.round);
    const sending = progress?.snapshotTransfer;
    if (progress === undefined || sending === undefined || ack.index !== sending.snapshot.position.index)
      return;
    const advanced = ack.received > sending.offset;
    if (ack.received > sending.snapshot.text.length || ack.received === sending.offset) return;
    sending.offset = ack.received;
    // A lower offset means that the follower lost data. The next heartbeat resends from that offset.
    progress.isBusy = advanced;
    if (advanced && sending.offset < sending.snapshot.text.length) {
      this.#sendChunk(progress, this.#member.settings.snapshotChunk);
    }
  }

  /** Advances the commit index after entries have become durable on this node or a follower. */
  advanceCommit(): void {
    const member = this.#member;
    const onMajority = this.#majorityMatchIndex();
    if (onMajority <= member.commit) return;
    // Paper §5.4.2 and Figure 8: replication on a majority commits an entry of the current term, and all entries before
    // it. It does not commit an entry of an earlier term, which a later leader can still overwrite.
    if (member.log.termAt(onMajority) !== member.term) {
      if (!this.#hasReachedFigure8) member.env.reached('figure-8');
      this.#hasReachedFigure8 = true;
      if (!member.bugs.has('commit-by-count')) return;
    } else if (member.log.termAt(member.commit) !== member.term) {
      member.env.reached('no-op-committed');
      if (member.log.termAt(member.commit + 1) !== member.term) member.env.reached('earlier-terms-committed');
    }
    member.commitTo(onMajority);
  }

  /** Returns the highest index that is durable on a majority. */
  #majorityMatchIndex(): number {
    let greatest = 0;
    for (const { match } of this.#allProgress)
      if (match > greatest && this.#replicaCountAt(match) >= this.#member.quorum) greatest = match;
    const ownDurableIndex = this.#member.log.durableIndex;
    return ownDurableIndex > greatest && this.#replicaCountAt(ownDurableIndex) >= this.#member.quorum
      ? ownDurableIndex
      : greatest;
  }

  #replicaCountAt(index: number): number {
    let count = this.#member.log.durableIndex >= index ? this.#ownQuorumWeight : 0;
    for (const { match, isVoter } of this.#allProgress) if (isVoter && match >= index) count++;
    return count;
  }

  #beginRound(): void {
    this.#round++;
    if (this.#member.settings.leaseReads) this.lease.begin(this.#round);
  }

  #recordResponse(from: NodeId, round: number): Progress | undefined {
    const progress = this.#progress.get(from);
    if (progress === undefined) return undefined;
    progress.hasRepliedRecently = true;
    // Ignore rounds that have not started: a correct follower cannot have seen them.
    if (round > progress.round && round <= this.#round) {
      progress.round = round;
      if (this.#member.settings.leaseReads) this.lease.onRoundAcknowledged(this.#newestConfirmedRound());
    }
    return progress;
  }

  #pushTo(progress: Progress): void {
    const { log, settings, env } = this.#member;
    if (this.#needsSnapshot(progress)) this.#startSnapshot(progress);
    switch (progress.mode) {
      case 'probe':
        if (!progress.isBusy) this.#sendAppend(progress.peer, progress.nextIndex, settings.maxBatch);
        progress.isBusy = true;
        return;
      case 'replicate':
        while (progress.nextIndex <= log.lastIndex && progress.inFlight.length < settings.maxInFlight) {
          progress.nextIndex += this.#sendAppend(progress.peer, progress.nextIndex, settings.maxBatch);
          progress.inFlight.push(progress.nextIndex - 1);
          if (progress.inFlight.length === settings.maxInFlight) env.reached('window-full');
        }
        return;
      case 'snapshot':
        return;
    }
  }

  #sendHeartbeat(progress: Progress, characters: number): void {
    if (this.#needsSnapshot(progress)) this.#startSnapshot(progress);
    else if (progress.mode === 'snapshot') this.#sendChunk(progress, characters);
    else this.#sendAppend(progress.peer, progress.nextIndex, 0);
  }

  /** Whether the entries that this follower needs next have been compacted. */
  #needsSnapshot({ mode, nextIndex }: Progress): boolean {
    return mode !== 'snapshot' && this.#member.log.termAt(nextIndex - 1) === undefined;
  }

  /** Sends one append and returns the number of entries in it. */
  #sendAppend(peer: NodeId, next: number, maxEntries: number): number {
    const { term, commit, log } = this.#member;
    const prevIndex = next - 1;
    const prevTerm = log.termAt(prevIndex);
    if (prevTerm === undefined) return 0;
    const entries = maxEntries > 0 ? log.slice(next, maxEntries, MAX_APPEND_SIZE) : [];
    const round = this.#round;
    this.#member.send(peer, { type: 'append', term, prevIndex, prevTerm, commit, round, entries });
    return entries.length;
  }

  #startSnapshot(progress: Progress): void {
    const snapshot = this.#member.snapshots.latest;
    if (snapshot === undefined) return;
    progress.mode = 'snapshot';
    progress.inFlight.length = 0;
    progress.snapshotTransfer = { snapshot, offset: 0 };
    progress.isBusy = true;
    this.#member.env.reached('snapshot-sent');
    this.#member.env.log('sending a snapshot', { to: progress.peer, index: snapshot.position.index });
    this.#sendChunk(progress, this.#member.settings.snapshotChunk);
  }

  #sendChunk({ peer, snapshotTransfer }: Progress, characters: number): void {
    if (snapshotTransfer === undefined) return;
    const { snapshot, offset } = snapshotTransfer;
    this.#member.send(peer, {
      type: 'snapshot',
      term: this.#member.term,
      index: snapshot.position.index,
      size: snapshot.text.length,
      offset,
      data: snapshot.text.slice(offset, offset + characters),
      round: this.#round,
    });
  }

  /**
   * Returns the next index to probe: the one after this log's last entry of the conflicting term, or else the
   * follower's `conflictIndex`.
   */
  #nextProbeIndex({ conflictTerm, conflictIndex }: NackMessage): number {
    if (conflictTerm === null) return conflictIndex;
    const { log } = this.#member;
    const after = log.firstOfTerm(conflictTerm + 1);
    return log.termAt(after - 1) === conflictTerm ? after : conflictIndex;
  }
}
