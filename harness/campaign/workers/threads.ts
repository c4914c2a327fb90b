/**
 * Runs seeds on worker threads. If a thread dies or is terminated, only its seed is affected: the seed's outcome
 * reports the cause, and the next seed gets a new thread.
 *
 * A thread needs seconds to load and optimize its code, and many searches end sooner. So the pool begins with one thread,
 * which also records and shrinks a failure.
 */
import { availableParallelism } from 'node:os';
import { setFlagsFromString } from 'node:v8';
import pLimit from 'p-limit';
import type { Plan } from '../../plan/index.ts';
import { builtModule } from '../../../platform/node/built.ts';
import { describeBusyPlace, type CodeFrame } from '../../../platform/node/busy-stack.ts';
import type * as Precompiled from '../../../platform/node/precompiled.ts';
import { withHostLimit, type JudgedSeed, type PlanSubject } from '../outcome.ts';
import { createConfirmation, type ThreadOutcome, type ThreadPlan } from './repetition.ts';
import type * as SeedWorker from './seed-worker.ts';
import { isOutOfMemory, TaskThread, type TaskEnd, type TaskOptions } from './task-thread.ts';

const WORKER_MODULE = builtModule(import.meta.url, 'seed-worker');

/** Memory limit of a simulation thread in bytes, far more than any in-memory run needs. */
export const THREAD_MEMORY_BYTES = 2 ** 31;

const TICK_MS = 1000;
/** What it costs to warm up a thread, in CPU ms. A search that has used less is still short. */
const WARM_UP_MS = 3000;
/** The garbage collector is tuned after so many CPU ms, because that makes V8 reject all cached code. */
const TUNING_MS = 8000;
/** A seed that has used so many CPU ms is asked what it is doing. */
const SLOW_SEED_MS = 10_000;

/** The outcome of a seed that the search has made longer, and that then exceeded the time limit. That is no fault of the system. */
const ABANDONED = withHostLimit<JudgedSeed>(
  {
    kind: 'judged',
    verdict: 'unknown',
    isSkipped: true,
    findings: [],
    undecided: [],
    virtual: 0,
    ops: 0,
    events: 0,
    marks: {},
    faults: [],
  },
  'long seeds',
  'a seed that the search had made longer than the plan was abandoned at the time limit',
  'raise --limit to finish such seeds, or fix their length with --time',
);

export interface ThreadsOptions {
  readonly threads: number;
  /** Timeout per seed in ms of wall time, excluding the wait for a thread. */
  readonly limit: number;
  /** Memory limit per thread, in bytes. */
  readonly memory: number;
  /** The most seeds that will run. */
  readonly seeds?: number | undefined;
  /** The time that the user has given a seed, if the search may exceed it for a slow system. */
  readonly time?: number | undefined;
  /** URL of a built module that takes a plan and returns a `Judged`. */
  readonly worker?: URL;
}

export interface SeedRunnerPool extends PlanSubject {
  /** Terminates all threads immediately. */
  close(): Promise<void>;
}

type Tasks = Omit<typeof SeedWorker, 'default'>;

export interface SeedThreadPool extends SeedRunnerPool {
  /** Runs another export of `seed-worker.ts`, in a warm thread unless earlier seeds may have left state in it. */
  perform<Name extends keyof Tasks>(
    task: Name,
    input: Parameters<Tasks[Name]>[0],
    options: Omit<TaskOptions, 'limit'>,
  ): Promise<TaskEnd<Awaited<ReturnType<Tasks[Name]>>>>;
  /** Says where a seed that is taking long is busy. */
  slowSeed(): string | undefined;
}

interface RunningSeed {
  readonly seed: number;
  /** An estimate, because only the process has a CPU clock. */
  cpuMs: number;
  /** The last sample that showed the user's code. A thread whose heap is nearly full is too slow to give one. */
  stack: readonly CodeFrame[];
}

