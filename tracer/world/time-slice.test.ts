import { expect, test } from 'vitest';
import { TimeSlice } from './time-slice.ts';

test.each([100, 1000, 2000])(
  'time slices of at least %i calls end at every call of a loop with up to 50 calls',
  (minimum) => {
    for (let loopLength = 1; loopLength <= 50; loopLength++) {
      const slice = new TimeSlice();
      const lastCalls = new Set();
      for (let round = 0, calls = 0; round < 15 * loopLength; round++) {
        calls += slice.callBudget(minimum);
        lastCalls.add(calls % loopLength);
        slice.renew();
      }
      expect(lastCalls.size).toBe(loopLength);
    }
  },
);
