/**
 * State shared by all components of a Raft node: role, term, log, commit index and state machine. Also applies
 * committed entries and takes snapshots, which works the same in every role.
 */
import type { NodeId } from '../contract.ts';
import type { Bugs } from './bugs.ts';
import { CommitChain } from './commit-chain.ts';
import { isCount, isObject } from '../../history/json.ts';
import { CorruptFile } from '../kit/json-records.ts';
import { HardState } from './hard-state.ts';
import { Log, type Position } from '../kit/log.ts';
import type { MarkingEnv } from './marks.ts';
import type { Message } from './messages.ts';
import type { Outcome } from '../kit/session-protocol.ts';
import type { Settings } from './settings.ts';
import { encodeSnapshot, Snapshots, type Snapshot } from '../kit/snapshots.ts';
import { areNodes, Membership, MEMBERS_COMMAND } from './membership.ts';
import type { Command, Entry, Machine, ReplicatedService, State } from './replicated.ts';

/** Snapshot contents: the state, the chain hash of the entries applied, and the members if they can change. */
type SnapshotContent = State & { readonly chain: number; readonly members?: readonly NodeId[] };

export type Role = 'follower' | 'candidate' | 'leader';

export class Member<M extends Machine = Machine> {
  readonly env: MarkingEnv;
  readonly settings: Settings;
  readonly bugs: Bugs;
  readonly hardState: HardState;
  readonly log: Log<Entry>;
  readonly snapshots: Snapshots<SnapshotContent>;
  readonly machine: M;
  /** Hash of the committed entries, for comparing nodes. The protocol does not depend on it. */
  readonly commitChain = new CommitChain();
  readonly membership: Membership;

  role: Role = 'follower';
  leader: NodeId | null = null;
  #commitIndex = 0;
  #appliedIndex = 0;
  /** Last index of the newest snapshot, including one that is still being written. */
  #snapshotIndex = 0;
  readonly #onApplied: (index: number, outcome: Outcome) => void;

  constructor(
    env: MarkingEnv,
    settings: Settings,
    bugs: Bugs,
    { machine, entries, isState }: ReplicatedService<M>,
    onApplied: (index: number, outcome: Outcome) => void,
  ) {
    this.env = env;
    this.settings = settings;
    this.bugs = bugs;
    this.#onApplied = onApplied;
    this.hardState = new HardState(env.disk, !bugs.has('vote-not-persisted'));
    this.log = new Log(env.disk, entries, !bugs.has('log-not-fsynced'));
    this.snapshots = new Snapshots(
      env.disk,
      (json): json is SnapshotContent =>
        isObject(json) &&
        isCount(json.chain) &&
        (json.members === undefined || areNodes(json.members)) &&
        isState(json),
    );
    this.machine = machine;
    this.membership = new Membership([env.id, ...env.peers].sort(), settings.members);
  }

  /** Number of members that form a majority. */
  get quorum(): number {
    return Math.floor(this.membership.members.length / 2) + (this.bugs.has('minority-quorum') ? 0 : 1);
  }

  /**
   * Whether this node is a member, or does not know that its removal is committed. Until then it may be needed as leader
   * (thesis §4.2.2). The members at the commit index do not tell, because a restart resets that index.
   */
  get mayLead(): boolean {
    const { membership, env } = this;
    if (membership.includes(env.id)) return true;
    const changed = membership.lastChangeIndex;
    return changed > this.#commitIndex && membership.at(changed - 1).includes(env.id);
  }

  get term(): number {
    return this.hardState.term;
  }

  get commit(): number {
    return this.#commitIndex;
  }

  get appliedIndex(): number {
    return this.#appliedIndex;
  }

  send(to: NodeId, message: Message): void {
    this.env.send(to, message);
  }

  broadcast(message: Message): void {
    for (const peer of this.env.peers) this.env.send(peer, message);
  }

  /** Replaces the log from index `from` onwards with `entries`. */
  write(from: number, entries: readonly Entry[]): void {
    this.log.write(from, entries);
    this.membership.onLogWritten(from, entries);
  }

