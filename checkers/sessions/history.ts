/** Collects the reads and writes of a history by session and key, and finds the writes that can explain a result. */
import { isList, unwrapTag } from '../../history/json.ts';
import type { Json, Op, ProcessId } from '../../history/op.ts';
import { identityKey } from '../identity.ts';
import { MalformedOpError } from '../objects/objects.ts';
import { REGULAR_REGISTER_FUNCTIONS, writtenValue } from '../objects/regular-register.ts';
import { Pairing } from '../pairing.ts';
import { hasRealTimes } from '../staleness.ts';

export const SESSION_FUNCTIONS: readonly string[] = [...REGULAR_REGISTER_FUNCTIONS, 'add'];

/** A read, a write, or a `cas`, which is both. */
export interface Access {
  /** Accesses, sessions and keys are each numbered from 0. */
  readonly id: number;
  readonly session: number;
  readonly process: ProcessId;
  readonly key: Key;
  readonly f: string;
  /** The last access of the session that succeeded before this one. */
  readonly previous: Access | undefined;
  readonly written: Json | undefined;
  /** The result of a read, or the value that a `cas` expected. */
  read: Json | undefined;
  outcome: 'ok' | 'fail' | 'info';
  /** Op indices. The end of an unknown outcome is `NEVER`. */
  readonly start: number;
  end: number;
  readonly startTime: number;
  endTime: number;
  node: string | undefined;
}

export const NEVER = Infinity;

export class Key {
  readonly id: number;
  readonly name: string | undefined;
  /** In the order of invocation, including those that failed. */
  readonly writes: Access[] = [];
  #byValue: WritesByValue | undefined;
  #failedByValue: WritesByValue | undefined;

  constructor(id: number, name: string | undefined) {
    this.id = id;
    this.name = name;
  }

  /** The writes of `value` that did not fail, in the order of invocation. Call only once the history is complete. */
  writesOf(value: Json): readonly Access[] {
    this.#byValue ??= groupByValue(this.writes.filter(({ outcome }) => outcome !== 'fail'));
    return this.#byValue.get(identityKey(value)) ?? [];
  }

  firstFailedWriteOf(value: Json): Access | undefined {
    this.#failedByValue ??= groupByValue(this.writes.filter(({ outcome }) => outcome === 'fail'));
    return this.#failedByValue.get(identityKey(value))?.[0];
  }
}

type WritesByValue = Map<string | number, Access[]>;

function groupByValue(writes: readonly Access[]): WritesByValue {
  const groups: WritesByValue = new Map();
  for (const write of writes) {
    const identity = identityKey(write.written!);
    groups.getOrInsert(identity, []).push(write);
  }
  return groups;
}

interface Session {
  readonly id: number;
  pending: Access | undefined;
  lastSuccess: Access | undefined;
}

export class SessionHistory {
  readonly initial: Json;
  /** In the order of completion. */
  readonly successes: Access[] = [];
  readonly keys = new Map<string, Key>();
  readonly #sessions = new Map<ProcessId, Session>();
  readonly #pairing = new Pairing();
  #length = 0;
  #firstWrite: Op | undefined;
  #firstPlainResult: Op | undefined;

  constructor(initial: Json) {
    this.initial = initial;
  }

  /** The number of invocations. */
  get length(): number {
    return this.#length;
  }

  get sessionCount(): number {
    return this.#sessions.size;
  }

  get hasSets(): boolean {
    if (this.#firstWrite !== undefined) return this.#firstWrite.f === 'add';
    return this.#firstPlainResult === undefined && this.initial === null;
  }

  get isTimed(): boolean {
    const first = this.successes[0];
    const last = this.successes.at(-1);
    if (first === undefined || last === undefined) return false;
    return hasRealTimes(
      { index: first.start, time: first.startTime },
      { index: last.end, time: last.endTime },
    );
  }

  isInitial(value: Json): boolean {
    if (value === this.initial) return true;
    return typeof value === 'object' && identityKey(value) === identityKey(this.initial);
  }

  /** Throws `MalformedHistoryError` or `MalformedOpError`. */
  push(op: Op): void {
    const paired = this.#pairing.push(op);
    if (paired === undefined) return;
    if (paired.kind === 'invoked') this.#begin(op);
    else this.#complete(op);

    if (this.#firstPlainResult !== undefined && this.#firstWrite?.f === 'add')
      throw new MalformedOpError(this.#firstPlainResult, 'expected the elements of a set');
  }

  #begin(op: Op): void {
    const { process, f, value } = op;
    const written = f === 'read' || f === 'get' ? undefined : this.#valueWrittenBy(op);

    const session = this.#sessions.getOrInsertComputed(process, () => ({
      id: this.#sessions.size,
      pending: undefined,
      lastSuccess: undefined,
    }));
    let key = this.keys.get(op.key ?? '');
    if (key === undefined) this.keys.set(op.key ?? '', (key = new Key(this.keys.size, op.key)));

    session.pending = {
      id: this.#length++,
      session: session.id,
      process,
      key,
      f,
      previous: session.lastSuccess,
      written,
      read: f === 'cas' && isList(value) ? value[0] : undefined,
      outcome: 'info',
      start: op.index,
      end: NEVER,
      startTime: op.time,
      endTime: NEVER,
      node: op.node,
    };
    if (written !== undefined) key.writes.push(session.pending);
  }

  #valueWrittenBy(op: Op): Json {
    if (!SESSION_FUNCTIONS.includes(op.f))
      throw new MalformedOpError(op, `expected ${SESSION_FUNCTIONS.join(', ')}`);

    const first = (this.#firstWrite ??= op);
    if ((first.f === 'add') !== (op.f === 'add'))
      throw new MalformedOpError(
        op,
        `expected either registers or sets that only grow, but op ${first.index} is ${first.f}`,
      );
    if (op.f === 'add' && elementsOf(this.initial)?.length !== 0)
      throw new MalformedOpError(op, 'this check supports an initial value only for registers');
    return writtenValue(op);
  }

  #complete(op: Op): void {
    const session = this.#sessions.get(op.process)!;
    const access = session.pending!;
    access.node = op.node ?? access.node;
    if (op.type !== 'ok' && op.type !== 'fail') return;

    access.outcome = op.type;
    access.end = op.index;
    access.endTime = op.time;
    if (op.type === 'fail') return;

    session.lastSuccess = access;
    this.successes.push(access);
    if (access.written !== undefined) return;
    access.read = op.value ?? null;
    if (this.#firstPlainResult === undefined && elementsOf(access.read) === undefined)
      this.#firstPlainResult = op;
  }
}

/** Returns undefined if the value is not a set. */
export function elementsOf(value: Json): readonly Json[] | undefined {
  const elements = unwrapTag(value, '#set') ?? value ?? [];
  return isList(elements) ? elements : undefined;
}
