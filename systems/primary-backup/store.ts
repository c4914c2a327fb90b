/**
 * A replica's copy of the service: the log and the newest snapshot on disk, the resulting state in memory, and the
 * lineage, which records the epoch of the copy. If this node was the primary of that epoch or in sync with it, the copy
 * contains every operation that the primary may have answered.
 *
 * Each entry is executed when it is appended to the log. A primary sends the outputs, and a backup discards them. The
 * state therefore never lags behind the in-memory log, and a backup goes live with everything it has acknowledged.
 */
import type { DiskToken, Json } from '../contract.ts';
import { DurableValue } from '../kit/durable-value.ts';
import { isCount, isObject } from '../../history/json.ts';
import { CorruptFile } from '../kit/json-records.ts';
import { Log } from '../kit/log.ts';
import type { Outcome } from '../kit/session-protocol.ts';
import { encodeSnapshot, Snapshots } from '../kit/snapshots.ts';
import type { Bugs } from './bugs.ts';
import { drawNondeterministicValue } from './nondeterminism.ts';
import { Digests } from './digests.ts';
import { logEntryTraits as entryKind, type Entry } from './input.ts';
import type { MarkingEnv } from './marks.ts';
import type { Settings } from './settings.ts';
import { isState, StateMachine, type State } from './state-machine.ts';

/** `led` is true if this node is or was the primary of the epoch. */
type EpochRecord = { readonly epoch: number; readonly led: boolean };

export class Store {
  readonly log: Log<Entry>;
  readonly machine: StateMachine;
  readonly digests = new Digests();
  readonly #env: MarkingEnv;
  readonly #settings: Settings;
  readonly #bugs: Bugs;
  readonly #snapshots: Snapshots<State>;
  readonly #epochRecord: DurableValue<EpochRecord>;
  #currentEpoch = 0;
  #executedIndex = 0;
  /** Last position of the newest snapshot, including one that is still being written. */
  #snapshotPosition = 0;
  /** Positions executed out of order, for the seeded bug `replay-out-of-order`. */
  readonly #outOfOrderPositions = new Set<number>();

