/** Takes the jobs of one campaign from its queue, and answers them: tests, batches of seeds, or the folder of a run. */
import type { Job, Worker as BullWorker } from 'bullmq';
import { randomUUID } from 'node:crypto';
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { builtModule } from '../../../../platform/node/built.ts';
import { RunFolder } from '../../../store/run-folder.ts';
import { folderOf } from '../../../run/subject.ts';
import { createSeedProcessPool } from '../processes.ts';
import { createSeedThreadPool, type SeedRunnerPool, type ThreadsOptions } from '../threads.ts';
import { unlessAborted } from '../../../../platform/node/grace.ts';
import { nodeNames, type Plan } from '../../../plan/index.ts';
import { threadPool } from '../../../../platform/node/thread-pool.ts';
import { selectTrialRunner } from '../../../run/plan/trial/index.ts';
import { resolveQueuedPlan, returnedPlan, type WorkerAbilities } from './eligibility.ts';
import makeRunFolder, { type FolderTask } from './folder-worker.ts';
import { packFolder } from './packed-folder.ts';
import { serveTests } from './test-runs.ts';
import type { Server } from './redis.ts';
import {
  SEEDS_PER_BATCH,
  queueNameOf,
  deserializePlan,
  type CampaignNotice,
  type PackedRun,
  type JobResult,
  type SeedResult,
  type JobPayload,
} from './wire.ts';

/** A batch is reassigned if its worker does not renew the lock for this long. */
const LOCK_DURATION_MS = 10_000;
const STALL_CHECK_INTERVAL_MS = 3000;
/** Maximum number of times that a batch is reassigned after losing its worker. */
const MAX_REASSIGNMENTS = 5;

export interface ServedCampaign {
  readonly campaign: CampaignNotice;
  readonly worker: BullWorker<JobPayload, JobResult>;
  /** Ends the threads or processes that ran its seeds. */
  close(): Promise<void>;
}

export interface WorkerSettings {
  readonly server: Server;
  /** Unique, human-readable worker name: host and process. */
  readonly name: string;
  readonly abilities: WorkerAbilities;
  readonly threads: number;
  /** Starts the threads for one campaign. Defaults to `createSeedThreadPool`. */
  readonly startThreads?: (options: ThreadsOptions) => SeedRunnerPool;
  /** Memory limit per thread, in bytes. */
  readonly memory: number;
}

/** What the campaigns of one worker share. */
export interface WorkerContext extends WorkerSettings {
  /** Aborts when the user stops the worker. */
  readonly shutdown: AbortSignal;
  /** Also aborts when the server is lost. */
  readonly signal: AbortSignal;
  /** Aborts when batches in progress are to be handed back unfinished. */
  readonly giveUp: AbortSignal;
  /** Holds the folders of runs until they are packed. The first run creates it. */
  readonly resultsFolder: string;
  /** The number of jobs in progress, and when the worker last finished something. */
  readonly activity: { jobs: number; lastAt: number };
  onDone(seeds: number): void;
}

/** Returns a reason instead if the worker cannot run the campaign's programs or tests. */
export async function serveCampaign(
  context: WorkerContext,
  campaign: CampaignNotice,
): Promise<ServedCampaign | string> {
  const { server, name, abilities, threads, signal, activity } = context;
  try {
    if (campaign.tests === undefined)
      return servePlan(campaign.project === undefined ? context : enterProject(context), campaign);
    const tests = await serveTests(campaign.tests, {
      name,
      programs: abilities.programs!,
      jobs: threads,
      signal,
    });
    const worker = takeJobs(context, campaign, threads, async ({ data }) => {
      if (data.kind !== 'test') throw new server.bull.UnrecoverableError('received a plan instead of a test');
      const run = new AbortController();
      const abort = (): void => run.abort();
      signal.addEventListener('abort', abort, { once: true });
      if (signal.aborted) abort();
      const result = await tests
        .run(data.testCase, run.signal)
        .finally(() => signal.removeEventListener('abort', abort));
      context.onDone(1);
      return result;
    });
    return { campaign, worker, close: tests.close };
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  } finally {
    activity.lastAt = performance.now();
  }
}

/** A run takes its project from the working directory, so that must be the copy, by its real path as on the client. */
function enterProject(context: WorkerContext): WorkerContext {
  process.chdir(context.abilities.programs!);
  return { ...context, abilities: { ...context.abilities, programs: process.cwd() } };
}

