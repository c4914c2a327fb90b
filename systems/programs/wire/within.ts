/** A timeout for promises. */
import { setTimeout as sleep } from 'node:timers/promises';

/** Resolves with the result of `question`, or with undefined after `timeout` ms. */
export async function withTimeout<T>(timeout: number, question: Promise<T>): Promise<T | undefined> {
  const timerController = new AbortController();
  const whenTimedOut = sleep(Math.max(0, timeout), undefined, { signal: timerController.signal }).catch(
    () => undefined,
  );
  try {
    return await Promise.race([question, whenTimedOut]);
  } finally {
    timerController.abort();
  }
}
