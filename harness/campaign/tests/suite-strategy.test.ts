/** @module-tag deep */
import { setImmediate } from 'node:timers/promises';
import { expect, test } from 'vitest';
import type { TestCase } from '../../run/command/engine.ts';
import type { JudgedTest } from '../../run/command/test-subject.ts';
import type { ListedTest } from '../../run/runners/suite/test-selector.ts';
import { runCampaign } from '../campaign.ts';
import { mergedSearches, whySuiteInconclusive } from '../report/searched-tests.ts';
import { WHOLE_CAMPAIGN } from '../shards/shard.ts';
import { SuiteStrategy, type SuiteProgress } from './suite-strategy.ts';

/** A test behaves as its name says. */
const COSTS: Readonly<Record<string, number>> = {
  medium: 400,
  slow: 10_000,
  slow2: 10_000,
  long: 300_000,
  stress: Infinity,
};
const listed = (name: string): ListedTest => ({
  name,
  isQuiet: () => name.split('+').every((part) => part.startsWith('quiet')),
  ...(name.includes('+') && { parts: name.split('+').map(listed) }),
});

function outcomeOf(
  names: readonly string[],
  { selection: { only, skip } = {}, limit, seed }: TestCase,
): JudgedTest {
  const running = only === undefined ? names.filter((name) => !skip?.includes(name)) : [only];
  const cpuMs = Math.min(
    limit?.cpuMs ?? Infinity,
    only === 'endless' && seed === 3
      ? Infinity
      : running.reduce((sum, name) => sum + (COSTS[name] ?? 100), 0),
  );
  const isCut = cpuMs === limit?.cpuMs;
  const unconfirmed = only === 'dependent' ? ['test: dependent'] : undefined;
  const isSkipped = unconfirmed !== undefined || (isCut && !limit.isFinal);
  const activity = { threads: 0, processes: 1, waits: 0, cpus: 1 };
  return {
    ...{ kind: 'judged', findings: [], undecided: [], virtual: 0, details: undefined },
    verdict: isCut || isSkipped || running.includes('unsupported') ? 'unknown' : 'valid',
    ...(isSkipped && { isSkipped }),
    effort: { cpuMs, activity, isCut, unconfirmed },
  };
}

async function search(
  names: readonly string[],
  {
    seeds = 100,
    duration = Infinity,
    jobs = 1,
    shard = WHOLE_CAMPAIGN,
    reruns = [] as TestCase[],
    startsSlowly = undefined as true | undefined,
  } = {},
) {
  const suite = { tests: names.map(listed), listingMs: 0, canSkip: true, startsSlowly };
  const notes: string[] = [];
  const strategy = new SuiteStrategy('suite', suite, { firstSeed: 1, seeds, shard }, reruns, (line) =>
    notes.push(line),
  );
  const cases: TestCase[] = [];
  const progress: SuiteProgress[] = [];
  let spentMs = 0;
  const run = async (testCase: TestCase): Promise<JudgedTest> => {
    if (testCase.seed % 3 === 1) await setImmediate();
    return outcomeOf(names, testCase);
  };
  await runCampaign<TestCase, JudgedTest>({
    ...{ subject: { run }, strategy, jobs, duration, signal: new AbortController().signal },
    knownSignatures: new Set(),
    now: () => spentMs,
    closingCases: () => strategy.closingCases(),
    describe: ({ testCase }) => testCase,
    onCase({ testCase, outcome }) {
      cases.push(testCase);
      spentMs += (outcome as JudgedTest).effort!.cpuMs;
      strategy.add(testCase, outcome as JudgedTest);
      if (progress.length < 3) progress.push(strategy.progress);
    },
  });
  const rows = strategy.searched;
  const counts = Object.fromEntries(
    rows.map(({ only, skip, seeds }) => [only ?? (skip ? 'rest' : 'whole'), seeds]),
  );
  return { cases, notes, progress, rows, counts, problem: whySuiteInconclusive(rows) };
}