function servePlan(context: WorkerContext, campaign: CampaignNotice): ServedCampaign {
  const { threads, memory, resultsFolder, startThreads = createSeedThreadPool } = context;
  const { limit, fallback, project } = campaign;
  const isCheap = selectTrialRunner(campaign).cost === 'thread';
  // Run a JavaScript system on real processes one seed at a time, because concurrent runs would disturb the timing.
  const jobs = isCheap || project !== undefined ? threads : 1;
  const pool = isCheap
    ? startThreads({ threads, limit, memory })
    : createSeedProcessPool({ jobs, limit, fallback, resultsFolder, reproduce: () => [] });
  // A batch is held until its slowest seed ends, so a worker takes twice as many seeds as it has threads, and one more
  // batch to cover the round trip to Redis.
  const concurrency = isCheap ? Math.ceil((2 * threads) / SEEDS_PER_BATCH) + 1 : jobs;
  const worker = takeJobs(context, campaign, concurrency, (job) => answer(context, job, campaign, pool));
  return { campaign, worker, close: () => pool.close() };
}

function takeJobs(
  { server, name, shutdown, activity }: WorkerContext,
  campaign: CampaignNotice,
  concurrency: number,
  answerJob: (job: Job<JobPayload, JobResult>) => Promise<JobResult>,
): ServedCampaign['worker'] {
  const worker = new server.bull.Worker<JobPayload, JobResult>(
    queueNameOf(campaign.id),
    async (job, token) => {
      activity.jobs++;
      try {
        return await answerJob(job);
      } catch (error) {
        if (!shutdown.aborted) throw error;
        // A shutdown is not the batch's fault, so requeue the batch without using up an attempt.
        await job.moveToWait(token);
        throw new server.bull.WaitingError();
      } finally {
        activity.jobs--;
        activity.lastAt = performance.now();
      }
    },
    {
      connection: server.client,
      skipVersionCheck: true,
      name,
      concurrency,
      lockDuration: LOCK_DURATION_MS,
      stalledInterval: STALL_CHECK_INTERVAL_MS,
      maxStalledCount: MAX_REASSIGNMENTS,
    },
  );
  worker.on('error', () => undefined); // ignore: BullMQ retries, and `lost` signals a permanent failure
  return worker;
}

async function answer(
  context: WorkerContext,
  job: Job<JobPayload, JobResult>,
  campaign: CampaignNotice,
  pool: SeedRunnerPool,
): Promise<JobResult> {
  const { server, abilities, memory, resultsFolder, signal, giveUp } = context;
  const { data } = job;
  if (data.kind === 'test') throw new server.bull.UnrecoverableError('received a test instead of a plan');
  const fitted = (text: string): Plan => {
    try {
      return resolveQueuedPlan(deserializePlan(text), campaign, abilities);
    } catch (error) {
      // Every other worker would reject the plan too, so do not retry.
      throw new server.bull.UnrecoverableError(error instanceof Error ? error.message : String(error));
    }
  };
  const isCheap = selectTrialRunner(campaign).cost === 'thread';
  if (data.kind !== 'seeds') {
    const task = { kind: data.kind, plan: fitted(data.plan), out: join(resultsFolder, randomUUID()) };
    try {
      const run = await (isCheap ? runInThread(task, memory, giveUp) : makeRunFolder(task, signal));
      if (!isCheap) signal.throwIfAborted();
      return {
        kind: 'run',
        run: run && { ...run, plan: returnedPlan(deserializePlan(run.plan), campaign, abilities) },
      };
    } finally {
      rmSync(task.out, { recursive: true, force: true });
    }
  }
  const results = await Promise.all(data.plans.map((text) => runSeed(context, fitted(text), campaign, pool)));
  context.onDone(results.length);
  return { kind: 'seeds', results };
}

async function runSeed(
  { abilities, signal, giveUp }: WorkerContext,
  plan: Plan,
  campaign: CampaignNotice,
  pool: SeedRunnerPool,
): Promise<SeedResult> {
  const isCheap = selectTrialRunner(campaign).cost === 'thread';
  // Use a new controller for each seed, because a long-lived signal retains every signal derived from it.
  const seed = new AbortController();
  const outcome = await unlessAborted(pool.run(plan, seed.signal), isCheap ? giveUp : signal);
  if (outcome === undefined) {
    seed.abort();
    throw new Error('the worker was stopped');
  }
  const path = folderOf(outcome);
  if (path === undefined) return { outcome };
  const folder = new RunFolder(path);
  const host = (outcome.kind === 'judged' && outcome.fallback?.host) || plan.host;
  // Delete the nodes' data, which is too large to send.
  folder.dropData(nodeNames(plan));
  const packed = existsSync(folder.verdict) && {
    folder: packFolder(path),
    plan: returnedPlan({ ...plan, host }, campaign, abilities),
  };
  rmSync(path, { recursive: true, force: true });
  return { outcome, ...(packed && { run: packed }) };
}

const FOLDER_WORKER = builtModule(import.meta.url, 'folder-worker');

/** Runs the task on a thread. It can take a minute, during which the worker must keep renewing its lock. */
async function runInThread(
  task: FolderTask,
  memory: number,
  signal: AbortSignal,
): Promise<PackedRun | undefined> {
  const pool = threadPool(FOLDER_WORKER, 1, memory);
  try {
    return (await pool.run(task, { signal })) as PackedRun | undefined;
  } finally {
    await pool.destroy();
  }
}
