import { expect, test } from 'vitest';
import {
  campaignResult,
  inconclusiveReason,
  type CampaignResult,
  type VerdictFields,
} from './campaign-result.ts';
import { caveatsOfWhole, describeCountedCaveat } from './caveats.ts';
import { USER_CODE_CHECKER, type Failure, type FailureGroup, type Failures } from './failures.ts';
import { createFailureKindListener } from './new-kinds.ts';
import { relocateReport } from './relocate-report.ts';
import { unitOf, type CampaignReport, type RecordedFailure, type TestsReport } from './report.ts';
import { mergedStates, stateNotes, type SearchedStates } from './searched-states.ts';
import { EMPTY_TALLY, type Tally } from './tally.ts';

const group = (checker: string, kind = 'kind', failures: readonly Failure[] = []): FailureGroup => ({
  checker,
  kind,
  summary: '',
  count: 1,
  failures,
});
const reportOf = (tally: Partial<Tally>, fields: Partial<VerdictFields> = {}): VerdictFields => ({
  tally: { ...EMPTY_TALLY, seeds: 10, valid: 10, ...tally },
  expect: 'valid',
  caveats: [],
  failures: [],
  recorded: [],
  ...fields,
});
const testsWith = (fields: Partial<TestsReport>): { tests: TestsReport } => ({
  tests: { command: 'exec', folder: '', notes: [], holdNotes: [], ...fields },
});
const STATES: SearchedStates = {
  seeds: 1,
  operations: 1,
  tried: { crash: 2, 'power-loss': 0, disk: 0, recovery: 0 },
  leftOut: 0,
};
const LOST = { failures: [group('set', 'lost element')] };
const SOUGHT = { expect: 'invalid' } as const;

test.each<
  [
    name: string,
    tally: Partial<Tally>,
    fields: Partial<VerdictFields>,
    status: CampaignResult['status'],
    reason?: string,
  ]
>([
  ['only valid seeds', {}, {}, 'met'],
  ['a finding beside an error', { invalid: 1, crashed: 1 }, LOST, 'violated'],
  ['a finding that no seed counts', {}, LOST, 'violated'],
  ['an error of the harness', { crashed: 1 }, { failures: [group('harness')] }, 'failed'],
  [
    "an error in the user's code",
    { crashed: 1 },
    { failures: [group(USER_CODE_CHECKER)] },
    'failed in user code',
  ],
  [
    'errors of both kinds',
    { crashed: 2 },
    { failures: [group(USER_CODE_CHECKER), group('harness')] },
    'failed',
  ],
  ['a seed that hung', { hung: 1 }, {}, 'unknown', 'exceeded the time limit'],
  ['a fifth of unknown seeds', { unknown: 2 }, {}, 'met'],
  ['the same, but a skipped seed', { unknown: 2, skipped: 1 }, {}, 'unknown', '2 of 9 seeds'],
  ['shards of different programs', {}, { mixedShards: 'they differ' }, 'unknown', 'they differ'],
  ['a failed final run', {}, testsWith({ finalRunProblem: 'it failed' }), 'unknown', 'it failed'],
  [
    'states that could not be judged',
    {},
    testsWith({ states: { ...STATES, problem: 'no rule' } }),
    'unknown',
    'no rule',
  ],
  ['an overdue run', {}, testsWith({ overdue: 'still running' }), 'unknown', 'still running'],
  [
    'an overdue run that is tolerated',
    {},
    { ...testsWith({ overdue: 'still running' }), maxUnknown: 1 },
    'met',
  ],
  [
    'nothing but an overdue run',
    { seeds: 0 },
    { ...testsWith({ overdue: 'still running' }), maxUnknown: 1 },
    'unknown',
    'still running',
  ],
  ['only skipped tests', { skipped: 10 }, testsWith({}), 'unknown', 'no test ran'],
  ['no seed', { seeds: 0 }, {}, 'unknown', 'no seed ran'],
  ['a test without a result', {}, testsWith({ gap: 'TestB never ran' }), 'unknown', 'TestB never ran'],
  [
    'a test without a result that is tolerated',
    {},
    { ...testsWith({ gap: 'TestB never ran' }), maxUnknown: 1 },
    'met',
  ],
  ['the expected finding', { invalid: 1 }, { ...SOUGHT, ...LOST }, 'met'],
  [
    'an expected finding that did not recur',
    { invalid: 1 },
    { ...SOUGHT, ...LOST, recorded: [{ confirmed: false } as RecordedFailure] },
    'failed',
  ],
  [
    'another finding than the expected one',
    { invalid: 1 },
    { ...SOUGHT, ...LOST, expectedFindings: ['set: other'] },
    'violated',
    'not the expected one',
  ],
  ['no finding, although one is expected', {}, SOUGHT, 'violated', 'no seed showed'],
  ['only unknown seeds, although a finding is expected', { valid: 0, unknown: 10 }, SOUGHT, 'unknown'],
  ['only errors, although a finding is expected', { valid: 0, crashed: 10 }, SOUGHT, 'failed'],
])('the result of a campaign with %s', (_, tally, fields, status, reason) => {
  expect(campaignResult(reportOf(tally, fields))).toEqual({
    status,
    reason: reason && (expect.stringContaining(reason) as string),
  });
});

