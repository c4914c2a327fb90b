import { expect, test } from 'vitest';
import type { TrialRun } from '../run/plan/trial/trial.ts';
import { outcomeOf, type JudgedSeed } from './outcome.ts';
import { CheckerSet } from '../../checkers/compose.ts';

test.each([
  ['the diagnosis if there is one', ['no leader'], '0 ok ops; no leader'],
  ["the workload's check if there is no diagnosis", undefined, 'no operation to check'],
])("an unknown seed's first reason is %s", (_, diagnosis, expected) => {
  const checks = [
    { checker: 'linearizable', verdict: 'unknown', summary: 'no operation to check', details: null },
    { checker: 'non-vacuity', verdict: 'unknown', summary: '0 ok ops', details: { faults: {}, diagnosis } },
  ];
  const run = { verdict: 'unknown', checks, schedule: [], history: [] } as unknown as TrialRun;
  expect((outcomeOf(run) as JudgedSeed).undecided[0]?.summary).toBe(expected);
});

test('a seed whose checker has crashed is an error, and not one of the tolerated unknown seeds', async () => {
  const checks = await new CheckerSet({
    set: { push() {}, finish: () => Promise.reject(new Error('broken')) },
  }).finish();
  expect(
    outcomeOf({ verdict: 'unknown', checks, schedule: [], history: [] } as unknown as TrialRun).kind,
  ).toBe('crashed');
});
