import { expect, test } from 'vitest';
import type { Engine, SeedRun, TestCase } from './engine.ts';
import { runSeeds, type LoopOptions } from './seed-loop.ts';

async function loop(
  statusOf: (testCase: TestCase) => SeedRun['status'],
  options: Partial<LoopOptions<SeedRun>> = {},
) {
  const engine: Engine<SeedRun> = {
    tests: ['a', 'b'],
    run: async (testCase) => ({ ...testCase, status: statusOf(testCase), virtualMs: 10 }),
    close: () => Promise.resolve(),
  };
  const order: string[] = [];
  const counts = await runSeeds(engine, {
    firstSeed: 5,
    seeds: 3,
    jobs: 1,
    failFast: false,
    signal: new AbortController().signal,
    onRun: (run) => order.push(`${run.test}${run.seed}`),
    ...options,
  });
  return { ...counts, order: order.join(' ') };
}

test('every test runs once with every seed, also with several jobs', async () => {
  expect(await loop(({ seed }) => (seed === 6 ? 'failed' : 'passed'), { jobs: 4 })).toMatchObject({
    order: 'a5 b5 a6 b6 a7 b7',
    runs: 6,
    failed: 2,
    virtualMs: 60,
  });
});

test('with failFast, no run starts after a failure', async () => {
  const { order } = await loop(({ seed }) => (seed === 6 ? 'failed' : 'passed'), { failFast: true });
  expect(order).toBe('a5 b5 a6');
});

test('a test that hangs is omitted from later seeds, and the others continue', async () => {
  expect(await loop(({ test }) => (test === 'a' ? 'hung' : 'passed'))).toMatchObject({
    order: 'a5 b5 b6 b7',
    failed: 1,
    omitted: 2,
  });
});

test('an error of the engine rejects the loop', async () => {
  await expect(
    loop(() => {
      throw new Error('the tracer failed');
    }),
  ).rejects.toThrow('the tracer failed');
});
