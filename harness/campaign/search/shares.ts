/** Gives each mutator a share of the seeds that follows what its recent seeds have gained per CPU time. */
import type { Random } from '../../../nemesis/random.ts';
import { pickWeighted } from '../../plan/faults/draw.ts';
import type { Mutator } from './mutators/mutator.ts';

/** Each seed makes all earlier ones count this much less. */
const DECAY_PER_SEED = 0.985;
/** Each mutator starts as if this many of its seeds had done as well as the average. */
const PRIOR_SEEDS = 3;
/** A weight changes by at most this factor, because a bug can hide behind features that are no longer new. */
const MAX_WEIGHT_FACTOR = 3;

interface MutatorYield {
  seeds: number;
  gain: number;
  cost: number;
}

export class MutatorWeights {
  readonly #recentYields: ReadonlyMap<Mutator, MutatorYield>;

  constructor(mutators: readonly Mutator[]) {
    this.#recentYields = new Map(mutators.map((mutator) => [mutator, { seeds: 0, gain: 0, cost: 0 }]));
  }

  add(mutator: Mutator, gain: number, cost: number): void {
    for (const [other, recent] of this.#recentYields) {
      const own = Number(other === mutator);
      recent.seeds = recent.seeds * DECAY_PER_SEED + own;
      recent.gain = recent.gain * DECAY_PER_SEED + own * gain;
      recent.cost = recent.cost * DECAY_PER_SEED + own * cost;
    }
  }

  /** Yields all mutators in a random order, in which those with more weight tend to come first. */
  *inWeightedOrder(random: Random): Generator<Mutator> {
    let left = [...this.#recentYields.keys()];
    while (left.length > 0) {
      const next = pickWeighted(left, (mutator) => this.weightOf(mutator), random);
      yield next;
      left = left.filter((mutator) => mutator !== next);
    }
  }

  weightOf(mutator: Mutator): number {
    const total = (field: keyof MutatorYield): number =>
      [...this.#recentYields.values()].reduce((sum, recent) => sum + recent[field], 0);
    const seeds = total('seeds');
    const gain = total('gain');
    const cost = total('cost');
    if (!(gain > 0 && cost > 0)) return mutator.weight;
    const mutatorYield = this.#recentYields.get(mutator)!;
    const prior = PRIOR_SEEDS / seeds;
    const factor = (mutatorYield.gain / gain + prior) / (mutatorYield.cost / cost + prior);
    return mutator.weight * Math.min(MAX_WEIGHT_FACTOR, Math.max(1 / MAX_WEIGHT_FACTOR, factor));
  }
}
