/** Derives the seeds for the parts of a run from the plan. */
import { subSeed } from '../../../nemesis/random.ts';
import type { Plan, SeedName } from '../../plan/index.ts';

/** Returns the seed for the random stream `label`, derived from `seeds[part]` or else from the plan's main seed. */
export function deriveStreamSeed(
  { seed, seeds }: Pick<Plan, 'seed' | 'seeds'>,
  part: SeedName,
  label: string,
): number {
  return subSeed(seeds[part] ?? seed, label);
}
