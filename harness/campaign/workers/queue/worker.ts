/**
 * Queue worker: polls for campaigns and runs batches from those that it can serve. Each campaign has its own queue, so
 * a worker never holds seeds of a campaign that it cannot serve.
 */
import type { Job, Worker as BullWorker } from 'bullmq';
import { randomUUID } from 'node:crypto';
import { setMaxListeners } from 'node:events';
import { existsSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { builtModule } from '../../../../platform/node/built.ts';
import { RunFolder } from '../../../store/run-folder.ts';
import { folderOf } from '../../../run/subject.ts';
import { createSeedProcessPool } from '../processes.ts';
import { createSeedThreadPool, type SeedRunnerPool } from '../threads.ts';
import { abortAfterGrace, unlessAborted } from '../../../../platform/node/grace.ts';
import { nodeNames, type Plan } from '../../../plan/index.ts';
import { threadPool } from '../../../../platform/node/thread-pool.ts';
import { selectTrialRunner } from '../../../run/plan/trial/index.ts';
import { WorkerRegistry, sleepUnlessAborted } from './worker-registry.ts';
import { resolveQueuedPlan, whyIneligible, type WorkerAbilities } from './eligibility.ts';
import makeRunFolder, { type FolderTask } from './folder-worker.ts';
import { packFolder } from './packed-folder.ts';
import { serveTests } from './test-runs.ts';
import { QueueUnusable, type Server } from './redis.ts';
import {
  SEEDS_PER_BATCH,
  relocatePlan,
  serializePlan,
  queueNameOf,
  deserializePlan,
  type CampaignNotice,
  type PackedRun,
  type JobResult,
  type SeedResult,
  type JobPayload,
  type WorkerNotice,
} from './wire.ts';

export interface WorkerOptions {
  readonly server: Server;
  /** Unique, human-readable worker name: host and process. */
  readonly name: string;
  readonly abilities: WorkerAbilities;
  readonly threads: number;
  /** Starts the threads for one campaign. Defaults to `createSeedThreadPool`. */
  readonly startThreads?: typeof createSeedThreadPool;
  /** Memory limit per thread, in bytes. */
  readonly memory: number;
  /** The worker exits after this many ms without a job. */
  readonly idle: number;
  readonly signal: AbortSignal;
  readonly onEvent: (event: WorkerEvent) => void;
}

export type WorkerEvent =
  | { readonly kind: 'joined' | 'left'; readonly campaign: CampaignNotice }
  | { readonly kind: 'refused'; readonly campaign: CampaignNotice; readonly why: string }
  | { readonly kind: 'done'; readonly seeds: number };

/** A batch is reassigned if its worker does not renew the lock for this long. */
const LOCK_DURATION_MS = 10_000;
const STALL_CHECK_INTERVAL_MS = 3000;
/** Maximum number of times that a batch is reassigned after losing its worker. */
const MAX_REASSIGNMENTS = 5;

interface ServedCampaign {
  readonly campaign: CampaignNotice;
  readonly worker: BullWorker<JobPayload, JobResult>;
  /** Ends the threads or processes that ran its seeds. */
  close(): Promise<void>;
}

/** Resolves when idle for too long or aborted. Rejects with `QueueUnusable` if the server is lost. */
export async function runWorker(options: WorkerOptions): Promise<void> {
  const { server, name, abilities, threads, idle, onEvent, startThreads = createSeedThreadPool } = options;
  const signal = AbortSignal.any([options.signal, server.lostSignal]);
  /** Aborts when batches in progress are to be handed back unfinished. */
  const giveUp = AbortSignal.any([abortAfterGrace(options.signal), server.lostSignal]);
  setMaxListeners(0, giveUp, signal);
  const campaigns = new WorkerRegistry<CampaignNotice>(server.client, 'campaigns');
  const notices = new WorkerRegistry<WorkerNotice>(server.client, 'workers');
  const servedCampaigns = new Map<string, ServedCampaign>();
  const refuses: Record<string, string> = {};
  const localController = new AbortController();
  const notice = (): WorkerNotice => ({ name, cores: threads, serves: [...servedCampaigns.keys()], refuses });
  const posted = notices.keepRenewing(name, notice, localController.signal);
  let busy = 0;
  let last = performance.now();
  /** Holds the folders of runs until they are packed. The first run creates it. */
  const resultsFolder = join(tmpdir(), `faultline-worker-${randomUUID()}`);

  while (!signal.aborted && (busy > 0 || performance.now() - last < idle)) {
    const campaignNotices = await unlessAborted(campaigns.read(), signal).catch(() => undefined);
    for (const [id, campaign] of campaignNotices ?? []) {
      if (servedCampaigns.has(id) || refuses[id] !== undefined) continue;
      const reason = whyIneligible(campaign, abilities) ?? (await startServing(campaign));
      if (reason !== undefined) refuses[id] = reason;
      onEvent(
        reason === undefined ? { kind: 'joined', campaign } : { kind: 'refused', campaign, why: reason },
      );
      await unlessAborted(notices.publish(name, notice()), signal).catch(() => undefined);
    }
    for (const [id, one] of servedCampaigns) {
      if (campaignNotices === undefined || campaignNotices.has(id)) continue;
      servedCampaigns.delete(id);
      onEvent({ kind: 'left', campaign: one.campaign });
      void leave(one);
    }
    await sleepUnlessAborted(500, signal);
  }
  // Finish the batches in progress and return their results.
  await Promise.all([...servedCampaigns.values()].map(leave));
  rmSync(resultsFolder, { recursive: true, force: true });
  localController.abort();
  await unlessAborted(posted, server.lostSignal);
  if (server.lostSignal.aborted) throw server.lostSignal.reason as QueueUnusable;

  /** Returns why the worker cannot run the campaign's tests, if it cannot. */
  async function startServing(campaign: CampaignNotice): Promise<string | undefined> {
    if (campaign.tests === undefined) return void servedCampaigns.set(campaign.id, servePlan(campaign));
    try {
      const tests = await serveTests(campaign.tests, {
        name,
        programs: abilities.programs!,
        jobs: threads,
        signal,
      });
      const worker = takeJobs(campaign, threads, async ({ data }) => {
        if (data.kind !== 'test')
          throw new server.bull.UnrecoverableError('received a plan instead of a test');
        const run = new AbortController();
        const abort = (): void => run.abort();
        signal.addEventListener('abort', abort, { once: true });
        if (signal.aborted) abort();
        const result = await tests
          .run(data.testCase, run.signal)
          .finally(() => signal.removeEventListener('abort', abort));
        onEvent({ kind: 'done', seeds: 1 });
        return result;
      });
      return void servedCampaigns.set(campaign.id, { campaign, worker, close: tests.close });
    } catch (error) {
      return error instanceof Error ? error.message : String(error);
    } finally {
      last = performance.now();
    }
  }

  function servePlan(campaign: CampaignNotice): ServedCampaign {
    const { limit, fallback, project } = campaign;
    const isCheap = selectTrialRunner(campaign).cost === 'thread';
    // Run a JavaScript system on real processes one seed at a time, because concurrent runs would disturb the timing.
    const jobs = isCheap || project !== undefined ? threads : 1;
    const pool = isCheap
      ? startThreads({ threads, limit, memory: options.memory })
      : createSeedProcessPool({ jobs, limit, fallback, resultsFolder, reproduce: () => [] });
    // A batch is held until its slowest seed ends, so a worker takes twice as many seeds as it has threads, and one more
    // batch to cover the round trip to Redis.
    const concurrency = isCheap ? Math.ceil((2 * threads) / SEEDS_PER_BATCH) + 1 : jobs;
    const worker = takeJobs(campaign, concurrency, (job) => answer(job, campaign, pool));
    return { campaign, worker, close: () => pool.close() };
  }

  function takeJobs(
    campaign: CampaignNotice,
    concurrency: number,
    answerJob: (job: Job<JobPayload, JobResult>) => Promise<JobResult>,
  ): ServedCampaign['worker'] {
    const worker = new server.bull.Worker<JobPayload, JobResult>(
      queueNameOf(campaign.id),
      async (job, token) => {
        busy++;
        try {
          return await answerJob(job);
        } catch (error) {
          if (!options.signal.aborted) throw error;
          // A shutdown is not the batch's fault, so requeue the batch without using up an attempt.
          await job.moveToWait(token);
          throw new server.bull.WaitingError();
        } finally {
          busy--;
          last = performance.now();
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

  async function leave({ worker, close }: ServedCampaign): Promise<void> {
    await unlessAborted(worker.close(server.lostSignal.aborted), server.lostSignal).catch(() => undefined);
    await close();
  }

  async function answer(
    job: Job<JobPayload, JobResult>,
    campaign: CampaignNotice,
    pool: SeedRunnerPool,
  ): Promise<JobResult> {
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
    /** Serializes a plan with its paths mapped back to the machine that started the campaign. */
    const returned = (plan: Plan): string =>
      serializePlan(
        campaign.project && abilities.programs
          ? relocatePlan(plan, abilities.programs, campaign.project)
          : plan,
      );
    const isCheap = selectTrialRunner(campaign).cost === 'thread';
    if (data.kind !== 'seeds') {
      const task = { kind: data.kind, plan: fitted(data.plan), out: join(resultsFolder, randomUUID()) };
      try {
        const run = await (isCheap ? runInThread(task, options.memory, giveUp) : makeRunFolder(task, signal));
        if (!isCheap) signal.throwIfAborted();
        return { kind: 'run', run: run && { ...run, plan: returned(deserializePlan(run.plan)) } };
      } finally {
        rmSync(task.out, { recursive: true, force: true });
      }
    }
    const run = async (plan: Plan): Promise<SeedResult> => {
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
        plan: returned({ ...plan, host }),
      };
      rmSync(path, { recursive: true, force: true });
      return { outcome, ...(packed && { run: packed }) };
    };
    const results = await Promise.all(data.plans.map((text) => run(fitted(text))));
    onEvent({ kind: 'done', seeds: results.length });
    return { kind: 'seeds', results };
  }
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
