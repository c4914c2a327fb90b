/**
 * Random streams, all derived from the run's seed. Each use has its own stream, identified by labels (workload, lane,
 * occurrence), so an extra random value or another plan entry does not affect the other streams.
 */
import { uniformInt } from 'pure-rand/distribution/uniformInt';
import { xoroshiro128plus } from 'pure-rand/generator/xoroshiro128plus';
import type { RandomGenerator } from 'pure-rand/types/RandomGenerator';
import type { Branching } from './branching.ts';
import type { Span } from './entry.ts';

export interface Random {
  /** Uniform integer in [0, bound). */
  int(bound: number): number;
}

/** Returns the stream that `seed` and `labels` identify. */
export function randomStream(seed: number, ...labels: readonly (string | number)[]): Random {
  return createRandom(subSeed(seed, labels.join('/')));
}

export function createRandom(seed: number, branching?: Branching): Random {
  const generator = createGenerator(seed, branching);
  return { int: (bound) => uniformInt(generator, 0, bound - 1) };
}

/** Returns the source of a stream. It starts anew at each branch, from `seed` and the seeds of the branches so far. */
export function createGenerator(seed: number, branching: Branching | undefined): RandomGenerator {
  let generator = xoroshiro128plus(seed);
  if (branching === undefined) return generator;
  let passed = 0;
  let current = seed;
  return {
    next() {
      while (passed < branching.passedCount) {
        current = subSeed(current, `branch/${branching.branches[passed++]!.seed}`);
        generator = xoroshiro128plus(current);
      }
      return generator.next();
    },
    clone: () => generator.clone(),
    getState: () => generator.getState(),
  };
}

/** Derives a 32-bit seed: FNV-1a of `seed` and `label`, then mixed so that similar labels give unrelated streams. */
export function subSeed(seed: number, label: string): number {
  let hash = 0x811c9dc5;
  const text = `${seed}/${label}`;
  for (let at = 0; at < text.length; at++) {
    const char = text.codePointAt(at)!;
    if (char > 0xffff) at++;
    hash = Math.imul(hash ^ char, 0x01000193);
  }
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return (hash ^ (hash >>> 16)) | 0;
}

/** Returns a shuffled copy of `items` (Fisher–Yates). */
export function shuffled<T>(items: readonly T[], random: Random): T[] {
  const order = [...items];
  for (let end = order.length - 1; end > 0; end--) {
    const pick = random.int(end + 1);
    const picked = order[pick]!;
    order[pick] = order[end]!;
    order[end] = picked;
  }
  return order;
}

/** Returns a random duration in the span: `min` plus a whole number of milliseconds. */
export function randomDuration({ min, max }: Span, random: Random): number {
  return max > min ? min + random.int(Math.floor(max - min) + 1) : min;
}
