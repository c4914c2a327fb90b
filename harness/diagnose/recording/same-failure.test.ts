import { expect, test } from 'vitest';
import { matchingFinding, findingBySignature, planOutcome } from './same-failure.ts';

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

const VALID = { verdict: 'valid' };
const INVALID = { verdict: 'invalid' };

test.each([
  ['invariants', {}, 'passed'],
  ['assertions', {}, 'passed'],
  ['log-pattern', { problems: [] }, 'passed'],
  ['log-pattern', { problems: [{ error: 'EIO' }] }, 'undecided'],
  ['nodes', { ended: [] }, 'passed'],
  ['nodes', { ended: [{ because: null, reason: 'it exited with code 1' }] }, 'undecided'],
  ['linearizable', { keys: [INVALID, VALID], rechecked: [VALID] }, 'passed'],
  ['linearizable', { keys: [INVALID, INVALID], rechecked: [VALID] }, 'undecided'],
  ['linearizable', { keys: [INVALID] }, 'undecided'],
  ['recovery', {}, 'undecided'],
])(
  'a run in which %s reports only the recording’s other finding, with the details %j, is %s',
  (checker, details, outcome) => {
    const sought = { checker, kind: 'deep', summary: '' };
    const companion = { ...sought, kind: 'phantom value' };
    const run = {
      checks: [{ ...runWithAnomalies(checker, companion.kind).checks[0]!, details }],
      history: [
        { index: 0, time: 0, process: 0, type: 'ok', f: 'get' },
        { index: 1, time: 1, process: 'runner', type: 'info', f: 'final-reads' },
      ] as const,
    };
    expect(planOutcome(run, sought, [companion, sought])).toBe(outcome);
    expect(planOutcome(run, sought, [sought])).toBe('undecided');
  },
);
