/** Reading clocks and sleeping. */
import { CallError, errno } from '../kernel/libc.ts';
import { encodeLongs, SECOND, encodeTimespec } from '../kernel/memory.ts';
import { isSystemClock, MILLISECOND, REALTIME, THREAD_CPU } from '../world/clock.ts';
import type { Task, Thread } from '../world/thread.ts';
import type { TimeBase } from '../world/timers.ts';
import type { World } from '../world/world.ts';
import { quietHandler, stepHandler, type HandlerTable } from './handler.ts';

/**
 * The garbage collector of Node.js 22 reads the clock for each object that it marks. That must take no virtual time,
 * so the driver counts as watching the clock only after this many yields, or five million reads.
 */
const FREE_DRIVER_YIELDS = 50;
export const TIMER_ABSTIME = 1;
/** The raw and coarse clocks, which can only be read. */
const READ_ONLY_CLOCKS = [4, 5, 6];

export const timeCalls: HandlerTable = {
  clock_gettime: quietHandler((thread, world) => {
    thread.memory.store(thread.arg(1), encodeLongs(...readClock(thread.intArg(0), thread, world)));
    return 0;
  }),
  gettimeofday: quietHandler((thread, world) => {
    const [seconds, ns] = readClock(REALTIME, thread, world);
    if (thread.arg(0) !== 0) thread.memory.store(thread.arg(0), encodeLongs(seconds, Math.floor(ns / 1000)));
    if (thread.arg(1) !== 0) thread.memory.store(thread.arg(1), encodeLongs(0));
    return 0;
  }),
  time: quietHandler((thread, world) => {
    const [seconds] = readClock(REALTIME, thread, world);
    if (thread.arg(0) !== 0) thread.memory.store(thread.arg(0), encodeLongs(seconds));
    return seconds;
  }),
  nanosleep: stepHandler((thread, world) =>
    sleepUntil(
      thread,
      world,
      world.clock.deadlineAfter(thread.memory.readDuration(thread.arg(0))),
      thread.arg(1),
    ),
  ),
  clock_nanosleep: stepHandler((thread, world) => {
    const { memory, process } = thread;
    const id = thread.intArg(0);
    const isAbsolute = (thread.intArg(1) & TIMER_ABSTIME) !== 0;
    if (id === THREAD_CPU) return -errno.EOPNOTSUPP;
    const base = timeBaseOf(id, thread, world, 'timer');
    if (!isSystemClock(id))
      return sleepOnCpuClock(world, base, memory.readDuration(thread.arg(2)) + (isAbsolute ? 0 : base.now()));
    return isAbsolute
      ? sleepUntil(thread, world, world.clock.deadlineAt(id, process.group, memory, thread.arg(2)), 0)
      : sleepUntil(
          thread,
          world,
          world.clock.deadlineAfter(memory.readDuration(thread.arg(2))),
          thread.arg(3),
        );
  }),
  // A short sleep, so that time passes quickly while a thread yields in a loop.
  sched_yield: stepHandler(function* (thread, { clock, holds }) {
    if (thread.isDriver && thread.isBusy && ++thread.busyCount <= FREE_DRIVER_YIELDS) return 0;

    const deadline = thread.isBusy ? holds?.loops.endOfBusyWait(thread, false) : undefined;
    if (deadline !== undefined) yield { deadline, ignoresSignals: true };
    else yield { deadline: clock.deadlineAfter(thread.isDriver && thread.isBusy ? MILLISECOND : 0) };
    return 0;
  }),
};

/** Returns what clock `id` runs on. Throws `CallError` if it does not exist, or if it cannot serve for `use`. */
export function timeBaseOf(
  id: number,
  thread: Thread,
  { clock, timers, cpu }: World,
  use?: 'timer',
): TimeBase {
  if (use === 'timer' && READ_ONLY_CLOCKS.includes(id)) throw new CallError(errno.EOPNOTSUPP);
  return isSystemClock(id) ? { timers, now: () => clock.now } : cpu.resolveCpuClock(id, thread);
}

function readClock(id: number, thread: Thread, { clock, cpu }: World): [seconds: number, ns: number] {
  const { group } = thread.process;
  clock.tick(group);
  if (isSystemClock(id)) return clock.read(id, group);
  const ns = cpu.resolveCpuClock(id, thread).now();
  return [Math.floor(ns / SECOND), ns % SECOND];
}

function* sleepUntil(thread: Thread, { clock }: World, deadline: number, remainder: number): Task {
  if ((yield { deadline }) !== 'signal') return 0;
  if (remainder !== 0) thread.memory.store(remainder, encodeTimespec(timeRemaining(deadline, clock.now)));
  return -errno.EINTR;
}

function* sleepOnCpuClock({ threads }: World, base: TimeBase, until: number): Task {
  const cancel = base.timers.set(until, () => threads.notify(base));
  try {
    return (yield { channel: base }) === 'signal' ? -errno.EINTR : 0;
  } finally {
    cancel();
  }
}

/** Returns the ns until a deadline, or `Number.MAX_SAFE_INTEGER` if the deadline is infinite. */
export function timeRemaining(until: number, now: number): number {
  return Math.min(Math.max(0, until - now), Number.MAX_SAFE_INTEGER);
}
