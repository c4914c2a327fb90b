/** Gives a round its own mix of operations. A run has only one generator, because that keeps its values unique. */
import type { Random } from '../../../../nemesis/random.ts';
import type { Generator } from '../../../../workloads/types.ts';
import type { Plan } from '../../../plan/plan.ts';
import { MAX_GENERATE_ATTEMPTS, NOT_SENT_COMPLETION } from './final-write.ts';

type Weights = Plan['workload']['ops'];

const RESOLUTION = 1000;

/** Returns a `next` that discards as many of the generator's operations as turns its weights `given` into `wanted`. */
export function reweighted(
  generator: Generator,
  given: Weights,
  wanted: Weights,
  random: Random,
): Generator['next'] {
  const factorOf = (f: string): number => (wanted[f] ?? 0) / given[f]!;
  const largest = Math.max(
    ...Object.keys(given)
      .filter((f) => given[f]! > 0)
      .map(factorOf),
  );
  return (process) => {
    for (let attempt = 1; ; attempt++) {
      const invocation = generator.next(process);
      // A workload may need operations that have no weight, such as one that opens a stream.
      const share = given[invocation.f] && largest > 0 ? factorOf(invocation.f) / largest : 1;
      if (random.int(RESOLUTION) < share * RESOLUTION || attempt === MAX_GENERATE_ATTEMPTS) return invocation;
      generator.completed?.(invocation, NOT_SENT_COMPLETION);
    }
  };
}