  /** Reads snapshot, log, term and vote. Throws `CorruptFile`. */
  recover(): void {
    const snapshot = this.snapshots.recover();
    const torn = this.log.recover();
    if (torn !== undefined) {
      this.env.log('truncated the incomplete end of the log', torn);
      this.env.reached('torn-tail');
    }
    if (this.log.start.index > (snapshot?.position.index ?? 0)) {
      throw new CorruptFile('log', 0, `no snapshot reaches the log's start, ${this.log.start.index},`);
    }
    if (snapshot !== undefined) {
      this.#resumeFrom(snapshot.position, snapshot.state);
    }
    const first = this.log.start.index + 1;
    if (!this.membership.isFixed)
      this.membership.onLogWritten(first, this.log.slice(first, Infinity, Infinity));
    this.hardState.recover(this.log.lastTerm);
    if (this.term > 0) this.env.reached('recovered');
  }

  /** Advances the commit index to `index` and applies the newly committed entries. */
  commitTo(index: number): void {
    const commit = Math.min(index, this.log.lastIndex);
    if (commit <= this.#commitIndex) return;
    this.#commitIndex = commit;
    while (this.#appliedIndex < commit) {
      const entry = this.log.at(++this.#appliedIndex);
      if (entry !== undefined) this.commitChain.extend(this.#appliedIndex, entry);
      const command = entry?.[1];
      if (command) this.#onApplied(this.#appliedIndex, this.#apply(this.#appliedIndex, command));
      if (this.#appliedIndex - this.#snapshotIndex >= this.settings.snapshotEvery) this.#takeSnapshot();
    }
  }

  /** Compacts the log after this node's own snapshot has become durable. */
  onSnapshotDurable({ position }: Snapshot): void {
    this.log.compact(position.index - Math.floor(this.settings.snapshotEvery / 2));
    this.env.reached('snapshot-taken');
  }

  /** Installs a leader's snapshot once it is durable. Returns whether it advanced the commit index. */
  install({ position: { index, term } }: Snapshot, state: SnapshotContent): boolean {
    this.#snapshotIndex = Math.max(this.#snapshotIndex, index);
    this.snapshots.clearInbox();
    const isOld = index <= this.#commitIndex;
    if (isOld && !this.bugs.has('old-snapshot-installed')) return false;
    this.machine.restore(state);
    this.commitChain.resume({ index, term }, state.chain);
    this.#commitIndex = index;
    this.#appliedIndex = index;
    // Keep the entries after the snapshot if the log matches it (paper, figure 13, step 6).
    const isLogKept = !isOld && this.log.termAt(index) === term;
    if (isLogKept) this.log.compact(index);
    else this.log.reset({ index, term });
    this.membership.restore(index, state.members, isLogKept);
    this.env.reached('snapshot-installed');
    return true;
  }

  #takeSnapshot(): void {
    if (this.snapshots.isWriting) return;
    const index = this.bugs.has('snapshot-loses-tail') ? this.#commitIndex : this.#appliedIndex;
    this.#snapshotIndex = index;
    const position = { index, term: this.log.termAt(index) ?? 0 };
    const { membership } = this;
    const members = membership.at(index);
    const isLost = membership.isFixed || this.bugs.has('snapshot-loses-members');
    const state: SnapshotContent = {
      ...this.machine.dump(),
      chain: this.commitChain.snapshotAt(position),
      ...(!isLost && { members }),
    };
    membership.restore(index, members, true);
    this.snapshots.write({ snapshot: encodeSnapshot(position, state) });
  }

  /** Applies a command. Membership changes bypass the state machine. */
  #apply(index: number, command: Command, replay?: boolean): Outcome {
    return command[0] === MEMBERS_COMMAND ? { ok: null } : this.machine.apply(index, command, replay);
  }

  #resumeFrom({ index, term }: Position, state: SnapshotContent): void {
    this.machine.restore(state);
    this.commitChain.resume({ index, term }, state.chain);
    this.#commitIndex = index;
    this.#appliedIndex = index;
    this.#snapshotIndex = index;
    this.membership.restore(index, state.members);
    // The snapshot supersedes a log that ends before it or conflicts with it. Either the node crashed between the two
    // writes of an installation, or the entries in the snapshot were never synced to this log.
    if (this.log.termAt(index) !== term) this.log.reset({ index, term });
    if (this.bugs.has('apply-twice-on-restart')) {
      for (let at = this.log.start.index + 1; at <= index; at++) {
        const command = this.log.at(at)?.[1];
        if (command) this.#apply(at, command, true);
      }
    }
  }
}
