import { expect, test } from 'vitest';
import { TestBudget } from './test-budget.ts';

test.each([
  [0, 2000, 'slow'],
  [20_000, 23_000, 'quiet'],
  [20_000, 40_000, 'slow'],
])('if the runner starts in %i ms, a test that takes %i ms is %s', (startMs, cpuMs, search) => {
  const budget = new TestBudget({ only: 'a' }, () => startMs, { name: 'a', isQuiet: () => true });
  budget.add(
    { test: 'suite', seed: 1 },
    {
      kind: 'judged',
      verdict: 'valid',
      findings: [],
      undecided: [],
      virtual: 0,
      details: undefined,
      effort: { cpuMs, isCut: false },
    },
  );
  expect(budget.search).toBe(search);
});
