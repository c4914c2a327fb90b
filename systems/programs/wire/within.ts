/** A timeout for promises. */
import { setTimeout as sleep } from 'node:timers/promises';

/** Resolves with the result of `question`, or with undefined after `timeout` ms. */
export async function withTimeout<T>(timeout: number, question: Promise<T>): Promise<T | undefined> {
  const over = new AbortController();
  const late = sleep(Math.max(0, timeout), undefined, { signal: over.signal }).catch(() => undefined);
  try {
    return await Promise.race([question, late]);
  } finally {
    over.abort();
  }
}
