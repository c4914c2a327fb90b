/**
 * Stores the transactions of a history in columns. An *element* is one write of a value to a key, or a value that was
 * only read. For each list, the longest value read is kept as its *spine*. Nearly all other reads return a prefix of
 * the spine and are stored as a length; the rest are stored in full. A read of a register has one element.
 */
import { isList } from '../../history/json.ts';
import { formatValue } from '../../history/notation.ts';
import type { Json } from '../../history/op.ts';
import { identityKey } from '../identity.ts';
import { initialValueOf } from './initial-values.ts';
import { Int32List } from './integers.ts';
import { parseStepFunction, keyOf, type RawStep, parseRawSteps, MalformedTransactionError } from './steps.ts';

export const OK = 0;
export const FAILED = 1;
export const UNKNOWN = 2;

/** The step value of a read that has not completed. */
const UNANSWERED = -(2 ** 31);

interface KeyRecord {
  readonly name: string;
  /** The value before the first transaction, and its element (-1 for null, unless null is also written). */
  readonly initialValue: Json;
  initial: number;
  /** The longest list read, as values and as elements. */
  longestValues: readonly Json[];
  readonly longestElements: number[];
  /** Elements by value: an array for small integers, which most values are, and a map for all others. */
  readonly elementsBySmallInteger: (number | undefined)[];
  readonly elements: Map<string | number, number>;
}

export class Recording {
  readonly keys: KeyRecord[] = [];
  /** By transaction: the process, the first and last op (-1 if it has not completed), the outcome, the first step. */
  readonly processes = new Int32List();
  readonly begins = new Int32List();
  readonly ends = new Int32List();
  readonly outcomes = new Int32List();
  readonly firstSteps = new Int32List();
  /** The error of each failed transaction, if it reported one. */
  readonly errors = new Map<number, string>();
  /** Committed transactions, in the order of completion. */
  readonly committedTransactions = new Int32List();
  /** By step: its key, and a code that is the written element's number, or `-1 - n` for read number n. */
  readonly stepKeys = new Int32List();
  readonly stepValues = new Int32List();
  /**
   * By read. For a list: the length of the prefix that was read, or `-1 - n` if the result is entry n of `irregularLists`. For a
   * register: 0 for null, or 1 + the element.
   */
  readonly reads = new Int32List();
  readonly irregularLists: (readonly number[])[] = [];
  /** By element: its key, its writer (-1 if none), and its value. */
  readonly elementKeys = new Int32List();
  readonly writers = new Int32List();
  readonly values: Json[] = [];
  /**
   * For each value that was written more than once: maps the first write to all writes. Reads refer to the first write.
   */
  readonly repeatedWrites = new Map<number, number[]>();
  /** Reads of a list that does not start with its initial value. */
  readonly truncatedReads: { readonly reader: number; readonly key: number }[] = [];
  /** See `initialValueOf`. */
  readonly initialValue: Json;
  /** Maps each repeated write of a value to the first write of that value. */
  readonly #firstWriteOfRepeat = new Map<number, number>();
  /** By transaction: the first step of its invocation. */
  readonly #invocationSteps = new Int32List();
  readonly #keysByName = new Map<string, number>();
  /** By key number: the key's JSON value, as written in the first step that used the key. */
  readonly #writtenKeys: Json[] = [];
  #hasNullWrites = false;
  #objectType: 'lists' | 'registers' | undefined;

  constructor(initial: Json = null) {
    this.initialValue = initial;
  }

  get isRegisterHistory(): boolean {
    return this.#objectType === 'registers';
  }

  get length(): number {
    return this.processes.length;
  }

  /** Returns the element by which reads refer to the value of `element`. */
  canonicalElement(element: number): number {
    return this.#firstWriteOfRepeat.size === 0 ? element : (this.#firstWriteOfRepeat.get(element) ?? element);
  }

  /** Records an invocation. Writes are recorded now, because a read can return them before they complete. */
  begin(process: number, op: number, value: Json | undefined): number {
    const transaction = this.length;
    this.processes.push(process);
    this.begins.push(op);
    this.ends.push(-1);
    this.outcomes.push(UNKNOWN);
    this.firstSteps.push(this.stepKeys.length);
    this.#invocationSteps.push(this.stepKeys.length);
    for (const step of parseRawSteps(op, value)) {
      const f = parseStepFunction(op, step);
      const key = this.#checkedKeyNumber(op, step);
      this.stepKeys.push(key);
      if (f === 'read') {
        this.stepValues.push(UNANSWERED);
        continue;
      }
      this.#recordObjectType(f === 'append' ? 'lists' : 'registers', op);
      if (f === 'append') this.#getInitialList(key);
      const first = this.#elementNumber(key, step[2] ?? null);
      if (f === 'write' && step[2] === null && this.keys[key]!.initialValue === null) {
        this.keys[key]!.initial = first;
        this.#hasNullWrites = true;
      }
      const element = this.writers.at(first) < 0 ? first : this.#addRepeatedElement(key, first);
      this.writers.set(element, transaction);
      this.stepValues.push(element);
    }
    // Store an explicit end marker after the steps, because `recordUncommitted` can append a transaction's steps again out of order.
    this.stepKeys.push(-1);
    this.stepValues.push(0);
    return transaction;
  }

