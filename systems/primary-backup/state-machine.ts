/**
 * The replicated service: values by key, a monotonic clock, and the sessions that make each command take effect at most
 * once. It is deterministic: replicas that executed the same entries have the same state.
 */
import type { Json } from '../contract.ts';
import { isCount, isList, isObject } from '../../history/json.ts';
import type { Outcome } from '../kit/session-protocol.ts';
import { Sessions, type SessionRows } from '../kit/sessions.ts';
import { Fingerprint, textHash } from '../kit/fingerprint.ts';
import type { NondeterministicValue, Input } from './input.ts';
import type { Mark } from './marks.ts';

/** Maximum length that a value can reach through appends. */
const MAX_APPENDED_VALUE_LENGTH = 1_048_576;

/** The format used in snapshots and state transfers. */
export type State = {
  readonly values: readonly (readonly [string, string])[];
  readonly clock: number;
  readonly sessions: SessionRows<Outcome>;
};

type SessionCommand = Exclude<Input, readonly ['register'] | readonly ['get', string] | readonly ['tick']>;

export class StateMachine {
  #values = new Map<string, string>();
  #clock = 0;
  readonly #sessions: Sessions<Outcome>;
  #fingerprint = new Fingerprint();
  readonly #reachMark: (mark: Mark) => void;

  constructor(maxSessions: number, reachMark: (mark: Mark) => void) {
    this.#sessions = new Sessions(maxSessions);
    this.#reachMark = reachMark;
  }

  /** Executes the input at `position` of the log. */
  execute(position: number, input: Input, chance: NondeterministicValue): Outcome {
    switch (input[0]) {
      case 'register':
        if (this.#sessions.open(position, INITIAL_OUTCOME)) this.#reachMark('session-evicted');
        return { ok: position };
      case 'get':
        return { ok: this.#values.get(input[1]) ?? null };
      case 'tick':
        return { ok: (this.#clock = Math.max(this.#clock, Number(chance))) };
      default:
        return this.#applyOnce(input, chance);
    }
  }

  /** Hash of the whole state except the sessions' stored outcomes. Different states are unlikely to collide. */
  get digest(): number {
    return (this.#fingerprint.sum + Math.imul(this.#clock, 0x9e3779b1) + this.#sessions.digest) | 0;
  }

  dump(): State {
    return { values: [...this.#values], clock: this.#clock, sessions: this.#sessions.rows() };
  }

  restore({ values, clock, sessions }: State): void {
    this.#values = new Map();
    this.#fingerprint = new Fingerprint();
    for (const [key, value] of values) this.#setValue(key, value);
    this.#clock = clock;
    this.#sessions.restore(sessions);
  }

  /** Seeded bug `no-dedup-after-failover`: forgets which commands each session has executed. */
  forgetOutcomes(): void {
    this.#sessions.restore(this.#sessions.rows().map(([id]) => [id, 0, INITIAL_OUTCOME]));
  }

  #applyOnce(command: SessionCommand, chance: NondeterministicValue): Outcome {
    const [, id, seq] = command;
    const session = this.#sessions.get(id);
    if (session === undefined) return { refused: 'session-expired' };
    if (seq <= session.seq) {
      this.#reachMark('dedup-hit');
      return seq === session.seq ? session.outcome : { refused: 'stale-request' };
    }
    const outcome = this.#execute(command, chance);
    this.#sessions.recordOutcome(id, seq, outcome);
    return outcome;
  }

  #execute(command: SessionCommand, chance: NondeterministicValue): Outcome {
    const key = command[3];
    switch (command[0]) {
      case 'put':
        this.#setValue(key, command[4]);
        return { ok: null };
      case 'append':
        return this.#append(key, command[4]);
      case 'cas':
        if (this.#values.get(key) !== command[4]) return { mismatch: true };
        this.#setValue(key, command[5]);
        return { ok: null };
      case 'delete':
        this.#values.delete(key);
        this.#fingerprint.remove(key);
        return { ok: null };
      case 'draw': {
        const token = String(chance);
        this.#setValue(key, token);
        return { ok: token };
      }
    }
  }

  #setValue(key: string, value: string): void {
    this.#values.set(key, value);
    this.#fingerprint.put(key, textHash(value));
  }

  #append(key: string, text: string): Outcome {
    const before = this.#values.get(key) ?? '';
    if (before.length + text.length > MAX_APPENDED_VALUE_LENGTH) return { refused: 'value-too-large' };
    this.#values.set(key, before + text);
    this.#fingerprint.extend(key, text);
    return { ok: null };
  }
}

/** The outcome of sequence number 0, which no client uses. */
const INITIAL_OUTCOME: Outcome = { refused: 'stale-request' };

export function isState(json: Json | undefined): json is State {
  if (!isObject(json) || !isList(json.values) || !isList(json.sessions)) return false;
  return (
    Number.isSafeInteger(json.clock) &&
    json.values.every(
      (pair) => isList(pair) && pair.length === 2 && pair.every((part) => typeof part === 'string'),
    ) &&
    json.sessions.every(
      (row) => isList(row) && row.length === 3 && isCount(row[0]) && isCount(row[1]) && isObject(row[2]),
    )
  );
}
