import { expect, test } from 'vitest';
import type { Finding } from '../judge/findings/finding.ts';
import type { Judged } from '../run/subject.ts';
import { coverageWarnings } from './report/campaign-result.ts';
import { addToTally, EMPTY_TALLY } from './report/tally.ts';
import { triage } from './triage.ts';

const finding = (checker: string, kind: string): Finding => ({ checker, kind, summary: kind });
const LOST = finding('set', 'lost element');
const STALE = finding('set', 'stale element');
const CRASH = finding('nodes', 'crash: killed by SIGSEGV');
const NO_READ = finding('set', 'the set was never read');
const KNOWN = new Set(['set: lost element', 'nodes: crash: killed by SIGSEGV', 'stall: timeout']);

function seed(findings: readonly Finding[], undecided: readonly Finding[] = []): Judged {
  const verdict = findings.length > 0 ? 'invalid' : undecided.length > 0 ? 'unknown' : 'valid';
  return { kind: 'judged', verdict, findings, undecided, virtual: 0 };
}

test.each<[string, Judged, string]>([
  ['nothing to report', seed([]), 'valid'],
  ['an undecided check', seed([], [NO_READ]), 'unknown'],
  ['a verdict of invalid without a finding', { ...seed([]), verdict: 'invalid' }, 'unknown'],
  ['a new finding', seed([STALE]), 'invalid'],
  ['a known finding', seed([LOST]), 'known'],
  ['a known and a new finding', seed([LOST, STALE]), 'invalid'],
  ['a known finding and an undecided check', seed([LOST], [NO_READ]), 'unknown'],
  ['a known crash that left a check without operations', seed([CRASH], [NO_READ]), 'known'],
  ['no test', { ...seed([], [NO_READ]), isSkipped: true }, 'skipped'],
  ['no test and a new finding', { ...seed([STALE]), isSkipped: true }, 'invalid'],
])('a seed with %s', (_, outcome, status) => {
  expect(triage(outcome, KNOWN, undefined).status).toBe(status);
});

test.each([
  ['assertions', 'line 3 of nodes/n1/assertions/0.jsonl cannot be read, and may be a failed assertion'],
  ['linearizable', 'no verdict on key "x": timeout; 3 of 9 completions explained'],
  ['transactions', 'the search reached its limit; allow more time with faultline check --timeout'],
  ['set', 'the checker crashed: undefined is not a function'],
  ['set', 'malformed history: op 3 (line 4 of the history): its time is before 7'],
  ['bank', 'op 3 (line 4 of the history), read: expected a map of accounts to balances'],
  ['workload', "the workload's check() threw TypeError: x"],
  ['invariants', 'the invariant sorted has a bug: TypeError: x'],
  ['log-pattern', 'output.log of n1 could not be read: it is a symbolic link'],
])('a known crash does not excuse the check %s if it says: %s', (checker, summary) => {
  expect(triage(seed([CRASH], [finding(checker, summary)]), KNOWN, undefined).status).toBe('unknown');
});

test('findings are divided, and only one that is known through an alias names a wide entry', () => {
  const stall = { ...finding('stall', 'timeout (in flush)'), aliases: ['stall: timeout'] };
  expect(triage(seed([LOST, STALE, stall]), KNOWN, undefined)).toEqual({
    status: 'invalid',
    failures: [STALE],
    knownFindings: [LOST, { ...stall, wideEntries: ['stall: timeout'] }],
  });
});

test.each([
  [undefined, STALE, 'known'],
  [undefined, CRASH, 'invalid'],
  [undefined, finding('recovery', 'stuck'), 'invalid'],
  [['set: lost element'], STALE, 'invalid'],
  [['nodes: crash: killed by SIGSEGV'], CRASH, 'known'],
])('under a variant that expects %j, the finding %j is %s', (expectedFindings, found, status) => {
  expect(triage(seed([found]), new Set(), { expect: 'invalid', expectedFindings }).status).toBe(status);
});

test.each([{ kind: 'hung', limit: 1000 } as const, { kind: 'crashed', error: 'lost' } as const])(
  'a seed that has $kind is a failure of its own kind',
  (outcome) => {
    expect(triage(outcome, KNOWN, undefined)).toMatchObject({ status: outcome.kind, failures: [{}] });
  },
);

test('a campaign names the seeds that passed with missing evidence', () => {
  const outcome = { ...seed([]), isPartlyRead: true } as const;
  const tally = (['valid', 'known', 'invalid'] as const).reduce(
    (sum, status) => addToTally(sum, outcome, status),
    addToTally(EMPTY_TALLY, seed([]), 'valid'),
  );
  expect(coverageWarnings({ tally })).toEqual([expect.stringMatching(/^2 seeds passed although/)]);
});
