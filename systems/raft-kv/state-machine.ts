/**
 * The replicated state: values by key, and the client session table that makes each command take effect at most once
 * (Ongaro's thesis §6.3). It is deterministic: all nodes that applied the same entries have the same state and expire
 * the same sessions.
 */
import type { Json } from '../contract.ts';
import type { Bugs } from './bugs.ts';
import { isCount, isList, isObject } from '../../history/json.ts';
import type { Outcome } from '../kit/session-protocol.ts';
import { Sessions, type SessionRows } from '../kit/sessions.ts';
import type { Command } from './entry.ts';
import type { Mark } from './marks.ts';

/** Maximum length that a value can reach through appends. */
const MAX_APPENDED_VALUE_LENGTH = 1_048_576;

/** Snapshot format: `[key, value]` pairs, and `[session, seq, outcome]` rows, least recently used first. */
export type State = {
  readonly values: readonly (readonly [string, string])[];
  readonly sessions: SessionRows<Outcome>;
};

export class StateMachine {
  #values = new Map<string, string>();
  readonly #sessions: Sessions<Outcome>;
  readonly #bugs: Bugs;
  readonly #reachMark: (mark: Mark) => void;

  constructor(maxSessions: number, bugs: Bugs, reachMark: (mark: Mark) => void) {
    this.#sessions = new Sessions(maxSessions);
    this.#bugs = bugs;
    this.#reachMark = reachMark;
  }

  get(key: string): string | null {
    return this.#values.get(key) ?? null;
  }

  /** Applies the command at log index `index`. `replay` is true if the node applied it before a restart. */
  apply(index: number, command: Command, replay = false): Outcome {
    if (command[0] === 'register') return this.#registerSession(index);
    const [, id, seq] = command;
    const session = this.#sessions.get(id);
    if (session === undefined) return { refused: 'session-expired' };
    if (seq <= session.seq && !replay && !this.#bugs.has('no-dedup')) {
      this.#reachMark('dedup-hit');
      return seq === session.seq ? session.outcome : { refused: 'stale-request' };
    }
    const outcome = this.#execute(command);
    this.#sessions.recordOutcome(id, seq, outcome);
    return outcome;
  }

  dump(): State {
    const rows = this.#sessions.rows();
    const lossy = this.#bugs.has('snapshot-loses-dedup');
    return {
      values: [...this.#values],
      sessions: lossy ? rows.map(([id]) => [id, 0, INITIAL_OUTCOME] as const) : rows,
    };
  }

  restore(state: State): void {
    this.#values = new Map(state.values);
    this.#sessions.restore(state.sessions);
  }

  #registerSession(index: number): Outcome {
    if (this.#sessions.open(index, INITIAL_OUTCOME)) this.#reachMark('session-evicted');
    return { ok: index };
  }

  #execute(command: Exclude<Command, readonly ['register']>): Outcome {
    const key = command[3];
    switch (command[0]) {
      case 'put':
        this.#values.set(key, command[4]);
        return { ok: null };
      case 'append': {
        const grown = (this.#values.get(key) ?? '') + command[4];
        if (grown.length > MAX_APPENDED_VALUE_LENGTH) return { refused: 'value-too-large' };
        this.#values.set(key, grown);
        return { ok: null };
      }
      case 'cas':
        if (this.#values.get(key) !== command[4]) return { mismatch: true };
        this.#values.set(key, command[5]);
        return { ok: null };
      case 'delete':
        this.#values.delete(key);
        return { ok: null };
    }
  }
}

/** The outcome of sequence number 0, which no client uses. */
const INITIAL_OUTCOME: Outcome = { refused: 'stale-request' };

export function isState(json: Json | undefined): json is State {
  if (!isObject(json) || !isList(json.values) || !isList(json.sessions)) return false;
  return (
    json.values.every(
      (pair) => isList(pair) && pair.length === 2 && pair.every((part) => typeof part === 'string'),
    ) &&
    json.sessions.every(
      (row) => isList(row) && row.length === 3 && isCount(row[0]) && isCount(row[1]) && isObject(row[2]),
    )
  );
}
