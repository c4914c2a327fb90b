/**
 * Queue client: submits seeds to BullMQ in batches and returns each seed's outcome once.
 *
 * BullMQ reassigns a batch if its worker disappears, so a batch may run twice. The first result for a pending batch is
 * used. A Redis server with an append-only log can lose its last second of writes, so missing batches are resubmitted.
 */
import type { Job, Queue } from 'bullmq';
import { createHash } from 'node:crypto';
import { setMaxListeners } from 'node:events';
import type { PlanSubject, SeedOutcome } from '../../outcome.ts';
import { unlessAborted } from '../../../../platform/node/grace.ts';
import type { Plan } from '../../../plan/index.ts';
import type { TestCase } from '../../../run/command/engine.ts';
import { selectTrialRunner } from '../../../run/plan/trial/index.ts';
import { WorkerRegistry, sleepUnlessAborted } from './worker-registry.ts';
import { QueueUnusable, describeConnectionError, type Server } from './redis.ts';
import {
  SEEDS_PER_BATCH,
  serializePlan,
  queueNameOf,
  type CampaignNotice,
  type PackedRun,
  type JobResult,
  type SeedResult,
  type JobPayload,
  type TestResult,
  type WorkerNotice,
} from './wire.ts';

export interface QueueClientOptions {
  readonly server: Server;
  readonly campaign: CampaignNotice;
  /** Called when a worker refuses the campaign. */
  readonly onRefusal: (worker: string, reason: string) => void;
  /** Saves the packed folder of a run on processes that was not valid, and returns its local path. */
  readonly onRun?: (plan: Plan, run: PackedRun) => string;
}

/** Polling interval for finished jobs, far shorter than a batch takes. */
const POLL_INTERVAL_MS = 50;
/** Interval at which to verify that a pending job still exists. */
const JOB_CHECK_INTERVAL_MS = 5000;
/** How long to retry adding a job while the server is full or busy. */
const ADD_RETRY_TIMEOUT_MS = 15_000;

type JobOutcome = JobResult | Error | { readonly kind: 'aborted' };

interface OutstandingJob {
  readonly work: JobPayload;
  readonly isUrgent: boolean;
  lastCheckedAt: number;
  isWithdrawn?: boolean;
  readonly settle: (result: JobOutcome) => void;
}

interface WaitingSeed {
  readonly plan: Plan;
  readonly signal: AbortSignal;
  readonly onOutcome: (outcome: SeedOutcome) => void;
}

export class QueueClient implements PlanSubject {
  readonly #options: QueueClientOptions;
  readonly #queue: Queue;
  readonly #workerRegistry: WorkerRegistry<WorkerNotice>;
  readonly #endController = new AbortController();
  readonly #failureController = new AbortController();
  readonly #outstandingJobs = new Map<string, OutstandingJob>();
  readonly #refusedWorkers = new Set<string>();
  readonly #backgroundLoops: readonly Promise<void>[];
  #waitingSeeds: WaitingSeed[] = [];
  #workers = 0;
  #cores = 0;
  #peakWorkers = 0;

