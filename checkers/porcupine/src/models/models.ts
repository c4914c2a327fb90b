/**
 * Registry of all models by name, used by the command line to list and create them. MODELS.md documents the arguments,
 * results and rules of each function.
 *
 * Every function accepts an unknown result and the result `{}` (the operation succeeded and returned nothing).
 */
import type { Model } from '../model.ts';
import { atomicCounter } from './atomic-counter.ts';
import { bag } from './bag.ts';
import { counter } from './counter.ts';
import { fencedMutex } from './fenced-mutex.ts';
import { kv } from './kv.ts';
import { log } from './log.ts';
import { multiRegister } from './multi-register.ts';
import { mutex, ownedMutex } from './mutex.ts';
import { priorityQueue } from './priority-queue.ts';
import { fifoQueue } from './queue.ts';
import { reentrantMutex } from './reentrant-mutex.ts';
import { register } from './register.ts';
import { semaphore } from './semaphore.ts';
import { set } from './set.ts';
import { stack } from './stack.ts';
import { stringAppend } from './string-append.ts';
import { uniqueIds } from './unique-ids.ts';
import { isList, type Value } from './value.ts';

/** Each model ignores the options that it does not support. */
export interface ModelOptions {
  /** Initial value of a register. An object with a value per key for `multi-register`, and a number for counters. */
  readonly initial?: Value;
  /** `semaphore`: the number of permits; defaults to `initial`, then to 1. */
  readonly permits?: number;
  /** `reentrant-mutex`: the maximum hold count. */
  readonly mostHolds?: number;
  /** `fenced-mutex`: the value that an acquire returns if it was given no token. */
  readonly noToken?: number;
  /** `multi-register`: whether a read of null observed null or observed nothing. */
  readonly nullReads?: 'null' | 'unknown';
}

export interface ModelEntry {
  readonly name: string;
  /** One-line description for display. */
  readonly summary: string;
  /** Arguments and result of each function, by function name. */
  readonly functions: Readonly<Record<string, string>>;
  /** The meaning of the result `{ ok: false }`. Undefined if the model has no such result. */
  readonly refusal?: string;
  /** True if inputs must include `client` or `process`. */
  readonly needsProcess?: boolean;
  make(options?: ModelOptions): Model;
}

const REGISTER_FUNCTIONS = {
  read: '→ value',
  write: 'value',
  cas: '[expected, new]',
};
const QUEUE_FUNCTIONS = { enqueue: 'value', dequeue: '→ value, or empty' };
const LOCK_FUNCTIONS = { acquire: '', release: '' };

