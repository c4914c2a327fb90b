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
import { versionedRegister } from './versioned-register.ts';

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
  /** `multi-register`, `versioned-register`: whether a read of null observed null or observed nothing. */
  readonly nullReads?: 'null' | 'unknown';
  /** `set`: the functions that return true only if they changed the set. */
  readonly reportsChange?: readonly ('add' | 'remove')[];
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
const QUEUE_FUNCTIONS = { enqueue: 'value', dequeue: '→ value, or empty', peek: '→ value, or empty' };
const LOCK_FUNCTIONS = { acquire: '', release: '' };

const MODEL_ENTRIES: readonly ModelEntry[] = [
  {
    name: 'register',
    summary: 'a register with read, write and compare-and-set',
    functions: REGISTER_FUNCTIONS,
    refusal: 'a cas found an unexpected value',
    make: ({ initial = null } = {}) => register(initial),
  },
  {
    name: 'cas-register',
    summary: 'alias of register, as named in Knossos',
    functions: REGISTER_FUNCTIONS,
    refusal: 'a cas found an unexpected value',
    make: ({ initial = null } = {}) => register(initial),
  },
  {
    name: 'versioned-register',
    summary: "a register that counts its updates, as in Jepsen's etcd test",
    functions: {
      read: '→ [version, value]',
      write: '[null, value] → [version, value]',
      cas: '[null, [expected, new]] → [version, [expected, new]]',
    },
    refusal: 'a cas found an unexpected value',
    make: ({ initial, nullReads } = {}) => versionedRegister(initial, nullReads),
  },
  {
    name: 'multi-register',
    summary: 'several registers that are read and written atomically',
    functions: {
      txn: "[['read', key, null] or ['write', key, value], …] → the same, filled in",
      read: '{ key: null, … } → { key: value, … }',
      write: '{ key: value, … }',
    },
    make: ({ initial, nullReads } = {}) =>
      multiRegister({ initial: parseInitialRegisters(initial), ...(nullReads && { nullReads }) }),
  },
  {
    name: 'kv',
    summary: 'a key-value store',
    functions: { get: '→ value', put: 'value', append: 'text', cas: '[expected, new]', delete: '' },
    refusal: 'a cas found an unexpected value',
    make: () => kv(),
  },
  {
    name: 'string-append',
    summary: 'a string with append and read',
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
    refusal: 'the collection was empty',
    make: () => fifoQueue(),
  },
  {
    name: 'unordered-queue',
    summary: 'a queue that may dequeue in any order',
    functions: QUEUE_FUNCTIONS,
    refusal: 'the collection was empty',
    make: () => bag(),
  },
  {
    name: 'priority-queue',
    summary: 'a queue that dequeues the smallest number first',
    functions: { enqueue: 'number', dequeue: '→ number, or empty', peek: '→ number, or empty' },
    refusal: 'the collection was empty',
    make: () => priorityQueue(),
  },
  {
    name: 'stack',
    summary: 'a stack',
    functions: { push: 'value', pop: '→ value, or empty', peek: '→ value, or empty' },
    refusal: 'the collection was empty',
    make: () => stack(),
  },
  {
    name: 'set',
    summary: 'a set',
    functions: { add: 'value', remove: 'value', contains: 'value → true or false', read: '→ [value, …]' },
    refusal: 'the set does not contain the value',
    make: (options) => set(options),
  },
  {
    name: 'counter',
    summary: 'a counter of integers',
    functions: { add: 'integer', inc: '', dec: '', read: '→ integer' },
    make: ({ initial = 0 } = {}) => counter(parseInitialCount(initial)),
  },
  {
    name: 'atomic-counter',
    summary: 'a counter whose updates return its old or its new value',
    functions: { add: 'integer → integer', inc: '→ integer', dec: '→ integer', read: '→ integer' },
    make: ({ initial = 0 } = {}) => atomicCounter(parseInitialCount(initial)),
  },
  {
    name: 'unique-ids',
    summary: 'a generator of unique IDs',
    functions: { generate: '→ id' },
    make: () => uniqueIds(),
  },
  {
    name: 'mutex',
    summary: 'a lock that any process may release',
    functions: LOCK_FUNCTIONS,
    refusal: 'the lock was already held (acquire) or not held (release)',
    make: () => mutex(),
  },
  {
    name: 'owned-mutex',
    summary: 'a lock that only its holder may release',
    functions: LOCK_FUNCTIONS,
    refusal: 'the lock was already held (acquire) or not held by the caller (release)',
    needsProcess: true,
    make: () => ownedMutex(),
  },
  {
    name: 'reentrant-mutex',
    summary: 'a lock that its holder may acquire again',
    functions: LOCK_FUNCTIONS,
    refusal:
      'the lock was held by another process or too many times (acquire), or not held by the caller (release)',
    needsProcess: true,
    make: ({ mostHolds } = {}) => reentrantMutex(mostHolds),
  },
  {
    name: 'fenced-mutex',
    summary: 'a lock that returns increasing fencing tokens',
    functions: { acquire: '→ token', release: '' },
    refusal: 'the lock was already held (acquire) or not held by the caller (release)',
    needsProcess: true,
    make: ({ noToken } = {}) => fencedMutex(noToken === undefined ? {} : { noToken }),
  },
  {
    name: 'semaphore',
    summary: 'a semaphore with a fixed number of permits',
    functions: { acquire: 'count, or 1', release: 'count, or 1' },
    refusal: 'too few permits were free (acquire) or taken (release)',
    make: ({ initial = 1, permits } = {}) => semaphore(permits ?? parseInitialPermits(initial)),
  },
];

/** The built-in models by name, each with its functions and a way to create it. */
export const models: Readonly<Record<string, ModelEntry>> = Object.fromEntries(
  MODEL_ENTRIES.map((entry) => [entry.name, entry]),
);

function parseInitialRegisters(initial: Value | undefined): Readonly<Record<string, Value>> {
  if (initial === undefined || initial === null) return {};
  if (typeof initial === 'object' && !isList(initial)) return initial;
  throw new TypeError('the initial value of a multi-register must map keys to values');
}

function parseInitialPermits(initial: Value): number {
  if (typeof initial === 'number' && Number.isSafeInteger(initial) && initial >= 0) return initial;
  throw new TypeError('the initial value of a semaphore must be a number of permits');
}

function parseInitialCount(initial: Value): number {
  if (typeof initial === 'number' && Number.isSafeInteger(initial)) return initial;
  throw new TypeError('the initial value of a counter must be an integer');
}