export function createSeedThreadPool(options: ThreadsOptions): SeedThreadPool {
  const { threads, limit, memory, seeds = Infinity, time = Infinity, worker = WORKER_MODULE } = options;
  const idle = [new TaskThread(worker, memory)];
  const all = new Set(idle);
  const running = new Map<TaskThread, RunningSeed>();
  // Queue seeds here, so that waiting does not count against their timeout.
  const whenFree = pLimit(1);
  const confirm = createConfirmation();
  const closing = new AbortController();
  const startCpuMs = processCpuMs();
  let usedMs = 0;
  let finished = 0;
  let confirming = 0;
  let mayKeepState = false;
  let isTuned = false;
  const ticks = setInterval(tick, TICK_MS).unref();

  return {
    run: (plan, signal) =>
      whenFree(async () => {
        if (!isTuned && usedMs >= TUNING_MS) await tune();
        const outcome = await runSeed(plan, signal, false);
        finished++;
        return confirm(outcome, () => runInFreshThread(plan, signal));
      }),
    perform: (task, input, taskOptions) =>
      onThread(mayKeepState, (thread) => thread.run(task, input, withPoolLimits(taskOptions))),
    slowSeed,
    async close() {
      clearInterval(ticks);
      if (!isTuned) await storeThreadCode();
      closing.abort();
      await Promise.all([...all].map((thread) => thread.end()));
    },
  };

  function slowSeed(): string | undefined {
    const slow = [...running.values()].find(({ stack }) => stack.length > 0);
    return slow && `seed ${slow.seed} is busy in ${describeBusyPlace(slow.stack)}`;
  }

  function tick(): void {
    const addedMs = processCpuMs() - startCpuMs - usedMs;
    usedMs += addedMs;

    for (const [thread, seed] of running) {
      const before = Math.floor(seed.cpuMs / SLOW_SEED_MS);
      seed.cpuMs += Math.min(TICK_MS, addedMs / running.size);
      if (thread.hasAdvancedWithin(SLOW_SEED_MS / 2)) seed.stack = [];
      else if (Math.floor(seed.cpuMs / SLOW_SEED_MS) > before)
        void thread.sampleStack().then((stack) => stack.length > 0 && (seed.stack = stack));
    }

    // Until a seed has ended, further threads may only compete with it, or hang as it does.
    const mayHang = finished === 0 && (usedMs < SLOW_SEED_MS + WARM_UP_MS || slowSeed() !== undefined);
    if (usedMs < WARM_UP_MS || mayHang || whenFree.pendingCount === 0 || confirming > 0) return;

    // A further thread pays off only if the work that is left exceeds its warm-up.
    const leftMs = ((seeds - finished) * usedMs) / finished;
    const worthwhile = Math.min(threads, 2 * whenFree.concurrency, Math.floor(leftMs / WARM_UP_MS));
    whenFree.concurrency = Math.max(whenFree.concurrency, worthwhile);
  }

  async function tune(): Promise<void> {
    isTuned = true;
    await storeThreadCode();
    const loader = builtModule(import.meta.url, '../../../platform/node/precompiled');
    ((await import(loader.href)) as typeof Precompiled).storeCodeNow();
    tuneGarbageCollector(threads);
  }

  async function storeThreadCode(): Promise<void> {
    if (finished > 0 && idle.some(({ hasEnded }) => !hasEnded))
      await onThread(false, (thread) =>
        thread.run('storeCode', undefined, { limit, signal: closing.signal }),
      );
  }

  async function runInFreshThread(plan: Plan, signal: AbortSignal): Promise<ThreadOutcome> {
    mayKeepState = true;
    confirming++;
    return runSeed({ ...plan, isConfirmation: true }, signal, true).finally(() => confirming--);
  }

  async function runSeed(plan: ThreadPlan, signal: AbortSignal, isFresh: boolean): Promise<ThreadOutcome> {
    const seed: RunningSeed = { seed: plan.seed, cpuMs: 0, stack: [] };
    const end = await onThread<ThreadOutcome>(
      isFresh,
      (thread) => {
        running.set(thread, seed);
        return thread
          .run<ThreadOutcome>('default', plan, withPoolLimits({ signal }))
          .finally(() => running.delete(thread));
      },
      signal,
    );

    if (end.kind === 'done') return end.result;
    if (end.kind === 'aborted') return end;
    if (end.kind === 'hung') {
      const isLengthened = plan.time > time || plan.scenarios?.includes('long-outage') === true;
      if (end.isAdvancing) return isLengthened ? ABANDONED : { kind: 'hung', limit, isAdvancing: true };
      const stack = end.stack.length > 0 ? end.stack : seed.stack;
      return { kind: 'hung', limit, ...(stack.length > 0 && { stack }) };
    }

    const { error } = end;
    const place = describeBusyPlace(seed.stack);
    if (place !== undefined && isOutOfMemory(error))
      return {
        kind: 'crashed',
        error: `out of memory with a heap of ${memory / 2 ** 20} MiB, while busy in ${place}`,
      };
    return {
      kind: 'crashed',
      error: error instanceof Error ? (error.stack ?? error.message) : String(error),
    };
  }

  function withPoolLimits(given: Omit<TaskOptions, 'limit'>): TaskOptions {
    return { ...given, limit, signal: AbortSignal.any([given.signal, closing.signal]) };
  }

  async function onThread<Result>(
    isFresh: boolean,
    work: (thread: TaskThread) => Promise<TaskEnd<Result>>,
    signal?: AbortSignal,
  ): Promise<TaskEnd<Result>> {
    if (closing.signal.aborted || signal?.aborted === true) return { kind: 'aborted' };
    let thread = isFresh ? undefined : idle.pop();
    while (thread?.hasEnded === true) thread = idle.pop();
    thread ??= new TaskThread(worker, memory);
    all.add(thread);

    const end = await work(thread);
    if (isFresh) await thread.end();
    if (thread.hasEnded) all.delete(thread);
    else idle.push(thread);
    return end;
  }
}

function processCpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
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
