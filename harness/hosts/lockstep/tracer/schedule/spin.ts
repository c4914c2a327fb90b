/**
 * Lets a thread give way that spins until another thread finishes a short task, as the runtimes of Go and Erlang do.
 *
 * The tracer notices such a loop in real time. Stopping it is still repeatable if the loop changes nothing: its
 * registers then go through a fixed cycle, and the point of the cycle at which the thread is left depends only on how
 * often it was stopped before. That point must vary: at a fixed one, the thread might always own the lock that the others need.
 */
import { signals } from '../kernel/libc.ts';
import { EVENT, isStop, stopEvent, stopSignal } from '../kernel/stops.ts';
import type { Thread } from '../world/thread.ts';

/** A wait status that the kernel never reports: the thread is stopped in a loop that changes nothing. */
export const IN_CYCLE_STATUS = 0x7fff007f;
/** The maximum length of a detected loop, in instructions. */
const MAX_CYCLE = 800;
/** How many times the cycle must be seen. */
const ROUNDS = 3;
/** The share of the loop by which each stop moves on. The golden ratio spreads the stops evenly over a loop of any length. */
const STRIDE = (Math.sqrt(5) - 1) / 2;

/** Examines a running thread. Returns its status if it is left stopped, or undefined if it runs on. */
export function stopInCycle(thread: Thread): number | undefined {
  let status = thread.interrupt();
  if (stopEvent(status) !== EVENT.stop) return status;
  const cycle: string[] = [];
  let length: number | undefined;
  let last = Infinity;
  for (let steps = 0; steps <= last; steps++) {
    status = thread.singleStep();
    if (!isStop(status) || stopEvent(status) !== 0 || stopSignal(status) !== signals.SIGTRAP) return status;
    if (!thread.hasStepped()) return status;
    const state = thread.snapshot();
    if (length === undefined && state === cycle[0]) {
      length = steps;
      const offset = Math.floor(((thread.cycleStops * STRIDE) % 1) * length);
      last = length * ROUNDS + ((cycle.indexOf(cycle.toSorted()[0]!) + offset) % length);
    }
    if (length === undefined ? cycle.push(state) > MAX_CYCLE : state !== cycle[steps % length]) {
      thread.release();
      return undefined;
    }
  }
  thread.cycleStops++;
  return IN_CYCLE_STATUS;
}
