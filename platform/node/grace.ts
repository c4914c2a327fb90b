/** Grace periods: time for work in progress to finish after the user has asked to stop. */

/** The default grace period, ms. */
export const GRACE_MS = 3000;

/** Returns a signal that aborts `ms` after `signal` does. Its timer does not keep the process alive. */
export function abortAfterGrace(signal: AbortSignal, ms = GRACE_MS): AbortSignal {
  const controller = new AbortController();
  const start = (): void => void setTimeout(() => controller.abort(signal.reason), ms).unref();
  if (signal.aborted) start();
  else signal.addEventListener('abort', start, { once: true });
  return controller.signal;
}

/** Resolves as `work` does, or with undefined if `signal` aborts first. */
export function unlessAborted<T>(work: Promise<T>, signal: AbortSignal): Promise<T | undefined> {
  return new Promise((resolve, reject) => {
    const abort = (): void => resolve(undefined);
    if (signal.aborted) abort();
    signal.addEventListener('abort', abort, { once: true });
    work
      .then(resolve, reject)
      .finally(() => signal.removeEventListener('abort', abort))
      .catch(reject);
  });
}
