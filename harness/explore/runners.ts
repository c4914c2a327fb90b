/** Starts a runner for seeds: worker threads for simulations, or child processes for other hosts. */
import type { Trial } from '../trial/index.ts';
import { seedProcesses, type ProcessesOptions } from './processes.ts';
import { seedThreads, THREAD_MEMORY_BYTES, type Threads } from './threads.ts';

export function seedRunner({ cost }: Pick<Trial, 'cost'>, options: ProcessesOptions): Threads {
  if (cost === 'processes') return seedProcesses(options);
  return seedThreads({ threads: options.jobs, limit: options.limit, memory: THREAD_MEMORY_BYTES });
}
