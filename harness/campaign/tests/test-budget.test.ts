import { expect, test } from 'vitest';
import type { JudgedTest } from '../../run/command/test-subject.ts';
import { TestBudget, shareOfRound } from './test-budget.ts';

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

const RUNS = {
  passed: { verdict: 'valid' },
  failed: { verdict: 'invalid' },
  unknown: { verdict: 'unknown' },
  skipped: { verdict: 'unknown', isSkipped: true },
  cut: { verdict: 'unknown', isSkipped: true, isCut: true },
  'given up': { verdict: 'unknown', isCut: true },
  excused: { verdict: 'unknown', isSkipped: true, unconfirmed: ['test: a'] },
};

function budgetAfter(runs: readonly (keyof typeof RUNS)[], cpuMs = 100): TestBudget {
  const budget = new TestBudget({ only: 'a' }, () => 0, { name: 'a', isQuiet: () => true });
  for (const [seed, run] of runs.entries())
    budget.add({ test: 'suite', seed, limit: { cpuMs, isFinal: false } }, {
      ...RUNS[run],
      effort: { cpuMs, isCut: false, ...RUNS[run] },
    } as unknown as JudgedTest);
  return budget;
}

test.each<
  [runs: (keyof typeof RUNS)[], search: string, isActive: boolean, costPerRun: number, getsSeeds: boolean]
>([
  [[], 'not run', false, 0, true],
  [['passed'], 'quiet', false, 100, true],
  [['failed'], 'full', true, 100, true],
  [['unknown'], 'full', true, 100, true],
  [['skipped'], 'skipped', false, 0, true],
  [['passed', 'skipped'], 'quiet', false, 100, true],
  [['cut', 'passed'], 'full', true, 100, true],
  [['passed', 'cut'], 'full', true, 200, true],
  [['given up'], 'unfinished', true, 100, false],
  [['excused'], 'needs others', false, 0, false],
])('after the runs %j, a test is "%s"', (runs, ...expected) => {
  const budget = budgetAfter(runs);
  expect([budget.search, budget.isActive, budget.costPerRun, budget.interval(400) < Infinity]).toEqual(
    expected,
  );
});

test.each([
  [1400, 'full'],
  [1401, 'slow'],
])('the first second is free, so a first run of %i ms is "%s"', (cpuMs, search) => {
  expect(budgetAfter(['failed'], cpuMs).search).toBe(search);
});

test.each([
  ['test: a', 1],
  ['test: b', Infinity],
])('once "%s" counts, a test that failed alone with "test: a" has the interval %d', (signature, interval) => {
  const budget = budgetAfter(['excused']);
  budget.confirm(new Set([signature]));
  expect(budget.interval(400)).toBe(interval);
});

test('a test may cost twice the median of those that are searched, or half of all quick ones', () => {
  expect(
    shareOfRound(
      [budgetAfter(['failed'], 50), budgetAfter(['passed'], 1), budgetAfter(['given up'], 1)],
      true,
    ),
  ).toBe(100);
  expect(shareOfRound(new Array<TestBudget>(10).fill(budgetAfter(['failed'], 400)), true)).toBe(2000);
});
