/**
 * Slows down a process that loops without blocking, as a busy machine would. Virtual time passes only 100 ns at a time in
 * such a loop, so a goroutine that polls while a test sleeps would cost about as much CPU time as the sleep lasts.
 */
import { isMonitorSleep, runsGo } from '../../schedule/go-monitor.ts';
import { MILLISECOND } from '../../world/clock.ts';
import type { Process, Thread } from '../../world/thread.ts';

/** The virtual time that a busy loop may use before it is slowed, so that short waits keep their timing. */
const FULL_SPEED_TIME = 10 * MILLISECOND;
/** A sleep lasts this share of the time for which the loop has been slowed, so the cost grows with its logarithm. */
const SLEEP_FRACTION = 1 / 3;
const MIN_SLEEP = 2 * MILLISECOND;
const MAX_SLEEP = 10_000 * MILLISECOND;
/** A longer sleep ends after the next timer of another thread, which may then tell the loop to stop. */
const UNINTERRUPTED_SLEEP = 20 * MILLISECOND;
/** Go's monitor wakes every 10 ms, which would be most of the cost of a longer sleep than this. */
const MONITORED_SLEEP = 400 * MILLISECOND;
/** A loop has ended if its process has not yielded for this long. */
const LOOP_IDLE_TIMEOUT_NS = 50 * MILLISECOND;

interface BusyLoop {
  readonly isGo: boolean;
  /** The virtual time that the loop has used. */
  busyTime: number;
  slowedSince?: number;
  sleepEnd: number;
}

export class BusyLoops {
  hasSlowed = false;
  readonly #slowFrom: number;
  readonly #loops = new WeakMap<Process, BusyLoop>();

  /** No loop is slowed before the virtual time `slowFrom`, in ns. */
  constructor(slowFrom: number) {
    this.#slowFrom = slowFrom;
  }

  /** Call when a thread has looped for `duration` ns. Returns the end of its sleep, if it gets one. */
  sleepDeadline(thread: Thread, now: number, duration: number): number | undefined {
    if (now < this.#slowFrom) return undefined;
    let loop = this.#loops.get(thread.process);
    if (loop === undefined || now > loop.sleepEnd + LOOP_IDLE_TIMEOUT_NS)
      this.#loops.set(thread.process, (loop = { isGo: runsGo(thread), busyTime: 0, sleepEnd: now }));
    loop.busyTime += duration;
    loop.sleepEnd = Math.max(loop.sleepEnd, now);
    if (loop.busyTime <= FULL_SPEED_TIME) return undefined;
    this.hasSlowed = true;
    const slowedTime = now - (loop.slowedSince ??= now);
    const sleep = Math.min(MAX_SLEEP, MIN_SLEEP + Math.round(slowedTime * SLEEP_FRACTION));
    const afterTimer = Math.max(now + UNINTERRUPTED_SLEEP, nextTimer(thread.process, loop) + MIN_SLEEP);
    const end = Math.min(now + sleep, afterTimer);
    loop.sleepEnd = Math.max(loop.sleepEnd, end);
    return end;
  }

  /** Call after each step. Lets the threads of Go's runtime, which poll for the sleeping one, oversleep. */
  afterStep(thread: Thread, now: number): void {
    const loop = this.#loops.get(thread.process);
    const { wait, deadline } = thread;
    if (loop?.isGo !== true || wait === undefined || wait.ignoresSignals === true) return;
    if (isMonitorSleep(thread) && loop.sleepEnd - deadline > MONITORED_SLEEP)
      thread.park(wait, loop.sleepEnd - MIN_SLEEP);
    // The program's own timers wait for descriptors.
    else if (
      wait.descriptors === undefined &&
      deadline - now < MILLISECOND &&
      loop.sleepEnd - deadline > MIN_SLEEP
    )
      thread.park(wait, Math.round((deadline + loop.sleepEnd) / 2));
  }
}

/** Returns the earliest deadline that the program itself has set. */
function nextTimer({ threads }: Process, { isGo }: BusyLoop): number {
  return [...threads]
    .filter((thread) => thread.wait?.ignoresSignals !== true && !(isGo && isMonitorSleep(thread)))
    .reduce((earliest, { deadline }) => Math.min(earliest, deadline), Infinity);
}
