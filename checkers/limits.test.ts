import { expect, test } from 'vitest';
import { OutOfBudget } from './budget.ts';
import { LimitWatch } from './limits.ts';

test('an endless task is ended at its deadline, and later tasks run as usual', () => {
  const late = new LimitWatch({ deadline: -1000 });
  expect(late.exceededLimit()?.resource).toBe('time');
  expect(() =>
    late.run(() => {
      for (;;);
    }),
  ).toThrow(OutOfBudget);
  const early = new LimitWatch({ deadline: performance.now() + 600_000 });
  expect(early.exceededLimit()).toBeUndefined();
  expect(early.run(() => 1 + early.run(() => 2))).toBe(3);
  expect(() => early.run(() => JSON.parse(''))).toThrow(SyntaxError);
});
