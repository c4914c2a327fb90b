/** Returns an independent seeded generator of random numbers in [0, 1). */
import { uniformFloat64 } from 'pure-rand/distribution/uniformFloat64';
import type { Branching } from '../../nemesis/branching.ts';
import { createGenerator } from '../../nemesis/random.ts';

export function uniformRandom(seed: number, branching?: Branching): () => number {
  const generator = createGenerator(seed, branching);
  return () => uniformFloat64(generator);
}
