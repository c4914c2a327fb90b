/**
 * Seeds on worker threads. A thread that dies or is ended takes its seed with it and nothing else: the seed
 * is told what became of it, and the next one gets a new thread.
 */
import { availableParallelism } from 'node:os';
import { setFlagsFromString } from 'node:v8';
import pLimit from 'p-limit';
import type { Plan } from '../plan/index.ts';
import { builtModule } from '../built.ts';
import { threadPool } from '../thread-pool.ts';
import type { SeedRunner } from './explore.ts';
import type { SeedOutcome } from './outcome.ts';

const WORKER = builtModule(import.meta.url, 'seed-worker');

/** What a thread that simulates may hold, bytes: far more than any run in memory needs. */
export const THREAD_MEMORY = 2 ** 31;

export interface ThreadsOptions {
  readonly threads: number;
  /** Wall time that one seed may take once it has a thread, ms. */
  readonly limit: number;
  /** How much a thread may hold, bytes. */
  readonly memory: number;
  /** A built module that takes a plan and gives a `Judged`. */
  readonly worker?: URL;
}

export interface Threads extends SeedRunner {
  /** Ends every thread at once. */
  close(): Promise<void>;
}

export function seedThreads({ threads, limit, memory, worker = WORKER }: ThreadsOptions): Threads {
  tuneCollector(threads);
  const pool = threadPool(worker, threads, memory);
  // Seeds wait here and not in the pool, so that waiting does not count against their limit.
  const whenFree = pLimit(threads);
  let isClosed = false;
  return {
    run: (plan, signal) => whenFree(run, plan, signal),
    close() {
      isClosed = true;
      return pool.destroy();
    },
  };

  async function run(plan: Plan, signal: AbortSignal): Promise<SeedOutcome> {
    const isAborted = (): boolean => signal.aborted || isClosed;
    if (isAborted()) return { kind: 'aborted' };
    const late = new AbortController();
    const timer = setTimeout(() => late.abort(), limit);
    try {
      return (await pool.run(plan, { signal: AbortSignal.any([signal, late.signal]) })) as SeedOutcome;
    } catch (error) {
      if (isAborted()) return { kind: 'aborted' };
      if (late.signal.aborted) return { kind: 'hung', limit };
      return {
        kind: 'crashed',
        error: error instanceof Error ? (error.stack ?? error.message) : String(error),
      };
    } finally {
      clearTimeout(timer);
    }
  }
}

/** V8 has these settings only for the whole process; a thread can't be started with its own. */
function tuneCollector(threads: number): void {
  // A history looks long-lived to V8, which then allocates it among the old objects; but it dies with its seed.
  setFlagsFromString('--no-allocation-site-pretenuring');
  // A full collection drops the compiled code of a seed's closures, which V8 leaves out of the cost: left to itself, it
  // starts one every few seconds.
  setFlagsFromString('--heap-growing-percent=300');
  // The code of a rare fault is needed again in a later seed.
  setFlagsFromString('--no-flush-bytecode');
  if (threads < availableParallelism()) return;
  // The collector's helper threads are a gain only where a core is free.
  setFlagsFromString('--no-parallel-scavenge');
  setFlagsFromString('--no-concurrent-array-buffer-sweeping');
}