test('a test with threads gets every seed, a quiet one two, and the whole suite every fourth', async () => {
  const { counts, problem } = await search(['busy', 'quiet']);
  expect([counts, problem]).toEqual([{ busy: 100, quiet: 2, whole: 25 }, undefined]);
});

test('a file is divided into its tests only if it is not quiet', async () => {
  expect((await search(['busy+quiet1', 'quiet2+quiet3'])).counts).toEqual({
    busy: 100,
    quiet1: 2,
    'quiet2+quiet3': 2,
    whole: 25,
  });
});

const busyTests = (count: number, prefix = 'busy'): string[] =>
  Array.from({ length: count }, (_, nth) => `${prefix}${nth}`);
const FILES = ['a', 'b', 'c', 'd'].map((file) => busyTests(25, file).join('+'));

test.each([
  ['compiled', busyTests(100), undefined],
  ['interpreted', FILES, true],
] as const)(
  'three seeds of a hundred %s tests are three runs of the whole command',
  async (_, names, startsSlowly) => {
    const { cases, progress, problem } = await search(names, { seeds: 3, startsSlowly });
    expect(cases.map(({ seed, selection }) => selection ?? seed)).toEqual([1, 2, 3]);
    expect([progress.slice(1), problem]).toEqual([
      [
        { seeds: 2, share: 2 / 3 },
        { seeds: 3, share: 1 },
      ],
      undefined,
    ]);
  },
);

test.each([
  [20, 4],
  [100, 100],
])('%i seeds divide the four files of an interpreter into %i parts', async (seeds, parts) => {
  const { cases, rows } = await search(FILES, { seeds, startsSlowly: true });
  expect(rows.filter((row) => row.only !== undefined && row.seeds >= 4)).toHaveLength(parts);
  expect(cases.length).toBeLessThan(10 * seeds);
});

test('a stress test among many gets a bounded share of three seeds, and the others get all', async () => {
  const { cases, counts, rows, problem } = await search(['stress', ...busyTests(100)], { seeds: 3 });
  expect([counts['busy7'], problem]).toEqual([3, expect.stringMatching(/did not end/)]);
  expect(rows.find(({ only }) => only === 'stress')!.cpuMs).toBeLessThan(20_000);
  expect(cases.filter(({ limit }) => limit!.isFinal)).toEqual([cases.at(-1)]);
});

test.each([
  ['is divided', ['long', 'busy'], undefined],
  ['has too many files to be divided', ['long', ...busyTests(40)], true],
] as const)(
  'one seed is enough for the verdict of a suite of five minutes that %s',
  async (_, names, startsSlowly) => {
    const { counts, problem } = await search(names, { seeds: 1, startsSlowly });
    expect([counts['whole'], problem]).toEqual([1, undefined]);
  },
);

test('a slow suite with too many tests to divide gets each seed', async () => {
  const { counts, problem } = await search(busyTests(2000), { seeds: 3, startsSlowly: true });
  expect([counts['whole'], counts['busy0'], problem]).toEqual([3, 0, undefined]);
});

test('a suite with a test of five minutes has a verdict from one whole run, after the seeds of the others', async () => {
  const { cases, counts, problem } = await search(['long', 'busy', 'quiet'], { seeds: 10 });
  expect([counts, problem]).toEqual([{ long: 0, busy: 10, quiet: 2, rest: 3, whole: 1 }, undefined]);
  expect(cases.findIndex(({ limit }) => limit!.isFinal)).toBe(cases.length - 1);
});

test('slow tests leave the others a good part of a short search, which still has a verdict', async () => {
  const names = ['long', 'slow', 'busy', 'busy2', 'busy3', 'busy4'];
  const { counts, problem } = await search(names, { seeds: Infinity, duration: 80_000 });
  expect([counts['slow'], counts['whole'], problem]).toEqual([2, 1, undefined]);
  expect(counts['busy']).toBeGreaterThan(60);
});

test('a slow test in a search of two seeds runs to its end before the whole suite with a stress test does', async () => {
  const { counts } = await search(['stress', 'slow', 'busy', 'busy2', 'busy3'], { seeds: 2 });
  expect(counts).toMatchObject({ stress: 0, slow: 1, busy: 2 });
});

