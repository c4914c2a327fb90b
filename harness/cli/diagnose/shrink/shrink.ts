/** Implements `faultline shrink`. */
import { findRecording } from '../../../diagnose/recording/locate.ts';
import type { ExitCode } from '../../exit-codes.ts';
import { parseBudget } from '../../options/budget-option.ts';
import type { ShrinkCliOptions } from './options.ts';
import { shrinkPlanOrRun } from './shrink-plan.ts';
import { shrinkStoredSeed } from './shrink-seed.ts';

export function shrink(path: string, options: ShrinkCliOptions): Promise<ExitCode> {
  const budget = parseBudget(options.budget);
  const stored = findRecording(path, options);
  return stored?.kind === 'seed'
    ? shrinkStoredSeed(path, budget, options)
    : shrinkPlanOrRun(path, stored?.run, budget, options);
}