  constructor(options: QueueClientOptions) {
    this.#options = options;
    const { server, campaign } = options;
    this.#queue = new server.bull.Queue(queueNameOf(campaign.id), {
      connection: server.client,
      skipVersionCheck: true,
      // BullMQ copies every result into a stream of events, which nothing reads.
      streams: { events: { maxLen: 0 } },
      // Keep finished jobs in Redis until their results are fetched.
      defaultJobOptions: { removeOnComplete: false, removeOnFail: false, attempts: 3 },
    });
    this.#queue.on('error', () => undefined); // ignore: the queue's commands reject with the same errors
    server.lostSignal.addEventListener('abort', () => this.#failAll(server.lostSignal.reason), {
      once: true,
    });
    this.#workerRegistry = new WorkerRegistry(server.client, 'workers');
    const notices = new WorkerRegistry<CampaignNotice>(server.client, 'campaigns');
    this.#backgroundLoops = [
      notices.keepRenewing(
        campaign.id,
        () => campaign,
        this.#endController.signal,
        (error) => this.#failAll(error),
      ),
      this.#fetchAnswers(),
      this.#lookForWorkers(),
    ];
  }

  /** Aborts, with the reason, when the queue becomes unusable. */
  get failureSignal(): AbortSignal {
    return this.#failureController.signal;
  }

  /** Peak number of worker cores serving the campaign. */
  get cores(): number {
    return this.#peakWorkers;
  }

  /** Number of workers and cores currently serving the campaign. */
  get workers(): { readonly count: number; readonly cores: number } {
    return { count: this.#workers, cores: this.#cores };
  }

  run(plan: Plan, signal: AbortSignal): Promise<SeedOutcome> {
    if (signal.aborted) return Promise.resolve({ kind: 'aborted' });
    return new Promise((resolve) => {
      const onOutcome = (outcome: SeedOutcome): void => {
        signal.removeEventListener('abort', abort);
        resolve(outcome);
      };
      const abort = (): void => onOutcome({ kind: 'aborted' });
      setMaxListeners(0, signal); // lift the limit: each pending seed adds a listener
      signal.addEventListener('abort', abort, { once: true });
      if (this.#waitingSeeds.push({ plan, signal, onOutcome }) === 1)
        setImmediate(() => this.#sendWaitingSeeds());
    });
  }

  /** Returns undefined if the case is aborted or withdrawn. Rejects with `QueueUnusable` if no worker can run it. */
  async runTest(testCase: TestCase, signal: AbortSignal): Promise<TestResult | undefined> {
    const id = `test-${createHash('sha256').update(JSON.stringify(testCase)).digest('hex').slice(0, 16)}`;
    const answer = this.#submitJob(id, { kind: 'test', testCase });
    const outstandingJob = this.#outstandingJobs.get(id)!;
    const result = await unlessAborted(answer, signal);
    outstandingJob.isWithdrawn = true;
    if (result instanceof Error) throw new QueueUnusable(result.message);
    return result?.kind === 'test' ? result : undefined;
  }

  /**
   * Asks a worker to record or shrink `plan`, and returns the run folder if the worker produced one.
   * Rejects with `QueueUnusable` if the job fails.
   */
  async requestRunFolder(
    kind: 'record' | 'shrink',
    plan: Plan,
    signal: AbortSignal,
  ): Promise<PackedRun | undefined> {
    const request = this.#submitJob(
      `${kind}-${plan.name}-${plan.seed}`,
      { kind, plan: serializePlan(plan) },
      true,
    );
    const result = await unlessAborted(request, AbortSignal.any([signal, this.failureSignal]));
    if (result instanceof Error) throw new QueueUnusable(result.message);
    return result?.kind === 'run' ? result.run : undefined;
  }

  /** Cancels the seeds requested so far, except those that a worker is running or has finished. */
  withdraw(): void {
    for (const outstandingJob of this.#outstandingJobs.values())
      outstandingJob.isWithdrawn =
        outstandingJob.work.kind === 'seeds' || outstandingJob.work.kind === 'test';
  }

  /** If `isOver`, deletes the queue from Redis. Otherwise keeps it for a resume. */
  async close(isOver: boolean): Promise<void> {
    this.#endController.abort();
    if (this.#failureController.signal.aborted) return;
    const { lostSignal } = this.#options.server;
    await unlessAborted(Promise.all(this.#backgroundLoops), lostSignal);
    if (isOver)
      await unlessAborted(this.#queue.obliterate({ force: true }), lostSignal).catch(() => undefined);
  }

  #sendWaitingSeeds(): void {
    const waiting = this.#waitingSeeds;
    this.#waitingSeeds = [];
    const size = selectTrialRunner(this.#options.campaign).cost === 'thread' ? SEEDS_PER_BATCH : 1;
    for (let at = 0; at < waiting.length; at += size) void this.#sendBatch(waiting.slice(at, at + size));
  }

  async #sendBatch(batch: readonly WaitingSeed[]): Promise<void> {
    const plans = batch.map(({ plan }) => serializePlan(plan));
    // Derive the id from the plans, so that a resumed campaign reuses a job that may already have finished.
    const id = createHash('sha256').update(plans.join()).digest('hex').slice(0, 16);
    const answer = this.#submitJob(`seeds-${id}`, { kind: 'seeds', plans });
    const outstandingJob = this.#outstandingJobs.get(`seeds-${id}`)!;
    // Withdraw an aborted batch of runs on processes, which would occupy a worker for many seconds and delay shrinking.
    if (selectTrialRunner(this.#options.campaign).cost === 'processes')
      batch[0]!.signal.addEventListener('abort', () => (outstandingJob.isWithdrawn = true), { once: true });
    const result = await answer;
    for (const [at, { plan, signal, onOutcome }] of batch.entries())
      if (!signal.aborted) onOutcome(this.#extractSeedOutcome(plan, result, at));
  }

  #extractSeedOutcome(plan: Plan, result: JobOutcome, at: number): SeedOutcome {
    if (result instanceof Error) return { kind: 'crashed', error: result.message };
    if (result.kind === 'aborted') return result;
    const one: SeedResult | undefined = result.kind === 'seeds' ? result.results[at] : undefined;
    if (one === undefined) return { kind: 'crashed', error: 'a worker gave no answer for this seed' };
    const { outcome, run } = one;
    if (outcome.kind !== 'judged' && outcome.kind !== 'crashed') return outcome;
    // Drop `folder`, which is a path on the worker's machine.
    const { folder: _, ...rest } = outcome;
    const folder = run && this.#options.onRun?.(plan, run);
    return folder === undefined ? rest : { ...rest, folder };
  }

  #submitJob(id: string, work: JobPayload, isUrgent = false): Promise<JobOutcome> {
    return new Promise((settle) => {
      this.#outstandingJobs.set(id, { work, isUrgent, settle, lastCheckedAt: performance.now() });
      void this.#addJobWithRetry(id, work, isUrgent);
    });
  }

  /** Adds a job. Has no effect if the job already exists. */
  async #addJobWithRetry(jobId: string, work: JobPayload, lifo: boolean): Promise<void> {
    const begin = performance.now();
    while (!this.#endController.signal.aborted) {
      try {
        await this.#queue.add(work.kind, work, { jobId, lifo });
        return;
      } catch (error) {
        const isFull = /OOM|MISCONF|LOADING|BUSY/.test(String(error));
        if (!isFull || performance.now() - begin > ADD_RETRY_TIMEOUT_MS) return this.#failAll(error);
        await sleepUnlessAborted(1000, this.#endController.signal);
      }
    }
  }

  async #fetchAnswers(): Promise<void> {
    const { signal } = this.#endController;
    while (!signal.aborted) {
      try {
        const done = await this.#queue.getRanges(['completed', 'failed'], 0, -1, true);
        // Fetch only the awaited results. After --resume, the seeds of other results may still be requested.
        const awaited = done.filter((id) => this.#outstandingJobs.has(id));
        if ((await Promise.all(awaited.map((id) => this.#fetchResult(id)))).includes(true)) continue;
        await this.#removeWithdrawn();
        await this.#resubmitLostJobs();
      } catch (error) {
        if (!signal.aborted && !/LOADING|BUSY|Connection is closed/.test(String(error))) this.#failAll(error);
      }
      await sleepUnlessAborted(POLL_INTERVAL_MS, signal);
    }
  }

  /** Fetches a job's result. Returns false if the result is missing because the server lost it in a restart. */
  async #fetchResult(id: string): Promise<boolean> {
    const job = (await this.#queue.getJob(id)) as Job<JobPayload, JobResult | null> | undefined;
    if (job?.finishedOn === undefined) return false;
    const outstandingJob = this.#outstandingJobs.get(id);
    this.#outstandingJobs.delete(id);
    // BullMQ keeps the reason of a failed attempt even when a later one succeeds.
    outstandingJob?.settle(job.returnvalue ?? new Error(`a worker failed: ${job.failedReason}`));
    // Remove the job only after its result is in the journal, from which a resume reads it.
    await new Promise((resolve) => setImmediate(resolve));
    await job.remove();
    return true;
  }

  /**
   * Removes the cancelled jobs that no worker is running. Removes the newest first, so that the seeds that do run are
   * consecutive.
   */
  async #removeWithdrawn(): Promise<void> {
    for (const [id, outstandingJob] of [...this.#outstandingJobs].reverse()) {
      if (!outstandingJob.isWithdrawn) continue;
      const state = await this.#queue.getJobState(id);
      // Without any live worker, an active job is abandoned: only workers detect stalled jobs.
      const isUnattended = state === 'waiting' || (state === 'active' && this.#workers === 0);
      // `remove` returns 0 if a worker has locked the job in the meantime.
      if (!isUnattended || (await this.#queue.remove(id)) === 0) continue;
      this.#outstandingJobs.delete(id);
      outstandingJob.settle({ kind: 'aborted' });
    }
  }

  /** Resubmits pending jobs that the server has lost. */
  async #resubmitLostJobs(): Promise<void> {
    const now = performance.now();
    for (const [id, outstandingJob] of this.#outstandingJobs) {
      if (now - outstandingJob.lastCheckedAt < JOB_CHECK_INTERVAL_MS) continue;
      outstandingJob.lastCheckedAt = now;
      if ((await this.#queue.getJobState(id)) === 'unknown' && this.#outstandingJobs.has(id))
        await this.#addJobWithRetry(id, outstandingJob.work, outstandingJob.isUrgent);
    }
  }

  async #lookForWorkers(): Promise<void> {
    const { campaign, onRefusal } = this.#options;
    while (!this.#endController.signal.aborted) {
      try {
        const all = [...(await this.#workerRegistry.read()).values()];
        const serving = all.filter(({ serves }) => serves.includes(campaign.id));
        this.#workers = serving.length;
        this.#cores = serving.reduce((sum, { cores }) => sum + cores, 0);
        this.#peakWorkers = Math.max(this.#peakWorkers, this.#cores);
        for (const { name, refuses } of all) {
          const reason = refuses[campaign.id];
          if (reason === undefined || this.#refusedWorkers.has(name)) continue;
          this.#refusedWorkers.add(name);
          onRefusal(name, reason);
        }
      } catch {
        // `#fetchAnswers` reports the error.
      }
      await sleepUnlessAborted(1000, this.#endController.signal);
    }
  }

  #failAll(error: unknown): void {
    if (this.#endController.signal.aborted) return;
    const { displayUrl } = this.#options.server;
    this.#failureController.abort(
      error instanceof QueueUnusable ? error : new QueueUnusable(describeConnectionError(error, displayUrl)),
    );
  }
}
