import { availableParallelism } from 'node:os';
import type { SeedDefaults } from '../../options/seed-options.ts';

/** The default options of `faultline exec`. */
export const EXEC_DEFAULTS: SeedDefaults = {
  jobs: availableParallelism(),
  timeout: 3_600_000,
  limit: 10_000,
  holds: true,
};
