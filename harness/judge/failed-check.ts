/** Detects checks that failed with an internal error. Their `unknown` verdict says nothing about the history. */
import { detailsOf, thrownErrorOf } from '../../checkers/details.ts';
import type { CheckResult } from '../../checkers/types.ts';

/** Returns the error of the first check that crashed, or undefined. */
export function firstCheckCrash(
  checks: readonly Pick<CheckResult, 'checker' | 'details'>[],
): Error | undefined {
  for (const check of checks) {
    const { checker } = check;
    const { error, stack } = thrownErrorOf(check) ?? {};
    const keys = (detailsOf([check], 'linearizable') ?? detailsOf([check], 'draws'))?.keys;
    const errorMessage = error ?? keys?.find(({ reason }) => reason?.kind === 'internal')?.reason?.message;
    if (errorMessage === undefined) continue;
    const failure = new Error(`the check "${checker}" failed: ${errorMessage}`);
    failure.stack = stack ?? '';
    failure.name = /^\w+/.exec(failure.stack)?.[0] ?? failure.name;
    return failure;
  }
  return undefined;
}
