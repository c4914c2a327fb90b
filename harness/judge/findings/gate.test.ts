import { expect, test } from 'vitest';
import type { CheckResult } from '../../../checkers/types.ts';
import { verdictOfSeeds } from './gate.ts';
import { lacksEvidence, undecidedChecks } from './undecided.ts';

test.each([
  [10, 0, 0, undefined, 'valid'],
  [10, 0, 2, undefined, 'valid'],
  [10, 0, 3, undefined, 'unknown'],
  [10, 1, 9, undefined, 'invalid'],
  [10, 0, 1, 0, 'unknown'],
  [10, 0, 9, 1, 'valid'],
  [10, 0, 10, 1, 'unknown'],
  [0, 0, 0, 1, 'unknown'],
])(
  '%i seeds, %i invalid and %i unknown, with the limit %s, are %s',
  (seeds, invalid, unknown, limit, verdict) => {
    expect(verdictOfSeeds({ seeds, invalid, unknown }, limit)).toBe(verdict);
  },
);

const unknown = (checker: string, details: CheckResult['details'] = null): CheckResult => ({
  checker,
  verdict: 'unknown',
  summary: '',
  details,
});

test.each([
  [{}, 'nodes set non-vacuity recovery'],
  [{ isCause: true }, 'nodes non-vacuity set recovery'],
  [{ diagnosis: ['no leader'] }, 'nodes non-vacuity set recovery'],
])('with the details %j of non-vacuity, the reasons come in the order %s', (details, order) => {
  const passed = { ...unknown('stats'), verdict: 'valid' } as const;
  const checks = [
    unknown('non-vacuity', details),
    unknown('recovery'),
    unknown('set'),
    unknown('nodes'),
    passed,
  ];
  expect(
    undecidedChecks(checks)
      .map(({ checker }) => checker)
      .join(' '),
  ).toBe(order);
});

test.each([
  ['assertions', 'line 3 of 0.jsonl is cut off, and may be a failed assertion', true],
  ['nodes', 'part of the output of n1 is missing, so a crashed thread may go unnoticed', true],
  ['nodes', 'not counted, because a peer closed the connection', false],
])('whether %s lacks evidence after the warning %j is %s', (checker, warning, expected) => {
  expect(lacksEvidence({ ...unknown(checker), warnings: [warning] })).toBe(expected);
});
