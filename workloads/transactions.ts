/**
 * Short transactions on a few hot keys. Each value is written to a key only once, so a read identifies its writer. A
 * key is replaced after a fixed number of writes, which keeps reads short. The final reads cover every key, so few
 * writes go unobserved.
 */
import type { Completion, Invocation, Json } from '../systems/contract.ts';
import { keyName, keyNumber } from './objects.ts';
import { TransactionSteps } from './transaction-steps.ts';
import type { Generator, Random, Workload, WorkloadOptions } from './types.ts';

/** The default number of writes per key. */
const DEFAULT_WRITES_PER_KEY = 32;
/** The default maximum number of steps per transaction. */
const DEFAULT_MAX_STEPS = 4;

const SHARED_FIELDS = {
  functions: { txn: 1 },
  needs: ['txn'],
  checks: ['transactions'],
  toClient: (invocation: Invocation): Invocation => invocation,
  fromClient: (_: Invocation, completion: Completion): Completion => completion,
} as const;

export const listAppend: Workload = {
  ...SHARED_FIELDS,
  name: 'list-append',
  checks: ['transactions', 'durability'],
  object: 'lists',
  about: 'transactions that append to and read lists; distinguishes all isolation levels',
  defaultKeys: 5,
  generator: (options, random) => new TransactionGenerator('append', options, random),
};

export const rwRegister: Workload = {
  ...SHARED_FIELDS,
  name: 'rw-register',
  about: 'transactions that read and write registers, for stores without lists',
  defaultKeys: 5,
  generator: (options, random) => new TransactionGenerator('w', options, random),
};

export const longFork: Workload = {
  ...SHARED_FIELDS,
  name: 'long-fork',
  about: 'single writes, and multi-key reads that must agree on the order of the writes',
  defaultKeys: 4,
  generator: (options, random) => new ForkGenerator(options, random),
};

class TransactionGenerator implements Generator {
  readonly #steps: TransactionSteps;

  constructor(write: 'append' | 'w', options: WorkloadOptions, random: Random) {
    const { keys, txnLength = DEFAULT_MAX_STEPS, writesPerKey = DEFAULT_WRITES_PER_KEY } = options;
    this.#steps = new TransactionSteps(
      { write, activeKeys: keys, maxSteps: txnLength, writesPerKey, keyAt: (index) => keyName(index + 1) },
      random,
    );
  }

  next(): Invocation {
    return { f: 'txn', value: this.#steps.draw() };
  }

  listed({ value }: Invocation): void {
    this.#steps.keyCount = Math.max(this.#steps.keyCount, ...transactionKeys(value).map(keyNumber));
  }

  final(): readonly Invocation[] {
    return buildReadAllTransactions(this.#steps.keyCount);
  }
}

/** Writes each key of a group once, while reads of the whole group observe subsets of those writes. */
class ForkGenerator implements Generator {
  readonly #random: Random;
  readonly #group: number;
  /** The keys of the current group that have not been written yet. */
  #unwrittenKeys: string[] = [];
  #keys = 0;

  constructor({ keys }: WorkloadOptions, random: Random) {
    this.#random = random;
    this.#group = Math.max(2, keys);
  }

  next(): Invocation {
    if (this.#unwrittenKeys.length === 0) {
      this.#unwrittenKeys = Array.from({ length: this.#group }, (_, index) =>
        keyName(this.#keys + index + 1),
      );
      this.#keys += this.#group;
    }
    if (this.#random.int(3) === 0) {
      const [key] = this.#unwrittenKeys.splice(this.#random.int(this.#unwrittenKeys.length), 1);
      return { f: 'txn', value: [['w', key!, 1]] };
    }
    const first = this.#keys - this.#group + 1;
    return {
      f: 'txn',
      value: Array.from({ length: this.#group }, (_, index) => ['r', keyName(first + index), null]),
    };
  }

  listed({ value }: Invocation): void {
    this.#keys = Math.max(this.#keys, ...transactionKeys(value).map(keyNumber));
  }

  final(): readonly Invocation[] {
    return buildReadAllTransactions(this.#keys);
  }
}

function buildReadAllTransactions(keys: number): readonly Invocation[] {
  const all = Array.from({ length: keys }, (_, index): Json => ['r', keyName(index + 1), null]);
  const transactions = Math.ceil(keys / DEFAULT_MAX_STEPS);
  return Array.from({ length: transactions }, (_, at) => ({
    f: 'txn',
    value: all.slice(at * DEFAULT_MAX_STEPS, (at + 1) * DEFAULT_MAX_STEPS),
  }));
}

function transactionKeys(value: Json | undefined): readonly string[] {
  return Array.isArray(value) ? value.map((step: Json) => String(Array.isArray(step) ? step[1] : '')) : [];
}
