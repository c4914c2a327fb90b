import { expect, test } from 'vitest';
import { createRandom } from '../../../nemesis/random.ts';
import { HoldBursts } from './hold-bursts.ts';
import { PROGRAM_LIMITS } from './hold-limits.ts';

/** Returns the work after which a program that always passes an armed site gets its last hold. */
function workAtLastHold(seed: number, length: number): number {
  const bursts = new HoldBursts(createRandom(seed));
  let holds = 0;
  let last = 0;
  for (let work = 0; work < length && holds < PROGRAM_LIMITS.holds; work++) {
    if (work > 0 && bursts.advance(work + holds, 0) > 0) continue;
    for (holds++; !bursts.addHold(0);) holds++;
    last = work;
  }
  return last;
}

test.each([300, 3000, 30_000])(
  'in a run of %i steps, some seeds still have holds for its last tenth',
  (length) => {
    const lasts = Array.from({ length: 40 }, (_, seed) => workAtLastHold(seed, length));
    expect(lasts.filter((work) => work > 0.9 * length).length).toBeGreaterThan(2);
  },
);
