/**
 * A transaction that the leader executes step by step. It reads from the snapshot at its start, plus its own writes. It
 * records a guard for each key that must be unchanged at commit.
 *
 * Serializable: guards every key read or written, so the transaction appears to run atomically at its commit.
 *
 * Snapshot isolation: guards the keys written, which prevents lost updates.
 *
 * Read committed: guards each written key from the write onwards, as a lock would. Each step reads the newest state.
 */
import type { Json } from '../contract.ts';
import type { SessionId } from '../kit/sessions.ts';
import type { Bugs } from './bugs.ts';
import type { Command, CommitCondition } from './commands.ts';
import type { Isolation } from './settings.ts';
import { valueAfterWrite, type Step } from './steps.ts';
import type { Store, Version } from './store.ts';

export interface TransactionRequest {
  /** `session` and `seq` are 0 for a read-only transaction, which is safe to repeat. */
  readonly session: SessionId;
  readonly seq: number;
  readonly steps: readonly Step[];
}

/** Returns another transaction's uncommitted write to a key. Used only by the seeded bug `dirty-reads`. */
export type UncommittedReader = (key: string) => Json | undefined;

export class Transaction {
  readonly #request: TransactionRequest;
  readonly #store: Store;
  readonly #isolation: Isolation;
  readonly #bugs: Bugs;
  readonly #stepResults: Step[] = [];
  readonly #commitConditions = new Map<string, number>();
  /** This transaction's own writes, by key. */
  readonly #ownWrites = new Map<string, Json>();
  #snapshot: number;

  constructor(
    request: TransactionRequest,
    store: Store,
    snapshot: number,
    { isolation, bugs }: { readonly isolation: Isolation; readonly bugs: Bugs },
  ) {
    this.#request = request;
    this.#store = store;
    this.#snapshot = snapshot;
    this.#isolation = isolation;
    this.#bugs = bugs;
  }

  get isDone(): boolean {
    return this.#stepResults.length === this.#request.steps.length;
  }

  get stepResults(): readonly Step[] {
    return this.#stepResults;
  }

  /** Whether the versions in this transaction's snapshot are no longer retained. */
  get isTooOld(): boolean {
    return this.#isolation !== 'read-committed' && this.#snapshot < this.#store.oldestReadablePosition;
  }

  /** Returns this transaction's uncommitted value for `key`, if any. */
  ownWriteOf(key: string): Json | undefined {
    return this.#ownWrites.get(key);
  }

  /** Switches to a different snapshot. Used only by a seeded bug. */
  switchSnapshot(snapshot: number): void {
    this.#snapshot = snapshot;
  }

  /**
   * Executes the next step and returns whether it read one of this transaction's own writes. `before` holds the results
   * of an earlier attempt, and is set only by a seeded bug.
   */
  step(uncommittedReader: UncommittedReader, before: readonly Step[] | undefined): boolean {
    const step = this.#request.steps[this.#stepResults.length]!;
    const [f, givenKey] = step;
    const key = String(givenKey);
    const ownWrite = this.#ownWrites.get(key);
    const seen = this.#visibleVersion(key);
    if (f === 'r') {
      const value =
        before?.[this.#stepResults.length]?.[2] ?? ownWrite ?? uncommittedReader(key) ?? seen.value;
      this.#stepResults.push([f, givenKey, value]);
      if (this.#isolation === 'serializable' && !this.#bugs.has('reads-unchecked'))
        this.#addCommitCondition(key, seen);
      return ownWrite !== undefined;
    }
    this.#addCommitCondition(key, seen);
    this.#ownWrites.set(key, valueAfterWrite(step, ownWrite ?? seen.value));
    this.#stepResults.push(step);
    return false;
  }

  /** Returns the log command for the commit. `isLast` is false if a conflict will be retried. */
  commit(isLast: boolean): Command {
    const { session, seq } = this.#request;
    const guards = [...this.#commitConditions].filter(
      ([, position]) => position > 0 || !this.#bugs.has('new-keys-unchecked'),
    ) satisfies readonly CommitCondition[];
    return ['txn', session, seq, isLast ? 1 : 0, guards, this.#stepResults];
  }

  #visibleVersion(key: string): Version {
    const moves = this.#isolation === 'read-committed' || this.#bugs.has('snapshot-moves');
    return moves ? this.#store.newestVersion(key) : this.#store.versionAt(key, this.#snapshot);
  }

  /** Keeps only the first guard for a key: under read committed, later steps may see newer versions. */
  #addCommitCondition(key: string, { position }: Version): void {
    if (!this.#commitConditions.has(key)) this.#commitConditions.set(key, position);
  }
}