test('tests that are all slow get nearly every seed', async () => {
  expect((await search(['slow', 'slow2'])).counts['slow']).toBeGreaterThan(90);
});

test.each([
  ['endless', /^seed 3 of endless did not end/],
  ['stress', /^seed 1 of the suite did not end/],
  ['unsupported', /^unsupported was unknown in 4 of 4 seeds/],
])('a suite with the test "%s" has no verdict, although the others are searched', async (name, reason) => {
  const { counts, problem } = await search([name, 'busy']);
  expect([counts['busy'], problem]).toEqual([100, expect.stringMatching(reason)]);
});

test('the whole suite gets every seed if a test cannot run alone', async () => {
  expect((await search(['busy', 'dependent'])).counts).toEqual({ busy: 100, dependent: 0, whole: 100 });
});

test('a search without a number of seeds ends if nothing is left to run', async () => {
  expect((await search(['long', 'quiet'], { seeds: Infinity })).counts['whole']).toBe(1);
});

test('the cases are the same with any number of jobs', async () => {
  const names = ['slow', 'busy+quiet', 'dependent'];
  expect((await search(names, { jobs: 7 })).cases).toEqual((await search(names)).cases);
});

test('the case of an earlier finding runs first and only once', async () => {
  const rerun = { test: 'suite', seed: 5, selection: { only: 'busy' } };
  const { cases, counts } = await search(['busy', 'quiet'], { reruns: [rerun] });
  expect([cases[0], counts['busy']]).toMatchObject([rerun, 100]);
});

test('the shards of a search give a test each seed once', async () => {
  const shards = await Promise.all(
    [1, 2].map((index) => search(['busy', 'quiet'], { shard: { index, of: 2 } })),
  );
  const seeds = shards.flatMap(({ cases }) =>
    cases.flatMap(({ seed, selection }) => (selection?.only === 'busy' ? seed : [])),
  );
  expect([new Set(seeds).size, mergedSearches(shards.flatMap(({ rows }) => rows))[0]!.seeds]).toEqual([
    100, 100,
  ]);
});

test('each slow test is named once, and the last run of the whole suite is announced with its limit', async () => {
  const { notes } = await search(['long', 'busy'], { seeds: 10 });
  expect(notes).toEqual([
    'long is slow, so it gets fewer seeds',
    expect.stringContaining('for at most 10 minutes'),
  ]);
});

test.each([
  [8, 2],
  [9, 0],
])('in two seeds of %i compiled tests, each runs alone %i times', async (tests, runs) => {
  expect((await search(busyTests(tests), { seeds: 2 })).counts['busy0']).toBe(runs);
});

test('a file is divided if its tests are exactly as many as can be afforded', async () => {
  expect((await search([busyTests(8).join('+')], { seeds: 2 })).counts['busy0']).toBe(2);
});

test('a test is watched for activity and for its need of others only until a run has shown both', async () => {
  const { cases } = await search(['busy', 'quiet'], { seeds: 2 });
  expect(
    cases.map(({ selection, confirmed, measuresActivity }) => [selection?.only, confirmed, measuresActivity]),
  ).toEqual([
    [undefined, undefined, undefined],
    ['busy', [], true],
    ['quiet', [], true],
    ['busy', undefined, undefined],
    ['quiet', undefined, true],
  ]);
});

test.each([
  [['quiet1', 'quiet2'], 8],
  [['busy', 'dependent'], 8],
  [['busy', 'quiet'], 2],
])('in eight seeds, the tests %j run together %i times', async (names, runs) => {
  expect((await search(names, { seeds: 8 })).counts['whole']).toBe(runs);
});

test('a search without new seeds runs only its earlier findings', async () => {
  expect((await search(['busy'], { seeds: 0, reruns: [{ test: 'suite', seed: 5 }] })).cases).toMatchObject([
    { seed: 5 },
  ]);
});