  constructor(env: MarkingEnv, settings: Settings, bugs: Bugs) {
    this.#env = env;
    this.#settings = settings;
    this.#bugs = bugs;
    this.log = new Log(env.disk, entryKind);
    this.machine = new StateMachine(settings.maxSessions, (mark) => env.reached(mark));
    this.#snapshots = new Snapshots(env.disk, isState);
    this.#epochRecord = new DurableValue<EpochRecord>(env.disk, 'lineage', isEpochRecord, {
      epoch: 0,
      led: false,
    });
  }

  get epoch(): number {
    return this.#currentEpoch;
  }

  /** Whether this node was the primary of the store's epoch. */
  get wasPrimary(): boolean {
    const { epoch, led } = this.#epochRecord.value;
    return led && epoch === this.#currentEpoch;
  }

  get appliedIndex(): number {
    return this.#executedIndex;
  }

  /** Reads snapshot, log and lineage at startup. Throws `CorruptFile`. */
  recover(): void {
    const snapshot = this.#snapshots.recover();
    const torn = this.log.recover();
    this.#epochRecord.recover();
    if (torn !== undefined) {
      this.#env.log('truncated the incomplete end of the log', torn);
      this.#env.reached('torn-tail');
    }
    const { index, term } = snapshot?.position ?? { index: 0, term: 0 };
    if (this.log.start.index > index && this.log.lastTerm >= term) {
      throw new CorruptFile('log', 0, `no snapshot reaches the log's start, ${this.log.start.index},`);
    }
    if (snapshot !== undefined) this.#restore(index, snapshot.state);
    // The snapshot supersedes a log that ends before it or conflicts with it. Either the node crashed between the two
    // writes of a state transfer, or the entries in the snapshot were never synced to this log.
    if (this.log.termAt(index) !== term) this.log.reset({ index, term });
    this.#executeTo(this.log.lastIndex);
    this.#currentEpoch = Math.max(this.#epochRecord.value.epoch, this.log.lastTerm);
    if (this.#currentEpoch > 0) this.#env.reached('recovered');
  }

  /** Appends and executes the primary's next entry, and returns its outcome. */
  appendAndExecute(entry: Entry): Outcome {
    const position = this.log.lastIndex + 1;
    this.log.write(position, [entry]);
    return this.#execute(position);
  }

  /** Appends and executes entries received from the primary. */
  replay(entries: readonly Entry[]): void {
    this.log.write(this.log.lastIndex + 1, entries);
    this.#executeTo(this.log.lastIndex);
  }

  /** Seeded bug `replay-out-of-order`: executes entries on arrival, even if earlier ones are missing. */
  executeEarly(from: number, entries: readonly Entry[]): void {
    entries.forEach(([, input, chance], at) => {
      if (from + at <= this.#executedIndex || this.#outOfOrderPositions.has(from + at)) return;
      this.#outOfOrderPositions.add(from + at);
      this.machine.execute(from + at, input, chance);
    });
  }

  /** Records this node as the primary of `epoch`. Calls `callback` once the record is durable. */
  recordAsPrimary(epoch: number, callback: () => void): void {
    this.#currentEpoch = epoch;
    this.#epochRecord.set({ epoch, led: true });
    this.#epochRecord.whenSaved(callback);
  }

  /** Whether a state can be installed now. Only one snapshot is written at a time. */
  get canInstall(): boolean {
    return !this.#snapshots.isWriting;
  }

  /** Writes a primary's state as of position `index` in `epoch`. The state is loaded once it is durable. */
  install(epoch: number, index: number, state: State): void {
    const snapshot = encodeSnapshot({ index, term: epoch }, state);
    this.#snapshots.write({ snapshot, install: state });
  }

  /**
   * Handles a disk completion. Returns what became durable: the log, a primary's state (`installed`), or the lineage or
   * a local snapshot (`other`). Returns undefined for an unknown token.
   */
  onDiskCompletion(token: DiskToken): 'log' | 'other' | 'installed' | undefined {
    if (this.log.onDiskCompletion(token)) return 'log';
    if (this.#epochRecord.onDiskCompletion(token)) return 'other';
    const written = this.#snapshots.onDiskCompletion(token);
    if (written === undefined) return undefined;
    const { index, term } = written.snapshot.position;
    if (written.install === undefined) {
      this.#env.reached('snapshot-taken');
      return 'other';
    }
    this.#restore(index, written.install);
    this.log.reset({ index, term });
    this.#currentEpoch = term;
    this.#env.reached('state-installed');
    return 'installed';
  }

  /** Discards log entries up to the newest snapshot, but keeps those from position `needed` onwards. */
  compact(needed: number): void {
    const upTo = Math.min(this.#snapshots.latest?.position.index ?? 0, needed - 1);
    if (upTo > this.log.start.index) this.log.compact(upTo);
  }

  #executeTo(end: number): void {
    while (this.#executedIndex < end) this.#execute(this.#executedIndex + 1);
  }

  #execute(position: number): Outcome {
    const [epoch, input, logged] = this.log.at(position)!;
    this.#executedIndex = position;
    if (this.#outOfOrderPositions.delete(position)) return DISCARDED_OUTCOME;
    const isOwn = this.#bugs.has('nondeterminism-not-logged');
    const outcome = this.machine.execute(
      position,
      input,
      isOwn ? drawNondeterministicValue(input, this.#env) : logged,
    );
    this.digests.onExecuted(epoch, position, () => this.machine.digest);
    if (position - this.#snapshotPosition >= this.#settings.snapshotEvery) this.#takeSnapshot(position);
    return outcome;
  }

  #takeSnapshot(index: number): void {
    if (this.#snapshots.isWriting) return;
    this.#snapshotPosition = index;
    const position = { index, term: this.log.termAt(index)! };
    this.#snapshots.write({ snapshot: encodeSnapshot(position, this.machine.dump()) });
  }

  #restore(index: number, state: State): void {
    this.machine.restore(state);
    this.#executedIndex = index;
    this.#snapshotPosition = index;
    this.#outOfOrderPositions.clear();
  }
}

/** Placeholder outcome that no client sees, because a backup's outputs are discarded. */
const DISCARDED_OUTCOME: Outcome = { refused: 'stale-request' };

function isEpochRecord(json: Json | undefined): json is EpochRecord {
  return isObject(json) && isCount(json.epoch) && typeof json.led === 'boolean';
}
