/** Maelstrom's transaction workloads, which read and write unique integers in lists or registers. */
import type { Invocation, Json } from '../../systems/contract.ts';
import type { Generator, Random, Workload, WorkloadOptions } from '../types.ts';
import { translateFunctions } from './wording.ts';

const MAX_STEPS = 4;
/** The default number of writes before a key is replaced, which keeps reads short. */
const DEFAULT_WRITES_PER_KEY = 16;

const SHARED_FIELDS = {
  functions: { txn: 1 },
  defaultKeys: 5,
  checks: ['transactions', 'answers'],
  ...translateFunctions({ txn: 'txn' }),
} as const;

export const txnListAppend: Workload = {
  ...SHARED_FIELDS,
  name: 'txn-list-append',
  about: 'Maelstrom: transactions that append to and read lists, checked at the level in `isolation`',
  generator: (options, random) => new TransactionGenerator('append', options, random),
};

export const txnRwRegister: Workload = {
  ...SHARED_FIELDS,
  name: 'txn-rw-register',
  about: 'Maelstrom: transactions that write and read registers, checked at the level in `isolation`',
  generator: (options, random) => new TransactionGenerator('w', options, random),
};

class TransactionGenerator implements Generator {
  readonly takesTurns = true;
  readonly #write: 'append' | 'w';
  readonly #random: Random;
  /** The active keys and their write counts. */
  readonly #activeKeys: { key: number; written: number }[];
  #keys: number;
  readonly #maxSteps: number;
  readonly #writesPerKey: number;

  constructor(write: 'append' | 'w', options: WorkloadOptions, random: Random) {
    const { keys, txnLength = MAX_STEPS, writesPerKey = DEFAULT_WRITES_PER_KEY } = options;
    this.#maxSteps = txnLength;
    this.#writesPerKey = writesPerKey;
    this.#write = write;
    this.#random = random;
    this.#activeKeys = Array.from({ length: keys }, (_, key) => ({ key, written: 0 }));
    this.#keys = keys;
  }

  next(): Invocation {
    const steps = Array.from({ length: 1 + this.#random.int(this.#maxSteps) }, () => this.#step());
    return { f: 'txn', value: steps };
  }

  /** Reads every key, to reveal as much of the write order as possible. */
  final(): readonly Invocation[] {
    return Array.from({ length: this.#keys }, (_, key) => ({ f: 'txn', value: [['r', key, null]] }));
  }

  #step(): Json {
    const at = this.#random.int(this.#activeKeys.length);
    const object = this.#activeKeys[at]!;
    const { key } = object;
    if (this.#random.int(2) === 0) return ['r', key, null];
    const value = ++object.written;
    if (value === this.#writesPerKey) this.#activeKeys[at] = { key: this.#keys++, written: 0 };
    return [this.#write, key, value];
  }
}
