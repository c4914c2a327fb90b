/** Worker threads that each run the default export of one built module, task by task. */
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import { builtModule } from './built.ts';

const THREAD = fileURLToPath(builtModule(import.meta.url, 'thread', '.cjs'));

export interface ThreadPool {
  /** Rejects with what the task threw, or with the end of its thread; the next task gets a new one. */
  run(task: unknown, options?: { signal?: AbortSignal }): Promise<unknown>;
  /** Ends every thread at once. */
  destroy(): Promise<void>;
}

/**
 * Size of the young generation, MB: large enough that most objects of a seed are dead at the next collection, which
 * copies the live ones.
 */
const YOUNG = 192;

/** `memory` is the heap that one thread may have, bytes. */
export function threadPool(module: URL, threads: number, memory: number): ThreadPool {
  // Loaded on first use, because most checks start no thread.
  const { Piscina } = createRequire(import.meta.url)('piscina') as typeof import('piscina');
  const pool = new Piscina({
    filename: THREAD,
    workerData: module.href,
    minThreads: threads,
    maxThreads: threads,
    execArgv: [],
    recordTiming: false,
    resourceLimits: {
      maxOldGenerationSizeMb: Math.ceil(memory / 2 ** 20),
      maxYoungGenerationSizeMb: YOUNG,
    },
  });
  // A thread that dies with no task on it; the next task says so if it goes on.
  pool.on('error', () => {});
  return pool;
}
