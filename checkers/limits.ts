/**
 * Enforces a time or memory limit on checkers that run in the caller's thread, as those of the test matchers do.
 * `faultline check` terminates a worker thread instead.
 */
import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { createContext, runInContext, runInNewContext, type Context } from 'node:vm';
import { OutOfBudget } from './budget.ts';

export interface Limits {
  /** The deadline, as a `performance.now()` value. */
  readonly deadline?: number | undefined;
  /** Bytes that the checkers may add to the process. */
  readonly memory?: number | undefined;
}

/** Extra time after the deadline, in which a checker that enforces the deadline itself can report its findings. */
const GRACE_MS = 700;

/** Only code that runs in a `vm` context can be given a timeout. Creating a context costs more than a small check. */
let taskContext: Context | undefined;

export class LimitWatch {
  readonly #deadline: number;
  readonly #memory: number;
  readonly #baseline = bytesInUse();
  /** The memory usage that triggers the next garbage collection, which measures the live size. */
  #threshold: number;

  constructor({ deadline = Infinity, memory = Infinity }: Limits) {
    this.#deadline = deadline + GRACE_MS;
    this.#memory = this.#threshold = memory;
  }

  /** Returns the error for a limit that is exceeded. */
  exceededLimit(): OutOfBudget | undefined {
    if (performance.now() > this.#deadline) return new OutOfBudget('time');
    if (this.#memory === Infinity || bytesInUse() - this.#baseline <= this.#threshold) return undefined;
    setFlagsFromString('--expose-gc');
    (runInNewContext('gc') as () => void)();
    const usedBytes = bytesInUse() - this.#baseline;
    this.#threshold = Math.max(this.#memory, usedBytes + this.#memory / 10);
    return usedBytes > this.#memory ? new OutOfBudget('memory') : undefined;
  }

  /** Runs synchronous code, and terminates it at the deadline by throwing `OutOfBudget`. */
  run<T>(task: () => T): T {
    if (this.#deadline === Infinity) return task();
    const timeout = Math.ceil(Math.min(Math.max(this.#deadline - performance.now(), 100), 2 ** 31 - 1));
    taskContext ??= createContext();
    taskContext['task'] = task;
    try {
      return runInContext('task()', taskContext, { timeout }) as T;
    } catch (error) {
      const isTimeout = (error as { code?: unknown } | null)?.code === 'ERR_SCRIPT_EXECUTION_TIMEOUT';
      throw isTimeout ? new OutOfBudget('time') : error;
    } finally {
      // The task refers to the whole history.
      taskContext['task'] = undefined;
    }
  }
}

function bytesInUse(): number {
  const { used_heap_size: heap, external_memory: external } = getHeapStatistics();
  return heap + external;
}

/** The minimum time for a search, even if reading used up the time limit. Enough for most small histories. */
const MIN_SEARCH_MS = 100;

/** Returns what is left of `timeout` before `deadline`, in milliseconds. */
export function timeLeft(timeout: number, deadline = Infinity): number {
  return Math.min(timeout, Math.max(MIN_SEARCH_MS, Math.round(deadline - performance.now())));
}
