import type { Op } from '../../history/op.ts';

/** Runs a checker on a history. `Result` is a promise for an asynchronous checker. */
export function runCheckerOnHistory<Result>(
  checker: { push(op: Op): void; finish(): Result },
  history: readonly Op[],
): Result {
  for (const op of history) checker.push(op);
  return checker.finish();
}
