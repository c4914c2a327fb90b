import fc from 'fast-check';
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { hashOfFile } from '../../../tracer/index.ts';
import type { SeedRun, TestCase } from '../../run/command/engine.ts';
import { outcomeOfTest, type TestSubject } from '../../run/command/test-subject.ts';
import { verdictOf } from '../report/campaign-result.ts';
import { mergedReport } from '../report/merged-report.ts';
import { runTestCampaign, type TestCampaignSettings } from './test-campaign.ts';
import { listedFindings } from './test-findings.ts';

let out: string;
beforeEach(() => void (out = mkdtempSync(join(tmpdir(), 'faultline-test-campaign-'))));
afterEach(() => rmSync(out, { recursive: true }));

type StatusOf = (testCase: TestCase) => SeedRun['status'] | Promise<SeedRun['status']>;

interface Setup extends Partial<TestCampaignSettings> {
  readonly signal?: AbortSignal;
  readonly timeout?: number;
  /** A file that each run reads. */
  readonly input?: string;
}

/** Runs the tests `a` and `b` with the seeds 5 to 7. */
async function campaignOf(
  statusOf: StatusOf,
  { signal = new AbortController().signal, timeout = 1, input, ...settings }: Setup = {},
) {
  const order: string[] = [];
  const started: string[] = [];
  const runTest = async (testCase: TestCase, runSignal: AbortSignal): Promise<SeedRun> => {
    started.push(`${testCase.test}${testCase.seed}`);
    const status = await statusOf(testCase);
    runSignal.throwIfAborted();
    const finding = { checker: 'test', kind: testCase.test, summary: `failed with ${testCase.seed}` };
    return {
      ...testCase,
      status,
      findings: status === 'failed' || status === 'hung' ? [finding] : [],
      virtualMs: 10,
    };
  };
  const inputs = input === undefined ? {} : { [input]: hashOfFile(input)! };
  const subject: TestSubject = {
    spec: { command: 'go-test', path: '.', pattern: '', settings: { timeout, limit: 1 } },
    name: '.',
    host: 'wasm',
    tests: ['a', 'b'],
    folder: join(out, 'package'),
    run: (testCase, runSignal) =>
      outcomeOfTest(runTest(testCase, runSignal), runSignal, () => ({ details: null, inputs })),
    close: () => Promise.resolve(),
  };
  const { report } = await runTestCampaign(
    subject,
    {
      ...(settings.from === undefined && { seed: 5 }),
      seeds: 3,
      jobs: 1,
      out,
      knownSignatures: new Set(),
      ...settings,
    },
    {
      signal,
      listener: { onNote() {}, onProgress() {}, onRerun() {}, onExamining() {}, clear() {} },
      onRun: ({ testCase }) => void order.push(`${testCase.test}${testCase.seed}`),
      rerunCommand: () => '',
      notes: () => [],
      onReport() {},
      examine: (found) => Promise.resolve({ report: found }),
      publish: (campaign) => campaign,
    },
  );
  return { ...report.tally, report, order: order.join(' '), started: started.join(' ') };
}

const failingAt =
  (...cases: string[]): StatusOf =>
  ({ test, seed }) =>
    cases.includes(`${test}${seed}`) ? 'failed' : 'passed';

test('every test runs once with every seed, and a finding is described by its lowest seed whichever finishes first', async () => {
  const lowestLast: StatusOf = async ({ test, seed }) => {
    for (let turns = 20 * (8 - seed); turns > 0; turns--) await Promise.resolve();
    return test === 'a' ? 'failed' : 'passed';
  };
  const campaign = await campaignOf(lowestLast, { jobs: 6 });
  expect(campaign).toMatchObject({ order: 'a5 b5 a6 b6 a7 b7', seeds: 6, invalid: 3, virtual: 60 });
  expect(listedFindings(campaign.report)).toMatchObject([{ summary: 'failed with 5', seeds: [5, 6, 7] }]);
});

test('with failFast, no run starts after a failure', async () => {
  expect((await campaignOf(failingAt('a6'), { failFast: true })).started).toBe('a5 b5 a6');
});

