/** The type of a system call handler, and helpers for waiting that several handlers share. */
import { syscallNumber } from '../client/syscall-names.ts';
import { CallError, errno } from '../kernel/libc.ts';
import type { ArgumentChanges } from '../kernel/tracee.ts';
import { MILLISECOND } from '../world/clock.ts';
import type { Descriptor } from '../world/descriptors.ts';
import { RESTART, type Outcome, type Task, type Thread, type Wait, type Wakeup } from '../world/thread.ts';
import type { World } from '../world/world.ts';

export type HandlerFunction = (thread: Thread, world: World) => Outcome | Task;

export interface Handler {
  readonly handle: HandlerFunction;
  /**
   * A quiet call does not end the step: it takes no time, and no other thread runs before it. Lookups and reads of
   * files are quiet, so that their number, which depends on paths and on the machine, cannot change the schedule.
   */
  isQuiet(thread: Thread): boolean;
}

/** Handlers by the names of their system calls. A key may list several names. */
export type HandlerTable = Readonly<Record<string, Handler>>;

export const stepHandler = (handle: HandlerFunction): Handler => ({ handle, isQuiet: () => false });
export const quietHandler = (handle: HandlerFunction): Handler => ({ handle, isQuiet: () => true });

/** Makes the kernel restart the call after a signal handler with SA_RESTART, and return EINTR otherwise. */
const ERESTARTSYS = 512;
const GETPID = syscallNumber('getpid');

/**
 * Returns the result of a call that a signal has ended. As on Linux, a call with a deadline is never restarted. The
 * kernel restarts only a call that it has entered, so a harmless one runs in its place.
 */
export function interruptedResult(thread: Thread, until = Infinity): number {
  if (until !== Infinity) return -errno.EINTR;
  if (thread.position === 'before') thread.execute({}, GETPID);
  return -ERESTARTSYS;
}

/** Waits until one of the descriptors is ready. They stay open meanwhile, even if the program closes them. */
export function* waitUntilReady(wait: Wait & Required<Pick<Wait, 'descriptors'>>): Task<Wakeup> {
  const { descriptors } = wait;
  if (isAnyReady(descriptors)) return 'ready';
  for (const [descriptor] of descriptors) descriptor.retain();
  try {
    // Another thread may consume the event between the wakeup and this thread's turn.
    for (;;) {
      const wakeup = yield wait;
      if (wakeup === 'signal') return wakeup;
      if (isAnyReady(descriptors)) return 'ready';
      if (wakeup === 'timeout') return wakeup;
    }
  } finally {
    for (const [descriptor] of descriptors) descriptor.close();
  }
}

/** Like `waitUntilReady`, for a call on one descriptor. `deadline` is the end of a socket's timeout. */
export function waitForDescriptor(descriptor: Descriptor, events: number, deadline: number): Task<Wakeup> {
  return waitUntilReady({
    descriptors: [[descriptor, events]],
    deadline,
    failsAfterStop: deadline !== Infinity,
  });
}

function isAnyReady(descriptors: NonNullable<Wait['descriptors']>): boolean {
  return descriptors.some(([descriptor, events]) => descriptor.isReady(events));
}

/** Keeps `descriptor` open until `task` has ended. */
export function* keepOpenDuring<Result>(descriptor: Descriptor, task: Task<Result>): Task<Result> {
  descriptor.retain();
  try {
    return yield* task;
  } finally {
    descriptor.close();
  }
}

/**
 * Serves another call as part of the current one, and returns its result. `handle` sees the other call's arguments, and
 * may not return `RESTART`.
 */
export function* serveNestedCall(
  thread: Thread,
  syscall: number,
  args: ArgumentChanges,
  handle: () => Outcome | Task,
): Task<number> {
  const restore = thread.replaceCall(syscall, args);
  try {
    const started = handle();
    const outcome = typeof started === 'object' ? yield* started : started;
    return typeof outcome === 'number' ? outcome : thread.execute();
  } catch (error) {
    if (error instanceof CallError) return error.result;
    throw error;
  } finally {
    restore();
  }
}

/** Returns a function that gives each run, process or descriptor its own state, created on first use. */
export function perOwnerState<State>(create: () => State): (owner: object) => State {
  const states = new WeakMap<object, State>();
  return (owner) => {
    return states.getOrInsertComputed(owner, () => create());
  };
}

/** Waits, by default for 1 ms, and then restarts a call whose non-blocking attempt through `Thread.execute` failed. */
export function* retry({ clock }: World, wait: Wait = { deadline: clock.deadlineAfter(MILLISECOND) }): Task {
  return (yield wait) === 'signal' ? -ERESTARTSYS : RESTART;
}
