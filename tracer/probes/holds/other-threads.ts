/** A hold during which nothing else happens would only use up the limits. */
import type { Thread } from '../../world/thread.ts';
import type { Threads } from '../../world/threads.ts';
import type { Timers } from '../../world/timers.ts';

/** The driver's other threads work for V8. Their tasks depend on the driver's earlier runs, which a replay does not have. */
const isService = ({ isRuntimeService, isDriver, number }: Thread): boolean =>
  isRuntimeService || (isDriver && number > 1);

/** Returns whether anything but `thread` can run before the time `until`. */
export function canAnotherRun(
  { threads, timers }: { readonly threads: Threads; readonly timers: Timers },
  thread: Thread,
  until: number,
): boolean {
  const others = threads.allThreads.filter(
    (other) => other !== thread && !other.process.isStopped && !isService(other),
  );
  return (
    timers.nextDeadline < until ||
    others.some(({ wait, deadline, isUrgent }) => wait === undefined || deadline < until || isUrgent) ||
    others.some(({ wait }) => wait?.descriptors?.some(([descriptor, events]) => descriptor.isReady(events)))
  );
}
