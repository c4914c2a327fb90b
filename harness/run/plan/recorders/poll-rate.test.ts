import { expect, test } from 'vitest';
import type { Plan } from '../../../plan/index.ts';
import { needsFrequentPolls } from './statuses.ts';

const PLAIN = { http: 'GET :80/', role: 'role', term: 'term', commit: 'commit' };

test.each<[string, object | undefined, boolean]>([
  ['a plain status', { status: PLAIN }, false],
  ['a printed status', { status: { ...PLAIN, log: '^STATUS', vote: 'vote' } }, false],
  ['one more field', { status: { ...PLAIN, logEnd: 'end' } }, true],
  ['one more field in a pattern', { status: { ...PLAIN, match: '(?<vote>.+)' } }, true],
  [
    'one more field in one kind',
    { status: PLAIN, kinds: { a: { status: { ...PLAIN, stateHash: 'hash' } } } },
    true,
  ],
  ['a rule of the plan', { status: PLAIN, invariants: { grows: { increases: 'size' } } }, true],
  ['the status of a built-in system', undefined, true],
])('the rate of polls for %s', (_, described, expected) => {
  const plan = { checks: ['invariants'], host: 'lockstep', system: { described } } as unknown as Plan;
  expect(needsFrequentPolls(plan)).toBe(expected);
});
