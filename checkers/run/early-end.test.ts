import { expect, test } from 'vitest';
import { CHANCE } from '../conclusion.ts';
import type { CheckResult, Verdict } from '../types.ts';
import { adjustForEarlyEnd } from './early-end.ts';

const results = (logs: Verdict): CheckResult[] => [
  { checker: 'logs', verdict: logs, compared: 1, unknownClass: 'chance', summary: '', details: null },
  { checker: 'non-vacuity', ...CHANCE, summary: 'let it begin earlier', details: null },
  { checker: 'goals', verdict: 'invalid', summary: '', details: null },
];

test('after a violation ends a run early, the check for enough operations and faults (non-vacuity) is reported as not checked', () => {
  expect(adjustForEarlyEnd(results('invalid')).map(({ checker, summary }) => [checker, summary])).toEqual([
    ['logs', ''],
    ['non-vacuity', 'not checked: the run ended early'],
  ]);
  expect(adjustForEarlyEnd(results('valid'))).toEqual(results('valid'));
});
