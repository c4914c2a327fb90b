/**
 * The replicated state: versioned values, and the sessions that make each transaction take effect at most once. A
 * transaction commits if none of its guarded keys has changed, and its writes are then applied atomically.
 */
import type { Json } from '../contract.ts';
import { isCount, isList, isObject } from '../../history/json.ts';
import type { Outcome } from '../kit/session-protocol.ts';
import { Sessions, type SessionRows } from '../kit/sessions.ts';
import type { Machine } from '../raft-kv/replicated.ts';
import type { Bugs } from './bugs.ts';
import type { Command } from './commands.ts';
import type { MarkingEnv } from './marks.ts';
import { valueAfterWrite, type Step } from './steps.ts';
import { Store, type Row } from './store.ts';

/** Snapshot format. */
type State = {
  readonly position: number;
  readonly values: readonly Row[];
  readonly sessions: SessionRows<Outcome>;
};

/** The outcome of sequence number 0, which no client uses. */
const INITIAL_OUTCOME: Outcome = { refused: 'stale-request' };

export class TxnMachine implements Machine {
  readonly store = new Store();
  readonly #sessions: Sessions<Outcome>;
  readonly #bugs: Bugs;
  readonly #env: Pick<MarkingEnv, 'reached'>;
  /** The last position applied. */
  #position = 0;

  constructor(maxSessions: number, bugs: Bugs, env: Pick<MarkingEnv, 'reached'>) {
    this.#sessions = new Sessions(maxSessions);
    this.#bugs = bugs;
    this.#env = env;
  }

  apply(index: number, command: Command): Outcome {
    this.#position = index;
    if (command[0] === 'register') {
      if (this.#sessions.open(index, INITIAL_OUTCOME)) this.#env.reached('session-evicted');
      return { ok: index };
    }
    const [, id, seq, isLast, guards, steps] = command;
    const session = this.#sessions.get(id);
    if (session === undefined) return { refused: 'session-expired' };
    if (seq <= session.seq && !this.#bugs.has('retry-commits-twice')) {
      this.#env.reached('dedup-hit');
      return seq === session.seq ? session.outcome : { refused: 'stale-request' };
    }
    const changed = guards.find(([key, position]) => this.store.newestVersion(key).position !== position);
    const commits = changed === undefined;
    if (commits || this.#bugs.has('abort-leaves-writes')) this.#write(index, steps, changed?.[0]);
    const outcome: Outcome = commits ? { ok: steps } : { refused: 'conflict' };
    // Do not record a conflict that will be retried: the retry uses the same sequence number.
    if (commits || isLast === 1) this.#sessions.recordOutcome(id, seq, outcome);
    return outcome;
  }

  dump(): State {
    const values = this.store.rows();
    return {
      position: this.#position,
      values: this.#bugs.has('checkpoint-splits-commit') ? this.#withoutLastWrites(values) : values,
      sessions: this.#sessions.rows(),
    };
  }

  restore({ position, values, sessions }: State): void {
    this.#position = position;
    this.store.restore(values, position);
    this.#sessions.restore(sessions);
  }

  /** Applies the writes. If `until` is set, stops at the first step on that key. */
  #write(index: number, steps: readonly Step[], until: string | undefined): void {
    for (const step of steps) {
      const [f] = step;
      const key = String(step[1]);
      if (key === until) return;
      if (f !== 'r') this.store.write(key, index, valueAfterWrite(step, this.store.newestVersion(key).value));
    }
  }

  /** Seeded bug: keeps only one of the keys written by the newest transaction and reverts the others. */
  #withoutLastWrites(rows: readonly Row[]): readonly Row[] {
    const last = Math.max(...rows.map(([, position]) => position));
    const [first] = rows.find(([, position]) => position === last) ?? [];
    return rows.map((row) => {
      if (row[1] !== last || row[0] === first) return row;
      const { position, value } = this.store.versionAt(row[0], last - 1);
      return [row[0], position, value];
    });
  }
}

export function isState(json: Json | undefined): boolean {
  return (
    isObject(json) &&
    isCount(json.position) &&
    isList(json.values) &&
    isList(json.sessions) &&
    json.values.every((row) => isList(row) && typeof row[0] === 'string' && isCount(row[1])) &&
    json.sessions.every((row) => isList(row) && isCount(row[0]) && isCount(row[1]) && isObject(row[2]))
  );
}
