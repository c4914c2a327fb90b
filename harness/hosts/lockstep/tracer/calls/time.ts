/** Reading clocks and sleeping. */
import { MILLISECOND, REALTIME } from '../world/clock.ts';
import { errno } from '../kernel/libc.ts';
import { longs, timespec } from '../kernel/memory.ts';
import type { Task, Thread } from '../world/thread.ts';
import type { World } from '../world/world.ts';
import { quiet, step, type Family } from './handler.ts';

export const TIMER_ABSTIME = 1;

export const timeCalls: Family = {
  clock_gettime: quiet((thread, world) => {
    thread.memory.write(thread.arg(1), longs(...read(thread.int(0), thread, world)));
    return 0;
  }),
  gettimeofday: quiet((thread, world) => {
    const [seconds, ns] = read(REALTIME, thread, world);
    if (thread.arg(0) !== 0) thread.memory.write(thread.arg(0), longs(seconds, Math.floor(ns / 1000)));
    return 0;
  }),
  time: quiet((thread, world) => {
    const [seconds] = read(REALTIME, thread, world);
    if (thread.arg(0) !== 0) thread.memory.write(thread.arg(0), longs(seconds));
    return seconds;
  }),
  nanosleep: step((thread, world) =>
    sleep(thread, world, world.clock.after(thread.memory.duration(thread.arg(0))), thread.arg(1)),
  ),
  clock_nanosleep: step((thread, world) => {
    const { memory, process } = thread;
    return (thread.int(1) & TIMER_ABSTIME) === 0
      ? sleep(thread, world, world.clock.after(memory.duration(thread.arg(2))), thread.arg(3))
      : sleep(thread, world, world.clock.at(thread.int(0), process.group, memory, thread.arg(2)), 0);
  }),
  // A short sleep, so that time passes quickly while a thread yields in a loop.
  sched_yield: step(function* (thread, { clock }) {
    yield { until: clock.after(thread.isDriver && clock.isBudgetSpent ? MILLISECOND : 0) };
    return 0;
  }),
};

function read(id: number, { process }: Thread, { clock }: World): [seconds: number, ns: number] {
  clock.tick(process.group);
  return clock.reading(id, process.group);
}

function* sleep(thread: Thread, { clock }: World, until: number, remainder: number): Task {
  if ((yield { until }) !== 'signal') return 0;
  if (remainder !== 0) thread.memory.write(remainder, timespec(remainingOf(until, clock.now)));
  return -errno.EINTR;
}

/** Returns the ns until a deadline, or `Number.MAX_SAFE_INTEGER` if the deadline is infinite. */
export function remainingOf(until: number, now: number): number {
  return Math.min(Math.max(0, until - now), Number.MAX_SAFE_INTEGER);
}