test.each([1, 4])(
  'with %i jobs, a test that hangs is omitted from later seeds, and the others continue',
  async (jobs) => {
    const campaign = await campaignOf(({ test }) => (test === 'a' ? 'hung' : 'passed'), { jobs });
    expect(campaign).toMatchObject({ order: 'a5 b5 b6 b7', invalid: 1, omitted: 2 });
  },
);

test('a campaign that only time limits ends when every test has hung', async () => {
  expect((await campaignOf(() => 'hung', { seeds: Infinity, for: 60_000 })).started).toBe('a5 b5');
});

test('a known finding stops neither the campaign nor its test', async () => {
  const settings = { failFast: true, knownSignatures: new Set(['test: a']) };
  const campaign = await campaignOf(({ test }) => (test === 'a' ? 'hung' : 'passed'), settings);
  expect(campaign).toMatchObject({ seeds: 6, known: 3, invalid: 0 });
});

test('a campaign stops for unknown runs only when its verdict can no longer change, and a shard never does', async () => {
  const firstSeeds =
    (count: number): StatusOf =>
    ({ seed }) =>
      seed < 5 + count ? 'unknown' : 'passed';
  expect(await campaignOf(firstSeeds(2), { seeds: 10 })).toMatchObject({ seeds: 20, unknown: 4 });
  expect(await campaignOf(firstSeeds(3), { seeds: 10 })).toMatchObject({ seeds: 5, unknown: 5 });
  expect(await campaignOf(firstSeeds(1000), { seeds: 1000 })).toMatchObject({ seeds: 10 });
  expect(await campaignOf(firstSeeds(1000), { seeds: 40, shard: { index: 1, of: 2 } })).toMatchObject({
    seeds: 40,
  });
});

test('the verdict of a campaign or of its merged shards is valid only if every finding is known and enough runs were conclusive', async () => {
  const status = fc.constantFrom<SeedRun['status']>(
    'passed',
    'passed',
    'passed',
    'failed',
    'unknown',
    'skipped',
  );
  await fc.assert(
    fc.asyncProperty(
      fc.array(status, { minLength: 6, maxLength: 6 }),
      fc.subarray(['test: a', 'test: b']),
      fc.constantFrom(0, 0.2, 0.5, 1),
      fc.integer({ min: 1, max: 4 }),
      async (statuses, known, maxUnknown, of) => {
        const statusOf = ({ test, seed }: TestCase) => statuses[2 * (seed - 5) + Number(test === 'b')]!;
        const settings = { knownSignatures: new Set(known), maxUnknown, isSingleSeed: true };
        const shards = await Promise.all(
          Array.from({ length: of }, (_, nth) =>
            campaignOf(statusOf, { ...settings, shard: { index: nth + 1, of } }),
          ),
        );
        const having = (wanted: string): number => statuses.filter((one) => one === wanted).length;
        const tested = statuses.length - having('skipped');
        const isNew = statuses.some(
          (one, at) => one === 'failed' && !known.includes(`test: ${'ab'[at % 2]}`),
        );
        const isEnough = having('unknown') < tested && having('unknown') / tested <= maxUnknown;
        expect(verdictOf(mergedReport(shards.map(({ report }) => report))) === 'valid').toBe(
          !isNew && isEnough,
        );
      },
    ),
  );
});

test('a campaign whose first run throws rejects, and leaves no folder', async () => {
  await expect(campaignOf(() => Promise.reject(new Error('the tracer failed')))).rejects.toThrow(
    'the tracer failed',
  );
  expect(readdirSync(join(out, 'package'))).toEqual([]);
});

