/** Maelstrom's transaction workloads, which read and write unique integers in lists or registers. */
import type { Invocation } from '../../systems/contract.ts';
import { TransactionSteps } from '../transaction-steps.ts';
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
  readonly #steps: TransactionSteps;

  constructor(write: 'append' | 'w', options: WorkloadOptions, random: Random) {
    const { keys, txnLength = MAX_STEPS, writesPerKey = DEFAULT_WRITES_PER_KEY } = options;
    this.#steps = new TransactionSteps(
      { write, activeKeys: keys, maxSteps: txnLength, writesPerKey, keyAt: (index) => index },
      random,
    );
  }

  next(): Invocation {
    return { f: 'txn', value: this.#steps.draw() };
  }

  /** Reads every key, to reveal as much of the write order as possible. */
  final(): readonly Invocation[] {
    return Array.from({ length: this.#steps.keyCount }, (_, key) => ({
      f: 'txn',
      value: [['r', key, null]],
    }));
  }
}
