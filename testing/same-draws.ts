/**
 * Random tests draw the same cases each time, so that a change is to blame for what fails after it;
 * `SEED=7 npm test` draws others.
 */
import { configureGlobal, readConfigureGlobal } from 'fast-check';

configureGlobal({ ...readConfigureGlobal(), seed: Number(process.env['SEED'] ?? 1) });

/** How many of `all` cases a random test draws: a tenth in `npm test`, every one in `npm run test:deep`. */
export function draws(all: number): number {
  return process.env['FAULTLINE_TESTS'] === 'quick' ? Math.ceil(all / 10) : all;
}
