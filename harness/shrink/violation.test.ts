import { expect, test } from 'vitest';
import { findingLike, findingNamed } from './violation.ts';

const run = (checker: string, ...kinds: string[]) => ({
  checks: [
    {
      checker,
      verdict: 'invalid' as const,
      summary: '',
      anomalies: kinds.map((kind) => ({ kind, summary: 'x' })),
    },
  ],
});

test('a check without a verdict shows no finding', () => {
  const checks = [{ checker: 'set', verdict: 'unknown' as const, summary: 'lost element' }];
  expect(findingNamed({ checks }, 'set: lost element')).toBeUndefined();
});

test('a finding is recognized among others of the same check, and not by another kind or check', () => {
  expect(
    findingNamed(run('transactions', 'write skew', 'duplicate element'), 'transactions: duplicate element'),
  ).toBeDefined();
  expect(findingNamed(run('transactions', 'write skew'), 'transactions: duplicate element')).toBeUndefined();
  expect(findingNamed(run('set', 'duplicate element'), 'transactions: duplicate element')).toBeUndefined();
});

test.each([
  ['linearizable', 'stale read', 'two values at once', true],
  ['linearizable', 'stale read', 'phantom value', false],
  ['linearizable', 'duplicate append', 'lost write', false],
  ['watch', 'missed event', 'wrong order', false],
])('in real time, a finding of %s (%s) counts as reproduced by %s: %s', (checker, kind, shown, expected) => {
  expect(findingLike(run(checker, shown), { checker, kind }) !== undefined).toBe(expected);
});
