import { expect, test } from 'vitest';
import { breached } from '../../checkers/breaches.ts';
import type { TrialRun } from '../trial/trial.ts';
import { withoutKnown } from './known.ts';
import { outcomeOf, type JudgedSeed } from './outcome.ts';

test('a known anomaly does not hide another kind that the same check found', () => {
  const check = breached('watch', [
    { kind: 'missed event', what: 'a', ops: [1] },
    { kind: 'phantom event', what: 'b', ops: [2] },
  ]);
  const outcome = outcomeOf({
    verdict: 'invalid',
    checks: [check],
    schedule: [],
  } as unknown as TrialRun) as JudgedSeed;
  const known = ['watch: missed event: a', 'watch: phantom event'];
  expect(withoutKnown(outcome, new Set(known.slice(0, 1)))?.problems).toMatchObject([
    { summary: 'phantom event: b' },
  ]);
  expect(withoutKnown(outcome, new Set(known))).toBeUndefined();
});
