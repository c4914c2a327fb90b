/**
 * Fixes the seed of property tests, so that a new failure is caused by a code change and not by chance. `SEED=7 npm
 * test` uses another seed.
 */
import { configureGlobal, readConfigureGlobal } from 'fast-check';

configureGlobal({ ...readConfigureGlobal(), seed: Number(process.env['SEED'] ?? 1) });

/** Returns the number of random cases: `quick` in `npm test`, and `all` in `npm run test:deep`. */
export function caseCount(all: number, quick = Math.ceil(all / 25)): number {
  return process.env['FAULTLINE_TESTS'] === 'quick' ? quick : all;
}
