/** Generates bursts of operations, which fill logs up to their snapshot thresholds at less cost than a high rate. */
import { randomStream } from '../../../../nemesis/random.ts';
import { chance, logUniform, roundToThreeDigits } from '../../../plan/faults/draw.ts';
import type { Burst } from '../../../plan/plan.ts';

/** The percentage of seeds with bursts. */
const BURST_SEED_PERCENT = 30;

export function drawBurst(seed: number, time: number): Burst | undefined {
  const random = randomStream(seed, 'explore', 'burst');
  if (!chance(BURST_SEED_PERCENT, random)) return undefined;
  const draw = (min: number, max: number): number => roundToThreeDigits(logUniform(min, max, random));
  return {
    rate: draw(200, 800),
    after: draw(0.05 * time, 0.6 * time),
    every: draw(0.35 * time, time),
    for: draw(0.03 * time, 0.1 * time),
  };
}