  /** Records a commit. Its steps must match those of the invocation. */
  recordCommit(transaction: number, op: number, value: Json | undefined): void {
    const steps = parseRawSteps(op, value);
    const first = this.#invocationSteps.at(transaction);
    let at = first;
    for (const step of steps) {
      const key = this.stepKeys.at(at);
      if (key < 0 || !this.#matchesInvocation(op, step, at)) this.#throwStepMismatch(transaction, op);
      if (this.stepValues.at(at) < 0)
        this.stepValues.set(at, -1 - this.#recordRead(transaction, key, step[2] ?? null, op));
      at++;
    }
    if (this.stepKeys.at(at) >= 0) this.#throwStepMismatch(transaction, op);
    this.firstSteps.set(transaction, first);
    this.ends.set(transaction, op);
    this.outcomes.set(transaction, OK);
    this.committedTransactions.push(transaction);
  }

  /**
   * Records a failure or an unknown outcome, and drops the reads. `op` is -1 if the transaction has not completed; `recordCommit`
   * may then still follow.
   */
  recordUncommitted(transaction: number, op: number, outcome: typeof FAILED | typeof UNKNOWN): void {
    const { stepKeys, stepValues } = this;
    this.ends.set(transaction, op);
    this.outcomes.set(transaction, outcome);
    const first = stepKeys.length;
    let at = this.#invocationSteps.at(transaction);
    for (; stepKeys.at(at) >= 0; at++) {
      if (stepValues.at(at) < 0) continue;
      stepKeys.push(stepKeys.at(at));
      stepValues.push(stepValues.at(at));
    }
    stepKeys.push(-1);
    stepValues.push(0);
    this.firstSteps.set(transaction, first);
  }

  /**
   * Makes reads of null refer to an element if null was also written to their key, so that the write counts as a repeat
   * of the initial value. Call before each check, because such a write may follow the reads.
   */
  resolveNullReads(): void {
    if (!this.#hasNullWrites) return;
    const { stepKeys, stepValues, reads, keys } = this;
    for (let step = 0; step < stepKeys.length; step++) {
      const value = stepValues.at(step);
      if (value < 0 && value !== UNANSWERED && reads.at(-1 - value) === 0)
        reads.set(-1 - value, 1 + keys[stepKeys.at(step)]!.initial);
    }
  }

  /** Whether a step of a completion matches the step of the invocation. */
  #matchesInvocation(op: number, step: RawStep, at: number): boolean {
    const f = parseStepFunction(op, step);
    const element = this.stepValues.at(at);
    if (keyOf(step) !== this.keys[this.stepKeys.at(at)]!.name) return false;
    if (element < 0 || f === 'read') return element < 0 && f === 'read';
    if ((f === 'write') !== this.isRegisterHistory) return false;
    const value = step[2] ?? null;
    const invokedValue = this.values[element]!;
    return value === invokedValue || identityKey(value) === identityKey(invokedValue);
  }

  #throwStepMismatch(transaction: number, op: number): never {
    throw new MalformedTransactionError(
      `op ${op}: its steps differ from those of op ${this.begins.at(transaction)}, which it completes`,
    );
  }

  #recordRead(reader: number, key: number, value: Json, op: number): number {
    const { name, initialValue } = this.keys[key]!;
    const sample = value ?? initialValue;
    if (sample !== null && this.#objectType === undefined)
      this.#recordObjectType(isList(sample) ? 'lists' : 'registers', op);
    if (sample === null) this.reads.push(0);
    else if (this.isRegisterHistory) this.reads.push(1 + this.#elementNumber(key, value));
    else if (value === null || isList(value))
      this.reads.push(this.#encodeReadList(key, this.#stripInitialList(reader, key, value ?? [])));
    else {
      throw new MalformedTransactionError(
        `op ${op}: expected a list from the read of ${name}, but found ${JSON.stringify(value)}`,
      );
    }
    return this.reads.length - 1;
  }

  /** Returns the initial value of a list. */
  #getInitialList(key: number): readonly Json[] {
    const { name, initialValue } = this.keys[key]!;
    if (initialValue === null || isList(initialValue)) return initialValue ?? NO_PREFIX;
    throw new MalformedTransactionError(
      `${name} is a list, but its initial value (--init) is ${JSON.stringify(initialValue)}`,
    );
  }

  #stripInitialList(reader: number, key: number, list: readonly Json[]): readonly Json[] {
    const prefix = this.#getInitialList(key);
    if (prefix.length === 0) return list;
    if (prefix.every((value, at) => at < list.length && identityKey(value) === identityKey(list[at]!)))
      return list.slice(prefix.length);
    this.truncatedReads.push({ reader, key });
    return list;
  }

  /** Encodes a list for `reads`, and extends the spine if the list continues it. */
  #encodeReadList(key: number, list: readonly Json[]): number {
    const { longestElements, longestValues } = this.keys[key]!;
    const common = Math.min(list.length, longestValues.length);
    let matchingLength = 0;
    while (matchingLength < common && list[matchingLength] === longestValues[matchingLength])
      matchingLength++;
    // Objects can be equal without being identical.
    while (
      matchingLength < common &&
      this.#elementNumber(key, list[matchingLength]!) === longestElements[matchingLength]
    )
      matchingLength++;
    if (matchingLength < common) {
      this.irregularLists.push(list.map((element) => this.#elementNumber(key, element)));
      return -this.irregularLists.length;
    }
    if (list.length > longestValues.length) {
      for (let at = matchingLength; at < list.length; at++)
        longestElements.push(this.#elementNumber(key, list[at]!));
      this.keys[key]!.longestValues = list;
    }
    return list.length;
  }

  /**
   * Records whether the history is on lists or registers. The first step that shows the data type fixes it for the
   * whole history.
   */
  #recordObjectType(objectType: 'lists' | 'registers', op: number): void {
    this.#objectType ??= objectType;
    if (this.#objectType !== objectType) {
      throw new MalformedTransactionError(
        `op ${op}: these transactions are on ${this.#objectType}, and this one is on ${objectType}; check them separately`,
      );
    }
  }

  /**
   * Returns the number of a step's key. Checks the key's JSON type, because keys are identified by name and `1` and
   * `"1"` would be taken for one key.
   */
  #checkedKeyNumber(op: number, step: RawStep): number {
    const key = this.internKey(keyOf(step));
    const first = (this.#writtenKeys[key] ??= step[1]!);
    if (typeof first === typeof step[1]) return key;
    throw new MalformedTransactionError(
      `op ${op}: the key ${formatValue(step[1]!)} appears as ${formatValue(first)} earlier; write each key in one way`,
    );
  }

  /** Returns the number of a key, and adds the key if it is new. */
  internKey(name: string): number {
    let key = this.#keysByName.get(name);
    if (key === undefined) {
      key = this.keys.length;
      this.#keysByName.set(name, key);
      const initialValue = initialValueOf(this.initialValue, name);
      this.keys.push({
        name,
        initialValue,
        initial: -1,
        longestValues: [],
        longestElements: [],
        elementsBySmallInteger: [],
        elements: new Map(),
      });
      if (initialValue !== null) this.keys[key]!.initial = this.#elementNumber(key, initialValue);
    }
    return key;
  }

  #elementNumber(key: number, value: Json): number {
    const { elementsBySmallInteger, elements } = this.keys[key]!;
    if (fitsDenseArray(value, elementsBySmallInteger)) {
      const element = elementsBySmallInteger[value];
      if (element !== undefined) return element;
    }
    const identity = identityKey(value);
    const existing = elements.size === 0 ? undefined : elements.get(identity);
    if (existing !== undefined) return existing;
    const element = this.values.length;
    if (fitsDenseArray(value, elementsBySmallInteger)) {
      while (elementsBySmallInteger.length <= value) elementsBySmallInteger.push(undefined);
      elementsBySmallInteger[value] = element;
    } else elements.set(identity, element);
    return this.#add(key, value);
  }

  #addRepeatedElement(key: number, first: number): number {
    const element = this.#add(key, this.values[first]!);
    this.#firstWriteOfRepeat.set(element, first);
    const writes = this.repeatedWrites.get(first);
    if (writes === undefined) this.repeatedWrites.set(first, [first, element]);
    else writes.push(element);
    return element;
  }

  #add(key: number, value: Json): number {
    this.elementKeys.push(key);
    this.writers.push(-1);
    return this.values.push(value) - 1;
  }
}

/** Whether the value is small enough to index the array. */
function fitsDenseArray(value: Json, { length }: readonly unknown[]): value is number {
  return (
    Number.isInteger(value) && (value as number) >= 0 && (value as number) < length + MAX_DENSE_ARRAY_GAP
  );
}
const MAX_DENSE_ARRAY_GAP = 64;
const NO_PREFIX: readonly Json[] = [];
