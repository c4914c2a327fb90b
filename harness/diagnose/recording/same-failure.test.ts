import { expect, test } from 'vitest';
import { matchingFinding, findingBySignature } from './same-failure.ts';

const runWithAnomalies = (checker: string, ...kinds: string[]) => ({
  checks: [
    {
      checker,
      verdict: 'invalid' as const,
      summary: '',
      anomalies: kinds.map((kind) => ({ kind, summary: 'x' })),
    },
  ],
});

test('a check without a verdict does not count as reproducing a finding', () => {
  const checks = [{ checker: 'set', verdict: 'unknown' as const, summary: 'lost element' }];
  expect(findingBySignature({ checks }, 'set: lost element')).toBeUndefined();
});

test('shrinking counts a finding as reproduced if it recurs among others, but not if only another kind or check fails', () => {
  expect(
    findingBySignature(
      runWithAnomalies('transactions', 'write skew', 'duplicate element'),
      'transactions: duplicate element',
    ),
  ).toBeDefined();
  expect(
    findingBySignature(runWithAnomalies('transactions', 'write skew'), 'transactions: duplicate element'),
  ).toBeUndefined();
  expect(
    findingBySignature(runWithAnomalies('set', 'duplicate element'), 'transactions: duplicate element'),
  ).toBeUndefined();
});

test.each([
  ['linearizable', 'stale read', 'two values at once', true],
  ['linearizable', 'stale read', 'phantom value', false],
  ['linearizable', 'duplicate append', 'lost write', false],
  ['watch', 'missed event', 'wrong order', false],
])(
  'in real time, a finding counts as reproduced by another kind of anomaly only if the kinds are related (%s: "%s", "%s": %s)',
  (checker, kind, foundKind, expected) => {
    expect(matchingFinding(runWithAnomalies(checker, foundKind), { checker, kind }) !== undefined).toBe(
      expected,
    );
  },
);
