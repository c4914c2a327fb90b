import { hash } from 'node:crypto';
import { expect, test } from 'vitest';
import { findDecisiveStep } from './decisive-step.ts';
import type { Trial } from './trials.ts';

const stepTimes = Array.from({ length: 8000 }, (_, step) => step);

test.each([
  [0, 20],
  [0.5, 50],
])(
  'if %d of the schedules fail by chance, the decisive step is usually found within %d runs',
  async (chance, meanRuns) => {
    let runs = 0;
    let found = 0;
    for (let decisive = 399; decisive < stepTimes.length; decisive += 400) {
      const fails = ({ reschedules }: Trial): Promise<boolean> =>
        Promise.resolve(
          hash('sha1', String(runs++), 'buffer')[0]! < 256 * chance || reschedules!.after >= decisive,
        );
      if (Math.abs((await findDecisiveStep({ fails }, stepTimes))! - decisive) <= 16) found++;
    }
    expect(found).toBeGreaterThanOrEqual(16);
    expect(runs / 20).toBeLessThan(meanRuns);
  },
);
