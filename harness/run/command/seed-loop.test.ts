import fc from 'fast-check';
import { expect, test } from 'vitest';
import { verdictOfSeeds } from '../../judge/findings/gate.ts';
import type { Engine, SeedRun, TestCase } from './engine.ts';
import { countsExcludingSkipped, runSeeds, type LoopOptions } from './seed-loop.ts';

async function runSeedLoop(
  statusOf: (testCase: TestCase) => SeedRun['status'],
  options: Partial<LoopOptions<SeedRun>> = {},
) {
  const engine: Engine<SeedRun> = {
    tests: ['a', 'b'],
    async run(testCase) {
      const status = statusOf(testCase);
      const finding = { checker: 'test', kind: testCase.test, summary: 'it failed' };
      return {
        ...testCase,
        status,
        findings: status === 'failed' || status === 'hung' ? [finding] : [],
        virtualMs: 10,
      };
    },
    close: () => Promise.resolve(),
  };
  const order: string[] = [];
  const counts = await runSeeds(engine, {
    firstSeed: 5,
    seeds: 3,
    jobs: 1,
    failFast: false,
    knownSignatures: new Set(),
    maxUnknown: 0.2,
    signal: new AbortController().signal,
    onRun: (run) => order.push(`${run.test}${run.seed}`),
    ...options,
  });
  return { ...counts, order: order.join(' ') };
}

test('every test runs once with every seed, also with several jobs', async () => {
  expect(await runSeedLoop(({ seed }) => (seed === 6 ? 'failed' : 'passed'), { jobs: 4 })).toMatchObject({
    order: 'a5 b5 a6 b6 a7 b7',
    runs: 6,
    failed: 2,
    virtualMs: 60,
  });
});

test('with failFast, no run starts after a failure', async () => {
  const { order } = await runSeedLoop(({ seed }) => (seed === 6 ? 'failed' : 'passed'), { failFast: true });
  expect(order).toBe('a5 b5 a6');
});

test('a test that hangs is omitted from later seeds, and the others continue', async () => {
  expect(await runSeedLoop(({ test }) => (test === 'a' ? 'hung' : 'passed'))).toMatchObject({
    order: 'a5 b5 b6 b7',
    failed: 1,
    omitted: 2,
  });
});

test('a known finding stops neither the campaign nor its test', async () => {
  const options = { failFast: true, knownSignatures: new Set(['test: a']) };
  expect(await runSeedLoop(({ test }) => (test === 'a' ? 'hung' : 'passed'), options)).toMatchObject({
    runs: 6,
    known: 3,
    failed: 0,
  });
});

test('a multi-seed campaign stops for inconclusive runs only when its overall verdict can no longer change', async () => {
  const firstSeeds =
    (count: number) =>
    ({ seed }: TestCase) =>
      seed < 5 + count ? 'unknown' : 'passed';
  expect(await runSeedLoop(firstSeeds(2), { seeds: 10 })).toMatchObject({ runs: 20, unknown: 4 });
  expect(await runSeedLoop(firstSeeds(3), { seeds: 10 })).toMatchObject({ runs: 5, unknown: 5 });
  expect(await runSeedLoop(firstSeeds(1000), { seeds: 1000 })).toMatchObject({ runs: 10 });
});

test("a multi-seed campaign's valid verdict always means that every finding is known and enough runs were conclusive", async () => {
  const status = fc.constantFrom<SeedRun['status']>(
    'passed',
    'passed',
    'passed',
    'failed',
    'unknown',
    'skipped',
  );
  const knownArbitrary = fc.subarray(['test: a', 'test: b']);
  const share = fc.constantFrom(0, 0.2, 0.5, 1);
  await fc.assert(
    fc.asyncProperty(
      fc.array(status, { minLength: 6, maxLength: 6 }),
      knownArbitrary,
      share,
      async (statuses, knownSignatures, maxUnknown) => {
        const statusOf = ({ test, seed }: TestCase) => statuses[2 * (seed - 5) + Number(test === 'b')]!;
        const counts = await runSeedLoop(statusOf, { knownSignatures: new Set(knownSignatures), maxUnknown });
        const having = (wanted: string): number => statuses.filter((one) => one === wanted).length;
        const tested = statuses.length - having('skipped');
        const isNew = statuses.some(
          (one, at) => one === 'failed' && !knownSignatures.includes(`test: ${'ab'[at % 2]}`),
        );
        const isEnough = having('unknown') < tested && having('unknown') / tested <= maxUnknown;
        expect(verdictOfSeeds(countsExcludingSkipped(counts), maxUnknown) === 'valid').toBe(
          !isNew && isEnough,
        );
      },
    ),
  );
});

test('a multi-seed campaign rejects its promise if the engine that runs the tests throws', async () => {
  await expect(
    runSeedLoop(() => {
      throw new Error('the tracer failed');
    }),
  ).rejects.toThrow('the tracer failed');
});
