/** Keeps a search within its budget, also if one of its runs is long. */
import { setTimer } from '../../../platform/os/timer.ts';

export class OutOfTimeError extends Error {}

/**
 * Makes a run that is aborted at `deadline`, a value of `performance.now()`. Rejects with `OutOfTimeError` if the run could
 * not start or end before then.
 */
export async function runBefore<Result>(
  deadline: number,
  signal: AbortSignal,
  run: (signal: AbortSignal) => Promise<Result>,
): Promise<Result> {
  const left = deadline - performance.now();
  if (left <= 0) throw new OutOfTimeError();
  const timeout = new AbortController();
  const cancel = setTimer(left, () => timeout.abort(new OutOfTimeError()));
  // An aborted run may also resolve, with a result that says nothing.
  return run(AbortSignal.any([signal, timeout.signal])).finally(() => {
    cancel();
    timeout.signal.throwIfAborted();
  });
}
