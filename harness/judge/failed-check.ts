/** Detects checks that failed with an internal error. Their `unknown` verdict says nothing about the history. */
import type { LinearizableDetails } from '../../checkers/linearizable/linearizable.ts';
import type { CheckResult } from '../../checkers/types.ts';

/** Returns the error of the first check that crashed, or undefined. */
export function firstCheckCrash(
  checks: readonly Pick<CheckResult, 'checker' | 'details'>[],
): Error | undefined {
  for (const { checker, details } of checks) {
    // Each checker documents the shape of its details. `CheckerSet` supplies those of a checker that threw.
    const { error, stack, keys } = (details ?? {}) as Partial<LinearizableDetails & ThrownError>;
    const inThread = keys?.find?.(({ reason }) => reason?.kind === 'internal')?.reason?.message;
    const errorMessage = typeof error === 'string' ? error : inThread;
    if (errorMessage === undefined) continue;
    const failure = new Error(`the check "${checker}" failed: ${errorMessage}`);
    failure.stack = stack ?? '';
    failure.name = /^\w+/.exec(failure.stack)?.[0] ?? failure.name;
    return failure;
  }
  return undefined;
}

interface ThrownError {
  readonly error: string;
  readonly stack: string | null;
}
