/** Starts a runner for seeds: worker threads for simulations, or child processes for other hosts. */
import type { Trial } from '../../run/plan/trial/index.ts';
import { createSeedProcessPool, type ProcessesOptions } from './processes.ts';
import { createSeedThreadPool, THREAD_MEMORY_BYTES, type SeedRunnerPool } from './threads.ts';

export function seedRunner({ cost }: Pick<Trial, 'cost'>, options: ProcessesOptions): SeedRunnerPool {
  if (cost === 'processes') return createSeedProcessPool(options);
  return createSeedThreadPool({ threads: options.jobs, limit: options.limit, memory: THREAD_MEMORY_BYTES });
}
