/** The type of a system call handler, and helpers for waiting that several handlers share. */
import { MILLISECOND } from '../world/clock.ts';
import type { Descriptor } from '../world/descriptors.ts';
import {
  PASS,
  RESTART,
  type Outcome,
  type Task,
  type Thread,
  type Wait,
  type Wakeup,
} from '../world/thread.ts';
import type { World } from '../world/world.ts';

export type Handle = (thread: Thread, world: World) => Outcome | Task;

export interface Handler {
  readonly handle: Handle;
  /**
   * A quiet call does not end the step: it takes no time, and no other thread runs before it. Lookups and reads of
   * files are quiet, so that their number, which depends on paths and on the machine, cannot change the schedule.
   */
  isQuiet(thread: Thread): boolean;
}

/** Handlers by the names of their system calls. A key may list several names. */
export type Family = Readonly<Record<string, Handler>>;

export const step = (handle: Handle): Handler => ({ handle, isQuiet: () => false });
export const quiet = (handle: Handle): Handler => ({ handle, isQuiet: () => true });

/** Makes the kernel restart the call after a signal handler with SA_RESTART, and return EINTR otherwise. */
const ERESTARTSYS = 512;

/** Waits until one of the descriptors is ready. */
export function* untilReady(wait: Wait & Required<Pick<Wait, 'descriptors'>>): Task<Wakeup> {
  // Another thread may consume the event between the wakeup and this thread's turn.
  for (let wakeup: Wakeup = 'ready'; ; wakeup = yield wait) {
    if (wakeup === 'signal') return wakeup;
    if (wait.descriptors.some(([descriptor, events]) => descriptor.isReady(events))) return 'ready';
    if (wakeup === 'timeout') return wakeup;
  }
}

/** Lets the kernel run a blocking call once it cannot block: the descriptor is ready, or a signal is pending. */
export function* passWhenReady(
  descriptor: Descriptor,
  events: number,
  until: number,
  onTimeout: number,
): Task {
  return (yield* untilReady({ descriptors: [[descriptor, events]], until })) === 'timeout' ? onTimeout : PASS;
}

/** Waits, by default for 1 ms, and then restarts a call whose non-blocking attempt through `Thread.execute` failed. */
export function* retry({ clock }: World, wait: Wait = { until: clock.after(MILLISECOND) }): Task {
  return (yield wait) === 'signal' ? -ERESTARTSYS : RESTART;
}