test('an interruption before the first run does not blame the tests', () => {
  expect(inconclusiveReason({ ...reportOf({ seeds: 0 }, testsWith({})), interrupted: true })).toMatch(
    /^no seed ran/,
  );
});

test.each<[tally: Partial<Tally>, warning?: string]>([
  [{}],
  [{ faultless: 9 }],
  [{ crashed: 10 }],
  [{ faultless: 9, hung: 1 }, 'no fault was injected'],
])('ten seeds with %j give the warning: %s', (tally, warning) => {
  const starts = caveatsOfWhole({ unknowns: [], ...(reportOf(tally) as object) } as never)
    .map(describeCountedCaveat)
    .map((text) => text.slice(0, warning?.length));
  expect(starts).toEqual(warning === undefined ? [] : [warning]);
});

test.each<[fields: Partial<TestsReport>, unit: string]>([
  [{}, 'seed'],
  [{ command: 'go-test' }, 'run'],
  [{ searched: [] }, 'run'],
  [{ states: STATES }, 'state'],
])('tests with %j are counted by the %s', (fields, unit) => {
  expect(unitOf(testsWith(fields))).toBe(unit);
});

test('the states of shards are added, and the problem of any shard remains', () => {
  expect(mergedStates([])).toBeUndefined();
  expect(mergedStates([STATES, { ...STATES, problem: 'no rule' }])).toMatchObject({
    seeds: 1,
    tried: { crash: 4 },
    problem: 'no rule',
  });
});

test.each<[states: Partial<SearchedStates>, notes: string[]]>([
  [{}, ['States: 1 without a fault and 2 after a crash. None was left out.']],
  [{ leftOut: 1e6 }, [expect.stringContaining('Up to 1,000,000 were left out') as string]],
  [{ seeds: 0, tried: { ...STATES.tried, crash: 0 } }, []],
])('the notes on the states %j', (states, notes) => {
  expect(stateNotes({ ...STATES, ...states })).toEqual(notes);
});

test('a finding is announced for its first seed, and again for the first without a restart', () => {
  const announced: number[] = [];
  const listen = createFailureKindListener((_, { seed }) => announced.push(seed));
  const all: readonly Failure[] = [{ seed: 1 }, { seed: 2 }, { seed: 3, withoutRestart: 'lost' }];
  for (const count of [1, 2, 3])
    listen({ count, groups: [group('set', 'lost', all.slice(0, count))] } as unknown as Failures);
  expect(announced).toEqual([1, 3]);
});

test('a report that is moved changes the paths that it has, and gets no others', () => {
  const failures = [{ seed: 1, plan: 'p', output: 'o', folder: 'f' }, { seed: 2 }];
  const report = {
    unknowns: [],
    recorded: [],
    failures: [group('set', 'lost', failures)],
    code: { folder: 'c' },
  };
  const moved = relocateReport(report as unknown as CampaignReport, (path) => `new/${path}`);
  expect(moved.failures[0]!.failures).toEqual([
    { seed: 1, plan: 'new/p', output: 'new/o', folder: 'new/f' },
    { seed: 2 },
  ]);
  expect(moved.code?.folder).toBe('new/c');
});

test.each([
  ['no finding', [], true],
  ['a known finding of another check', [group('set')], true],
  ['a known outage', [group('availability', 'outage')], false],
])(
  'without a lasting fault, require.outage counts as tested only after an outage: %s',
  (_, known, isUntested) => {
    const fields = { unknowns: [], known, drawsLastingFaults: true, exposure: { lastingRounds: 0 } };
    const caveats = caveatsOfWhole({ ...reportOf({}), ...fields });
    expect(caveats.some(({ check }) => check === 'availability')).toBe(isUntested);
  },
);