test('the whole suite is not tried again before the end while one of its tests has never finished', async () => {
  const { cases } = await search(['stress', 'busy'], { seeds: 40 });
  expect(cases.flatMap(({ selection, limit }) => (selection ? [] : limit!.isFinal))).toEqual([false, true]);
});

/** Returns a strategy after its first run, which is one of the whole command. */
function afterWholeRun(names: readonly string[], change: Partial<JudgedTest> = {}): SuiteStrategy {
  const strategy = new SuiteStrategy(
    'suite',
    { tests: names.map(listed), listingMs: 0, canSkip: true },
    { firstSeed: 1, seeds: 8, shard: WHOLE_CAMPAIGN },
    [],
    () => undefined,
  );
  const whole = strategy.caseAt()!;
  strategy.add(whole, { ...outcomeOf(names, whole), ...change });
  return strategy;
}

test('a failure of the whole suite counts at once in a test alone', () => {
  const strategy = afterWholeRun(['a', 'b'], {
    verdict: 'invalid',
    findings: [{ checker: 'test', kind: 'a', summary: '' }],
  });
  expect(strategy.awaitsOutcomes()).toBe(true);
  expect(strategy.caseAt()?.confirmed).toEqual(['test: a']);
  expect(strategy.awaitsOutcomes()).toBe(false);
});

test('ten minutes are kept for a whole run that was cut short', () => {
  expect(['busy', 'long'].map((name) => afterWholeRun([name]).closingMs)).toEqual([0, 600_000]);
});

test('a run that the strategy has not chosen changes no row', () => {
  const strategy = afterWholeRun(['busy']);
  const foreign = { test: 'suite', seed: 9 };
  strategy.add(foreign, outcomeOf(['busy'], foreign));
  expect(strategy.searched.map(({ seeds }) => seeds)).toEqual([0, 1]);
});

test('a suite needs a run without skipped tests, unless every unknown run is tolerated', () => {
  const whole = { search: 'not run', seeds: 0, failed: 0, unknown: 0, cpuMs: 0 } as const;
  const rows = [{ ...whole, skip: ['slow'], seeds: 3 }, whole];
  expect([0.99, 1].map((share) => whySuiteInconclusive(rows, share))).toEqual([
    expect.stringContaining('before the whole suite'),
    undefined,
  ]);
});

test.each([
  [7, 0],
  [8, 8],
])('in %i seeds of nine compiled tests, each runs alone %i times', async (seeds, runs) => {
  expect((await search(busyTests(9), { seeds })).counts['busy0']).toBe(runs);
});

test('progress has no share until each test has run alone', async () => {
  expect((await search(['busy', 'busy2'], { seeds: 2 })).progress.map(({ share }) => share)).toEqual([
    undefined,
    undefined,
    undefined,
  ]);
});

test('the start of an interpreter does not make its tests slow', async () => {
  const { rows } = await search(['slow', 'slow2'], { seeds: 16, startsSlowly: true });
  expect(rows.map(({ search: how, seeds }) => [how, seeds > 4])).toEqual([
    ['full', true],
    ['full', true],
    ['full', false],
  ]);
});

test('a test of four times the usual cost gets fewer seeds only in a search by time', async () => {
  const names = ['medium', 'busy', 'busy2'];
  expect((await search(names, { seeds: 40 })).counts['medium']).toBe(40);
  const { counts } = await search(names, { seeds: Infinity, duration: 20_000 });
  expect(counts['medium']).toBeLessThan(0.8 * counts['busy']!);
});

test('the limit of a whole run grows with the number of its tests', async () => {
  const limitOf = async (tests: number) =>
    (await search(busyTests(tests), { seeds: 1 })).cases[0]!.limit!.cpuMs;
  expect(await limitOf(3)).toBeGreaterThan(await limitOf(2));
});

test('no further run is finished once the whole suite has been given up', async () => {
  const { cases } = await search(['stress', 'endless'], { seeds: 8 });
  expect(cases.filter(({ limit }) => limit!.isFinal)).toHaveLength(1);
});
