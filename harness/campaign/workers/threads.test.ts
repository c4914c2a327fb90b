/**
 * Tests threads that throw, exit, hang or run out of memory: the seed's outcome reports the cause, and other seeds
 * continue.
 *
 * @module-tag deep
 */
import { getActiveResourcesInfo } from 'node:process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { BroadcastChannel } from 'node:worker_threads';
import { afterEach, expect, test, vi } from 'vitest';
import { LOOP_CHANNEL_NAME } from './fixtures/odd-worker.ts';
import { planFrom, SMALL_PLAN } from './fixtures/plans.ts';
import type { SeedOutcome } from '../outcome.ts';
import { createSeedThreadPool, type SeedThreadPool } from './threads.ts';
import { builtModule } from '../../../platform/node/built.ts';
import { temporaryFolder } from '../../../testing/temporary-folder.ts';

const folder = temporaryFolder('threads');
const workerModule = builtModule(import.meta.url, 'fixtures/odd-worker');
const plan = planFrom(SMALL_PLAN);
let threads: SeedThreadPool;
afterEach(() => threads.close());

const startThreads = (options: { limit?: number; threads?: number } = {}): void => {
  threads = createSeedThreadPool({
    threads: 2,
    limit: 60_000,
    memory: 64 * 2 ** 20,
    worker: workerModule,
    ...options,
  });
};
const neverAborted = new AbortController().signal;
const runSeed = (seed: number, signal = neverAborted): Promise<SeedOutcome> =>
  threads.run({ ...plan, seed }, signal);

test("a worker thread returns a seed's outcome unchanged", async () => {
  startThreads();
  expect(await runSeed(5)).toMatchObject({ kind: 'judged', verdict: 'invalid', marks: { seen: 1 } });
});

test('an exception in a worker thread fails the seed that it runs, with the stack trace', async () => {
  startThreads();
  const outcome = await runSeed(1);
  expect(outcome).toMatchObject({ kind: 'crashed' });
  expect(outcome.kind === 'crashed' && outcome.error).toMatch(/an invariant does not hold[^]*odd-worker/);
});

test('a worker thread that exits or runs out of memory fails only its own seed', async () => {
  startThreads();
  const outcomes = await Promise.all([2, 6, 4, 7, 8].map((seed) => runSeed(seed)));
  expect(outcomes.map(({ kind }) => kind)).toEqual(['crashed', 'judged', 'crashed', 'judged', 'judged']);
  expect(outcomes[2]).toMatchObject({ error: expect.stringMatching(/memory/i) });
  // Crash more threads than the pool has, to show that each is replaced.
  for (const seed of [12, 22, 32]) expect(await runSeed(seed)).toMatchObject({ kind: 'crashed' });
  expect(await runSeed(10)).toMatchObject({ kind: 'judged' });
});

test('a seed that runs out of memory is reported with the code in which it was seen', async () => {
  const file = join(folder, 'hoard.mjs');
  writeFileSync(
    file,
    `export default function hoard({ flag }) {
      while (Atomics.load(flag, 0) === 0);
      for (const all = []; ; ) all.push(new Array(1e5).fill(0.5));
    }`,
  );
  threads = createSeedThreadPool({
    threads: 1,
    limit: 600_000,
    memory: 64 * 2 ** 20,
    worker: pathToFileURL(file),
  });
  const flag = new Int32Array(new SharedArrayBuffer(4));
  const outcome = threads.run(Object.assign({ flag }, plan), neverAborted);
  await vi.waitUntil(threads.slowSeed, { timeout: 120_000, interval: 200 });
  Atomics.store(flag, 0, 1);

  expect(await outcome).toEqual({
    kind: 'crashed',
    error: expect.stringMatching(/^out of memory .* hoard\(\) at \S*hoard\.mjs:2$/),
  });
});

test('an exploration worker thread gets the given memory limit', async () => {
  const telling = new URL(
    `data:text/javascript,import { resourceLimits } from 'node:worker_threads';
     export default () => { throw new Error(resourceLimits.maxOldGenerationSizeMb + ' MiB') }`,
  );
  threads = createSeedThreadPool({ threads: 1, limit: 60_000, memory: 64 * 2 ** 20, worker: telling });
  expect(await runSeed(1)).toMatchObject({ kind: 'crashed', error: expect.stringContaining('64 MiB') });
});

test('a worker thread in an endless loop is terminated at the time limit of its seed', async () => {
  startThreads({ limit: 1000 });
  expect(await runSeed(3)).toEqual({ kind: 'hung', limit: 1000 });
});

test('a seed whose virtual time advances is not blamed, and one that the search has made longer is abandoned', async () => {
  const worker = new URL(
    'data:text/javascript,export default (_, { onAdvance }) => new Promise(() => setInterval(onAdvance, 10))',
  );
  threads = createSeedThreadPool({ threads: 1, limit: 8000, memory: 64 * 2 ** 20, worker, time: plan.time });

  expect(await runSeed(1)).toEqual({ kind: 'hung', limit: 8000, isAdvancing: true });
  expect(await threads.run({ ...plan, time: 2 * plan.time }, neverAborted)).toMatchObject({
    isSkipped: true,
    caveats: [{ part: 'long seeds' }],
  });
});

test('the time that a seed waits for a worker thread does not count towards its time limit', async () => {
  startThreads({ threads: 1, limit: 5000 });
  const outcomes = await Promise.all([runSeed(3), runSeed(6), runSeed(7)]);
  expect(outcomes.map(({ kind }) => kind)).toEqual(['hung', 'judged', 'judged']);
});

test('closing the pool of worker threads aborts the running seed and the waiting ones', async () => {
  startThreads({ threads: 1 });
  const first = runSeed(6);
  const others = [runSeed(3), runSeed(7)];
  await first;
  await threads.close();
  expect(await Promise.all(others)).toEqual([{ kind: 'aborted' }, { kind: 'aborted' }]);
});

test('aborting an exploration terminates worker threads that are in an endless loop', async () => {
  startThreads();
  const end = new AbortController();
  const channel = new BroadcastChannel(LOOP_CHANNEL_NAME);
  const bothLoop = new Promise<void>((resolve) => {
    let looping = 0;
    channel.onmessage = () => ++looping === 2 && resolve();
  });
  const running = [runSeed(3, end.signal), runSeed(13, end.signal)];
  await bothLoop;
  channel.close();
  end.abort();
  expect(await Promise.all(running)).toEqual([{ kind: 'aborted' }, { kind: 'aborted' }]);
  expect(await runSeed(0, end.signal)).toEqual({ kind: 'aborted' });
  await threads.close();
  expect(getActiveResourcesInfo().filter((name) => name.includes('Worker'))).toEqual([]);
});

test("the build contains the worker thread's entry point", () =>
  expect(fileURLToPath(workerModule)).toMatch(/dist.*odd-worker\.js$/));
