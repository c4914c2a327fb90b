/**
 * `npm run bench -- queue`: how many cores one `faultline explore --queue` can keep busy.
 *
 * Redis, `explore` and the workers' queue code are real, but the threads are stubs: each waits as long as a sampled
 * real seed took and returns that seed's outcome. Two cores can thus emulate a hundred. Each count in `--cores
 * 8,16,32,128` is split into workers of 8 cores and runs for `--for 30s`, with `--shards 1` concurrent `explore`
 * commands.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import pLimit from 'p-limit';
import { loadPlans } from '../harness/cli/options/plan-files.ts';
import { mergedReport } from '../harness/campaign/report/merged-report.ts';
import type { SeedOutcome } from '../harness/campaign/outcome.ts';
import type { CampaignReport } from '../harness/campaign/report/report.ts';
import { buildSpace } from '../harness/campaign/space/space.ts';
import {
  createSeedThreadPool,
  THREAD_MEMORY_BYTES,
  type SeedRunnerPool,
} from '../harness/campaign/workers/threads.ts';
import { drawVariation, planForVariation } from '../harness/campaign/space/variation.ts';
import { openServer } from '../harness/campaign/workers/queue/redis.ts';
import { hasRedis, startRedis } from '../harness/campaign/workers/queue/testing/redis-server.ts';
import { runWorker } from '../harness/campaign/workers/queue/worker.ts';
import { startCli, PLAN_PATH } from './explore/campaigns.ts';
import { faultlineBuild } from '../harness/run/plan/environment.ts';

const SAMPLE_COUNT = 300;
const CORES_PER_WORKER = 8;

interface TimedOutcome {
  readonly ms: number;
  readonly outcome: SeedOutcome;
}

const { values } = parseArgs({
  options: {
    cores: { type: 'string', default: '8,16,32,128' },
    for: { type: 'string', default: '30s' },
    shards: { type: 'string', default: '1' },
  },
});
if (!hasRedis) throw new Error('this benchmark needs redis-server: apt-get install redis-server');
const samples = await timeRealSeeds();
const meanSeedMs = samples.reduce((sum, { ms }) => sum + ms, 0) / SAMPLE_COUNT;
console.log(`a seed takes ${meanSeedMs.toFixed(0)} ms of one core`);
const resultsFolder = mkdtempSync(join(tmpdir(), 'faultline-bench-'));
const redis = await startRedis(resultsFolder);
try {
  for (const cores of values.cores.split(',').map(Number)) {
    const rate = await seedsPerSecond(cores);
    console.log(
      `${cores} cores: ${rate.toFixed(0)} seeds/s, ${((rate * meanSeedMs) / 1000).toFixed(1)} of them busy`,
    );
  }
} finally {
  await redis.end();
  rmSync(resultsFolder, { recursive: true, force: true });
}

/** Times `SAMPLE_COUNT` real seeds, after the same number of warm-up seeds. */
async function timeRealSeeds(): Promise<readonly TimedOutcome[]> {
  const { plans, catalogue } = (await loadPlans([PLAN_PATH], {}))!;
  const space = buildSpace(plans[0]!.plan, catalogue);
  const thread = createSeedThreadPool({ threads: 1, limit: 60_000, memory: THREAD_MEMORY_BYTES });
  const { signal } = new AbortController();
  const timedOutcomes: TimedOutcome[] = [];
  for (let seed = 0; seed < 2 * SAMPLE_COUNT; seed++) {
    const begin = performance.now();
    const outcome = await thread.run(planForVariation(space, drawVariation(space, seed), seed), signal);
    timedOutcomes.push({ ms: performance.now() - begin, outcome });
  }
  await thread.close();
  return timedOutcomes.slice(SAMPLE_COUNT);
}

/** Returns stub threads for one worker, shared by all its campaigns. */
function createStubThreads(cores: number): SeedRunnerPool {
  const whenFree = pLimit(cores);
  return {
    run: ({ seed }) =>
      whenFree(({ ms, outcome }: TimedOutcome) => setTimeout(ms, outcome), samples[seed % SAMPLE_COUNT]!),
    close: () => Promise.resolve(),
  };
}

async function seedsPerSecond(cores: number): Promise<number> {
  const end = new AbortController();
  const workers = Array.from({ length: Math.ceil(cores / CORES_PER_WORKER) }, async (_, index) => {
    const server = await openServer(redis.url);
    const threads = Math.min(CORES_PER_WORKER, cores - index * CORES_PER_WORKER);
    const shared = createStubThreads(threads);
    await runWorker({
      server,
      name: `stand-in-${cores}-${index}`,
      abilities: { faultline: faultlineBuild(), modules: undefined },
      threads,
      startThreads: () => shared,
      memory: THREAD_MEMORY_BYTES,
      idle: Infinity,
      signal: end.signal,
      onEvent: () => undefined,
    });
    server.close();
  });
  try {
    const options = [
      '--seed',
      '1',
      '--for',
      values.for,
      '--queue',
      redis.url,
      '--out',
      resultsFolder,
      '--json',
    ];
    const shards = Array.from({ length: Number(values.shards) }, async (_, index) => {
      const shard = `${index + 1}/${values.shards}`;
      const { stdout } = await startCli(['explore', PLAN_PATH, ...options, '--shard', shard]);
      return JSON.parse(String(stdout)) as CampaignReport;
    });
    return mergedReport(await Promise.all(shards)).seedsPerSecond;
  } finally {
    end.abort();
    await Promise.all(workers);
  }
}
