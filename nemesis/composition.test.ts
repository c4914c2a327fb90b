import { expect, test } from 'vitest';
import { combineShapes, combineSkews, combineDiskFaults, clockErrorAt } from './composition.ts';

test('the delays of overlapping network faults add up, and their probabilities combine as independent events', () => {
  const combined = combineShapes([
    { delay: 10, jitter: 1, loss: 0.5 },
    { delay: 5, jitter: 2, loss: 0.2, duplicate: 0.3 },
    { delay: 0, jitter: 0, reorder: 0, duplicate: 0 },
  ]);
  expect(combined).toEqual({ delay: 15, jitter: 3, loss: 0.6, duplicate: 0.3 });
});

test('combining the network faults on a link omits parameters that none of them sets', () => {
  expect(combineShapes([{ delay: 1, jitter: 0, loss: 0 }])).toEqual({ delay: 1, jitter: 0 });
});

test('the offsets of overlapping clock faults add up, including accumulated drift', () => {
  const drifting = { offset: 0, rate: 1.5, startTime: 1000 };
  const forwardSkew = { offset: 300, rate: 1, startTime: 2500 };
  expect(clockErrorAt(drifting, 3000)).toBe(1000);
  expect(combineSkews([drifting, forwardSkew], 3000)).toEqual({ offset: 1300, rate: 1.5, startTime: 3000 });
  // Ending one lane's skew keeps the error that the other has accumulated.
  expect(combineSkews([drifting], 3000)).toEqual({ offset: 1000, rate: 1.5, startTime: 3000 });
});

test('a clock never stops, however many faults slow it down', () => {
  const slow = { offset: 0, rate: 0.5, startTime: 0 };
  expect(combineSkews([slow, slow, slow], 0).rate).toBeGreaterThan(0);
});

test('of overlapping disk faults the most severe applies, and the delays of slow ones add up', () => {
  const slow = { kind: 'slow', delay: 20 } as const;
  expect(combineDiskFaults([slow, { kind: 'slow', delay: 5 }])).toEqual({ kind: 'slow', delay: 25 });
  expect(combineDiskFaults([slow, { kind: 'full' }])).toEqual({ kind: 'full' });
  expect(combineDiskFaults([{ kind: 'full' }, { kind: 'fail' }, slow])).toEqual({ kind: 'fail' });
});
