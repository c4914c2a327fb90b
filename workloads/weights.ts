/** Weighted random choice of a workload function. */
import type { Random } from './types.ts';

/** The resolution of the random choice, which allows fractional weights. */
const RANDOM_RESOLUTION = 2 ** 30;

export class Weights {
  readonly #weights: readonly (readonly [f: string, weight: number])[];
  readonly #total: number;

  /** `knownFunctions` lists the workload's functions. Throws if another function has a positive weight. */
  constructor(ops: { readonly [f: string]: number }, knownFunctions: readonly string[]) {
    this.#weights = Object.entries(ops).filter(([, weight]) => weight > 0);
    for (const [f] of this.#weights) {
      if (!knownFunctions.includes(f)) throw new RangeError(`this workload has no function ${f}`);
    }
    this.#total = this.#weights.reduce((sum, [, weight]) => sum + weight, 0);
    if (this.#total === 0) throw new RangeError('no function has a weight above 0');
  }

  draw(random: Random): string {
    let left = (random.int(RANDOM_RESOLUTION) / RANDOM_RESOLUTION) * this.#total;
    for (const [f, weight] of this.#weights) {
      left -= weight;
      if (left < 0) return f;
    }
    return this.#weights.at(-1)![0];
  }
}
