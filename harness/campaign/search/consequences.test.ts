import { expect, test } from 'vitest';
import type { Op } from '../../../history/op.ts';
import type { CheckedHistory } from '../../diagnose/recording/proof.ts';
import type { Finding } from '../../judge/findings/finding.ts';
import { findDivergence } from './consequences.ts';

const findingsOf = (...signatures: readonly string[]): Finding[] =>
  signatures
    .map((text) => text.split(': '))
    .map(([checker = '', kind = '']) => ({ checker, kind, summary: '' }));

/** A read fails the check at time 20, and the run ends at time 90. */
function runWithTwoLeadersAt(time: number): CheckedHistory {
  const history = [
    { index: 0, time: 10, process: 0, type: 'invoke', f: 'get', value: null },
    { index: 1, time: 20, process: 0, type: 'ok', f: 'get', value: 7 },
    { index: 2, time: 90, process: 'runner', type: 'info', f: 'end', value: null },
  ] as Op[];
  const keys = [{ verdict: 'invalid', counterexample: { blocked: 0, operations: [] } }];
  const invariants = [{ name: 'one-leader-a-term', broken: { time } }];
  const checks = [
    { checker: 'linearizable', verdict: 'invalid', summary: '', details: { keys } },
    { checker: 'invariants', verdict: 'invalid', summary: '', details: { invariants } },
  ];
  return { history, checks } as unknown as CheckedHistory;
}

test.each([
  [20, ['linearizable: stale read', 'invariants: states-match', 'recovery: stuck']],
  [21, ['invariants: states-match', 'recovery: stuck']],
])('the consequences of a divergence at time %i are %j', (time, consequences) => {
  const findings = findingsOf(
    'linearizable: stale read',
    'invariants: next-above-match',
    'invariants: one-leader-a-term',
    'invariants: states-match',
    'invariants: one-vote-a-term',
    'recovery: stuck',
    'nodes: panic',
  );
  expect(findDivergence(runWithTwoLeadersAt(time), findings)).toEqual({
    cause: 'invariants: one-leader-a-term',
    consequences,
  });
});

test('a rule that leaves the replicas in agreement has no consequences', () => {
  const findings = findingsOf('invariants: next-above-match', 'recovery: stuck');
  expect(findDivergence(runWithTwoLeadersAt(0), findings)).toBeUndefined();
});
