/** Draws the steps of transactions on a few active keys. A key is replaced after a fixed number of unique writes. */
import type { Json } from '../systems/contract.ts';
import type { Random } from './types.ts';

interface StepOptions {
  readonly write: 'append' | 'w';
  readonly activeKeys: number;
  readonly maxSteps: number;
  readonly writesPerKey: number;
  /** Returns the key with this zero-based number. */
  readonly keyAt: (index: number) => Json;
}

export class TransactionSteps {
  /** The number of keys that have been used. The next new key gets this number. */
  keyCount: number;
  readonly #options: StepOptions;
  readonly #random: Random;
  readonly #activeKeys: { key: Json; writes: number }[];

  constructor(options: StepOptions, random: Random) {
    this.#options = options;
    this.#random = random;
    this.keyCount = options.activeKeys;
    this.#activeKeys = Array.from({ length: this.keyCount }, (_, index) => ({
      key: options.keyAt(index),
      writes: 0,
    }));
  }

  /** Returns the steps of the next transaction. */
  draw(): Json[] {
    return Array.from({ length: 1 + this.#random.int(this.#options.maxSteps) }, () => this.#drawStep());
  }

  #drawStep(): Json {
    const { write, writesPerKey, keyAt } = this.#options;
    const at = this.#random.int(this.#activeKeys.length);
    const active = this.#activeKeys[at]!;
    if (this.#random.int(2) === 0) return ['r', active.key, null];
    if (++active.writes === writesPerKey) this.#activeKeys[at] = { key: keyAt(this.keyCount++), writes: 0 };
    return [write, active.key, active.writes];
  }
}
