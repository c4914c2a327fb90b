/** A pool of worker threads that run the default export of one built module for each task. */
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import { compiledFile } from './built.ts';

const THREAD_SCRIPT = fileURLToPath(compiledFile(import.meta.url, 'thread.cjs'));

export interface ThreadPool {
  /** Runs a task. Rejects if the task throws or its thread exits. An exited thread is replaced for the next task. */
  run(task: unknown, options?: { signal?: AbortSignal }): Promise<unknown>;
  /** Terminates all threads immediately. */
  destroy(): Promise<void>;
}

/**
 * Size of the young generation, MB: large enough that most objects of a seed are dead at the next collection, which
 * copies the live ones.
 */
const YOUNG_GENERATION_MB = 192;

/** `memory` is the heap limit of each thread, in bytes. Beyond the `initial` ones, threads start as tasks need them. */
export function threadPool(module: URL, threads: number, memory: number, initial = threads): ThreadPool {
  // Loaded on first use, because most checks start no thread.
  const { Piscina } = createRequire(import.meta.url)('piscina') as typeof import('piscina');
  const pool = new Piscina({
    filename: THREAD_SCRIPT,
    workerData: module.href,
    minThreads: initial,
    idleTimeout: Infinity,
    maxThreads: threads,
    execArgv: [],
    recordTiming: false,
    resourceLimits: {
      maxOldGenerationSizeMb: Math.ceil(memory / 2 ** 20),
      maxYoungGenerationSizeMb: YOUNG_GENERATION_MB,
    },
  });
  // Ignore errors from idle threads. If the problem persists, the next task reports it.
  pool.on('error', () => {});
  return pool;
}
