import { expect, test } from 'vitest';
import { OutOfBudget, Budget, catchOutOfBudget } from './budget.ts';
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

test.each<[name: string, task: (budget: Budget) => void, resource: string | undefined]>([
  ['all of its work', (budget) => budget.spend(10), undefined],
  ['more work', (budget) => budget.spend(11), 'work'],
  ['all of its memory', (budget) => budget.checkMemory(10), undefined],
  ['memory that is reserved', (budget) => budget.subBudget(1, 1).checkMemory(10), 'memory'],
])('a budget that is asked for %s names the resource that ran out, if any', (_, task, resource) => {
  expect(catchOutOfBudget(() => void task(new Budget({ work: 10, memory: 10 })))?.resource).toBe(resource);
});

test('a budget reads the clock only after a batch of work', () => {
  const budget = new Budget({ deadline: -1 });
  budget.spend(199_999);
  expect(() => budget.spend(1)).toThrow('out of time');
});
