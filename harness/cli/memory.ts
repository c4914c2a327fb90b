/**
 * Reports out-of-memory errors. V8 normally aborts without running any handler, but it pauses for an attached debugger
 * first. This module attaches an inspector session to its own process once the heap is large. Attaching takes about 100
 * ms, so short commands skip it.
 */
import { getHeapStatistics } from 'node:v8';

const POLL_INTERVAL_MS = 250;
/** The heap usage in bytes at which the debugger is attached. */
const DEBUGGER_ATTACH_HEAP_BYTES = 128 * 2 ** 20;
/** With a small heap limit, attach at this fraction of the limit instead. */
const DEBUGGER_ATTACH_HEAP_FRACTION = 0.25;

/** Calls `listener` when the main thread runs out of memory. The listener must exit the process. */
export function onMemoryExhausted(listener: (error: Error) => never): void {
  const pollTimer = setInterval(() => {
    const { used_heap_size: used, heap_size_limit: limit } = getHeapStatistics();
    if (used < Math.min(DEBUGGER_ATTACH_HEAP_BYTES, limit * DEBUGGER_ATTACH_HEAP_FRACTION)) return;
    clearInterval(pollTimer);
    const inspector = process.getBuiltinModule('node:inspector');
    const session = new inspector.Session();
    session.connect();
    session.on('Debugger.paused', ({ params: { reason } }) => {
      if (reason !== 'OOM') return session.post('Debugger.resume'); // the pause came from a `debugger` statement in user code
      const error = new Error(`${Math.round(limit / 2 ** 20)} MB heap exhausted`);
      return listener(Object.assign(error, { code: 'ERR_WORKER_OUT_OF_MEMORY' }));
    });
    session.post('Debugger.enable');
  }, POLL_INTERVAL_MS);
  pollTimer.unref();
}
