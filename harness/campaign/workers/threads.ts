/**
 * Runs seeds on worker threads. If a thread dies or is terminated, only its seed is affected: the seed's outcome
 * reports the cause, and the next seed gets a new thread.
 */
import { availableParallelism } from 'node:os';
import { setFlagsFromString } from 'node:v8';
import pLimit from 'p-limit';
import type { Plan } from '../../plan/index.ts';
import { builtModule } from '../../../platform/node/built.ts';
import { threadPool } from '../../../platform/node/thread-pool.ts';
import type { PlanSubject } from '../outcome.ts';
import { createConfirmation, type ThreadOutcome, type ThreadPlan } from './repetition.ts';

const WORKER_MODULE = builtModule(import.meta.url, 'seed-worker');

/** Memory limit of a simulation thread in bytes, far more than any in-memory run needs. */
export const THREAD_MEMORY_BYTES = 2 ** 31;

/** A thread needs about this long to warm up, and many searches end sooner. So the threads double at this interval, from one. */
const GROWTH_INTERVAL_MS = 2000;

export interface ThreadsOptions {
  readonly threads: number;
  /** Timeout per seed in ms of wall time, excluding the wait for a thread. */
  readonly limit: number;
  /** Memory limit per thread, in bytes. */
  readonly memory: number;
  /** URL of a built module that takes a plan and returns a `Judged`. */
  readonly worker?: URL;
}

export interface SeedRunnerPool extends PlanSubject {
  /** Terminates all threads immediately. */
  close(): Promise<void>;
}

export function createSeedThreadPool({
  threads,
  limit,
  memory,
  worker = WORKER_MODULE,
}: ThreadsOptions): SeedRunnerPool {
  tuneGarbageCollector(threads);
  const pool = threadPool(worker, threads, memory, 1);
  // Queue seeds here rather than in the pool, so that waiting does not count against their timeout.
  const whenFree = pLimit(1);
  const growth = setInterval(() => {
    if (whenFree.pendingCount > 0 && confirming === 0)
      whenFree.concurrency = Math.min(threads, 2 * whenFree.concurrency);
  }, GROWTH_INTERVAL_MS).unref();
  let confirming = 0;
  const confirm = createConfirmation();
  const closing = new AbortController();
  return {
    run: (plan, signal) =>
      whenFree(async () => confirm(await run(pool, plan, signal), () => runInFreshThread(plan, signal))),
    close() {
      clearInterval(growth);
      closing.abort();
      return pool.destroy();
    },
  };

  async function runInFreshThread(plan: Plan, signal: AbortSignal): Promise<ThreadOutcome> {
    const fresh = threadPool(worker, 1, memory);
    confirming++;
    try {
      return await run(fresh, { ...plan, isConfirmation: true }, AbortSignal.any([signal, closing.signal]));
    } finally {
      confirming--;
      await fresh.destroy();
    }
  }

  async function run(
    threadsToUse: typeof pool,
    plan: ThreadPlan,
    signal: AbortSignal,
  ): Promise<ThreadOutcome> {
    const isAborted = (): boolean => signal.aborted || closing.signal.aborted;
    if (isAborted()) return { kind: 'aborted' };
    const timerController = new AbortController();
    const timer = setTimeout(() => timerController.abort(), limit);
    try {
      return (await threadsToUse.run(plan, {
        signal: AbortSignal.any([signal, timerController.signal]),
      })) as ThreadOutcome;
    } catch (error) {
      if (isAborted()) return { kind: 'aborted' };
      if (timerController.signal.aborted) return { kind: 'hung', limit };
      return {
        kind: 'crashed',
        error: error instanceof Error ? (error.stack ?? error.message) : String(error),
      };
    } finally {
      clearTimeout(timer);
    }
  }
}

/** Tunes the garbage collector. V8 supports these flags only per process, not per thread. */
function tuneGarbageCollector(threads: number): void {
  // V8 would allocate histories in the old generation, although a history is garbage as soon as its seed ends.
  setFlagsFromString('--no-allocation-site-pretenuring');
  // Make full collections rare. Each one discards the compiled code of a seed's closures, and by default V8 runs one
  // every few seconds.
  setFlagsFromString('--heap-growing-percent=300');
  // Keep the bytecode of rarely used functions, such as those of rare faults, because later seeds need it again.
  setFlagsFromString('--no-flush-bytecode');
  if (threads < availableParallelism()) return;
  // The collector's helper threads only help if a core is free.
  setFlagsFromString('--no-parallel-scavenge');
  setFlagsFromString('--no-concurrent-array-buffer-sweeping');
}