const ENTRIES: readonly ModelEntry[] = [
  {
    name: 'register',
    summary: 'a register with read, write and compare-and-set',
    functions: REGISTER_FUNCTIONS,
    refusal: 'a cas found another value than it expected',
    make: ({ initial = null } = {}) => register(initial),
  },
  {
    name: 'cas-register',
    summary: "the same, under Knossos's name",
    functions: REGISTER_FUNCTIONS,
    refusal: 'a cas found another value than it expected',
    make: ({ initial = null } = {}) => register(initial),
  },
  {
    name: 'multi-register',
    summary: 'registers that are read and written several at a time',
    functions: {
      txn: "[['read', key, null] or ['write', key, value], …] → the same, filled in",
      read: '{ key: null, … } → { key: value, … }',
      write: '{ key: value, … }',
    },
    make: ({ initial, nullReads } = {}) =>
      multiRegister({ initial: recordOf(initial), ...(nullReads && { nullReads }) }),
  },
  {
    name: 'kv',
    summary: 'a key-value store',
    functions: { get: '→ value', put: 'value', append: 'text', cas: '[expected, new]', delete: '' },
    refusal: 'a cas found another value than it expected',
    make: () => kv(),
  },
  {
    name: 'string-append',
    summary: 'a text that is appended to',
    functions: { append: 'text', read: '→ text' },
    make: () => stringAppend(),
  },
  {
    name: 'log',
    summary: 'an append-only log',
    functions: { append: 'value → offset, or nothing', read: 'offset, or 0 → [value, …]' },
    make: () => log(),
  },
  {
    name: 'fifo-queue',
    summary: 'a first-in-first-out queue',
    functions: QUEUE_FUNCTIONS,
    refusal: 'it was empty',
    make: () => fifoQueue(),
  },
  {
    name: 'unordered-queue',
    summary: 'a queue whose elements come out in any order',
    functions: QUEUE_FUNCTIONS,
    refusal: 'it was empty',
    make: () => bag(),
  },
  {
    name: 'priority-queue',
    summary: 'a queue of numbers of which the smallest comes out first',
    functions: { enqueue: 'number', dequeue: '→ number, or empty' },
    refusal: 'it was empty',
    make: () => priorityQueue(),
  },
  {
    name: 'stack',
    summary: 'a stack',
    functions: { push: 'value', pop: '→ value, or empty' },
    refusal: 'it was empty',
    make: () => stack(),
  },
  {
    name: 'set',
    summary: 'a set',
    functions: { add: 'value', remove: 'value', contains: 'value → true or false', read: '→ [value, …]' },
    refusal: 'it does not contain the value',
    make: () => set(),
  },
  {
    name: 'counter',
    summary: 'a counter of integers',
    functions: { add: 'integer', inc: '', dec: '', read: '→ integer' },
    make: ({ initial = 0 } = {}) => counter(integerOf(initial)),
  },
  {
    name: 'atomic-counter',
    summary: 'a counter whose updates return its old or its new value',
    functions: { add: 'integer → integer', inc: '→ integer', dec: '→ integer', read: '→ integer' },
    make: ({ initial = 0 } = {}) => atomicCounter(integerOf(initial)),
  },
  {
    name: 'unique-ids',
    summary: 'a generator that never gives an id twice',
    functions: { generate: '→ id' },
    make: () => uniqueIds(),
  },
  {
    name: 'mutex',
    summary: 'a lock that any process may release',
    functions: LOCK_FUNCTIONS,
    refusal: 'it was held already, or was not held',
    make: () => mutex(),
  },
  {
    name: 'owned-mutex',
    summary: 'a lock that only its holder may release',
    functions: LOCK_FUNCTIONS,
    refusal: 'it was held already, or was not held by the one who released it',
    needsProcess: true,
    make: () => ownedMutex(),
  },
  {
    name: 'reentrant-mutex',
    summary: 'a lock that its holder may acquire again',
    functions: LOCK_FUNCTIONS,
    refusal: 'it was held by another or too often, or was not held by the one who released it',
    needsProcess: true,
    make: ({ mostHolds } = {}) => reentrantMutex(mostHolds),
  },
  {
    name: 'fenced-mutex',
    summary: 'a lock that answers fencing tokens, each above all before',
    functions: { acquire: '→ token', release: '' },
    refusal: 'it was held already, or was not held by the one who released it',
    needsProcess: true,
    make: ({ noToken } = {}) => fencedMutex(noToken === undefined ? {} : { noToken }),
  },
  {
    name: 'semaphore',
    summary: 'a number of permits',
    functions: { acquire: 'how many, or 1', release: 'how many, or 1' },
    refusal: 'there were too few, or fewer were out than were given back',
    make: ({ initial = 1, permits } = {}) => semaphore(permits ?? permitsOf(initial)),
  },
];

export const models: Readonly<Record<string, ModelEntry>> = Object.fromEntries(
  ENTRIES.map((entry) => [entry.name, entry]),
);

function recordOf(initial: Value | undefined): Readonly<Record<string, Value>> {
  if (initial === undefined || initial === null) return {};
  if (typeof initial === 'object' && !isList(initial)) return initial;
  throw new TypeError('several registers start with a value for each key');
}

function permitsOf(initial: Value): number {
  if (typeof initial === 'number' && Number.isSafeInteger(initial) && initial >= 0) return initial;
  throw new TypeError('a semaphore starts with a number of permits');
}

function integerOf(initial: Value): number {
  if (typeof initial === 'number' && Number.isSafeInteger(initial)) return initial;
  throw new TypeError('a counter starts with an integer');
}