describe('resuming', () => {
  function interruptedAtSeed7(setup: Setup = {}) {
    const controller = new AbortController();
    const statusOf: StatusOf = (testCase) => (
      testCase.seed === 7 && controller.abort(),
      failingAt('b5')(testCase)
    );
    return campaignOf(statusOf, { ...setup, signal: controller.signal });
  }

  test('an interrupted campaign runs only its remaining cases, and a finished one is not resumed', async () => {
    await interruptedAtSeed7();
    const resumed = await campaignOf(failingAt('b7'), { resume: true });
    expect(resumed).toMatchObject({ started: 'a7 b7', seeds: 6, invalid: 2 });
    await expect(campaignOf(failingAt(), { resume: true })).rejects.toThrow('has no unfinished campaign');
  });

  test('a resumed campaign counts its whole journal even if no time is left', async () => {
    await interruptedAtSeed7();
    expect(await campaignOf(failingAt(), { resume: true, for: 0 })).toMatchObject({
      started: '',
      seeds: 4,
      invalid: 1,
    });
  });

  test.each([
    [{ timeout: 2 }, '--timeout is 2, and 1 when it began'],
    [{ seed: 6 }, 'the seed is 6, and 5 when it began'],
    [{ shard: { index: 1, of: 2 } }, 'the shard is 1/2, and none when it began'],
  ])('a campaign is not resumed with %o', async (change, reason) => {
    await interruptedAtSeed7();
    await expect(campaignOf(failingAt(), { resume: true, ...change })).rejects.toThrow(reason);
  });

  test('a campaign is not resumed after a file that its runs read has changed', async () => {
    const input = join(out, 'program');
    writeFileSync(input, 'one');
    await interruptedAtSeed7({ input });
    writeFileSync(input, 'another');
    await expect(campaignOf(failingAt(), { resume: true })).rejects.toThrow(`${input} has changed`);
  });

  test('a campaign that is still running is not resumed', async () => {
    let refusal: unknown;
    await campaignOf(async () => {
      refusal ??= await campaignOf(failingAt(), { resume: true }).catch(String);
      return 'passed' as const;
    });
    expect(refusal).toContain(`is still running, as process ${process.pid}`);
  });
});

describe('starting from an earlier campaign', () => {
  test('the earlier findings run first, whatever ends the campaign, and new seeds follow the earlier ones', async () => {
    await campaignOf(failingAt('a6', 'b7'), { from: out, seed: 5 });
    const stopped = await campaignOf(failingAt('a6', 'b7'), { from: out, for: 0, failFast: true });
    expect(stopped.order).toBe('a6 b7');
    const { order, report } = await campaignOf(failingAt('b7'), { from: out, seeds: 1 });
    expect(order).toBe('a6 b7 a8 b8');
    expect(report.earlier?.findings).toEqual([
      { signature: 'test: a', status: 'not seen', reruns: 1 },
      { signature: 'test: b', status: 'remains', reruns: 1 },
    ]);
  });

  test('a rerun case is not counted twice if the new seeds include it', async () => {
    await campaignOf(failingAt('a6'));
    const { order, report } = await campaignOf(failingAt('a6'), { from: out, seed: 5 });
    expect([order, report.tests?.total]).toEqual(['a6 a5 b5 b6 a7 b7', 6]);
  });

  test('a finding whose rerun is unknown is not called gone, and is handed to the next campaign', async () => {
    await campaignOf(failingAt('a6'));
    const { report } = await campaignOf(({ seed }) => (seed === 6 ? 'unknown' : 'passed'), { from: out });
    expect(report.earlier?.findings).toMatchObject([{ status: 'unknown' }]);
    expect((await campaignOf(failingAt(), { from: out, seeds: 1 })).order).toBe('a6 a11 b11');
  });
});

test.each([
  ['remains', 'not seen'],
  ['remains', 'unknown'],
  ['not seen', 'unknown'],
] as const)('among shards, an earlier finding\'s status "%s" overrides "%s"', async (status, weaker) => {
  const { report } = await campaignOf(failingAt(), { isSingleSeed: true });
  const shards = [status, weaker].map((one) => ({
    ...report,
    earlier: { findings: [{ signature: 'test: a', status: one, reruns: 1 }], parents: { rerun: 0, kept: 0 } },
  }));
  for (const order of [shards, shards.toReversed()])
    expect(mergedReport(order).earlier?.findings).toMatchObject([{ status, reruns: 2 }]);
});
