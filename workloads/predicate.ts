/**
 * Transactions that insert rows into groups and select the rows of a group, or a range of them. A select depends on rows
 * that do not exist yet, so this workload finds phantoms.
 */
import type { Invocation, Json } from '../systems/contract.ts';
import { keyName, keyNumber } from './objects.ts';
import type { Generator, Random, Workload, WorkloadOptions } from './types.ts';

const DEFAULT_ROWS = 8;
const DEFAULT_STEPS = 4;

export const predicate: Workload = {
  name: 'predicate',
  about: 'transactions that insert rows and select them by a predicate or a range; finds phantoms',
  functions: { txn: 1 },
  needs: ['txn', 'select'],
  checks: ['transactions'],
  defaultKeys: 5,
  generator: (options, random) => new PredicateGenerator(options, random),
  toClient: (invocation) => invocation,
  fromClient: (_, completion) => completion,
};

interface GroupState {
  readonly key: string;
  /** The rows that have not been inserted yet. */
  readonly remainingRows: number[];
}

class PredicateGenerator implements Generator {
  readonly #random: Random;
  readonly #rows: number;
  readonly #steps: number;
  readonly #openGroups: GroupState[];
  #groups = 0;

  constructor(
    { keys, txnLength = DEFAULT_STEPS, writesPerKey = DEFAULT_ROWS }: WorkloadOptions,
    random: Random,
  ) {
    this.#random = random;
    this.#rows = writesPerKey;
    this.#steps = txnLength;
    this.#openGroups = Array.from({ length: keys }, () => this.#newGroup());
  }

  next(): Invocation {
    return {
      f: 'txn',
      value: Array.from({ length: 1 + this.#random.int(this.#steps) }, () => this.#drawStep()),
    };
  }

  listed({ value }: Invocation): void {
    const keys = Array.isArray(value) ? value.map((step: Json) => String([step].flat(2)[1])) : [];
    this.#groups = Math.max(this.#groups, ...keys.map(keyNumber));
  }

  final(): readonly Invocation[] {
    const selects = Array.from({ length: this.#groups }, (_, at): Json => ['select', keyName(at + 1), null]);
    return Array.from({ length: Math.ceil(selects.length / DEFAULT_STEPS) }, (_, at) => ({
      f: 'txn',
      value: selects.slice(at * DEFAULT_STEPS, (at + 1) * DEFAULT_STEPS),
    }));
  }

  #drawStep(): Json {
    const random = this.#random;
    const at = random.int(this.#openGroups.length);
    const { key, remainingRows } = this.#openGroups[at]!;
    const choice = random.int(4);
    if (choice === 0) return ['select', key, null];
    if (choice === 1) {
      const low = 1 + random.int(this.#rows);
      return ['select', [key, low, low + random.int(this.#rows - low + 1)], null];
    }
    const [row] = remainingRows.splice(random.int(remainingRows.length), 1);
    if (remainingRows.length === 0) this.#openGroups[at] = this.#newGroup();
    return ['insert', key, row!];
  }

  #newGroup(): GroupState {
    return {
      key: keyName(++this.#groups),
      remainingRows: Array.from({ length: this.#rows }, (_, at) => at + 1),
    };
  }
}
