/**
 * Slows down a process that loops without blocking, as a busy machine would. Virtual time passes only 100 ns at a time in
 * such a loop, so a goroutine that polls while a test sleeps would cost about as much CPU time as the sleep lasts.
 */
import { MILLISECOND } from '../world/clock.ts';
import type { Process } from '../world/thread.ts';

/** A process yields this many times at full speed, which is 10 ms of virtual time. Then its sleeps grow quickly. */
const YIELDS_BEFORE_BACKOFF = 50;
const SLEEP_GROWTH = 1.25;
const [FIRST_SLEEP, LONGEST_SLEEP] = [MILLISECOND / 4, 20 * MILLISECOND];
/** A loop has ended if its process has not yielded for this long. */
const LOOP_IDLE_TIMEOUT = 50 * MILLISECOND;

export class BusyLoops {
  hasSlowed = false;
  readonly #loops = new WeakMap<Process, { readonly yields: number; readonly until: number }>();

  /** Call when a thread is found spinning, or yields because it has used up its clock readings. Returns the end of its sleep, if it gets one. */
  sleepDeadline(process: Process, now: number): number | undefined {
    const last = this.#loops.get(process);
    const yields = last === undefined || now > last.until + LOOP_IDLE_TIMEOUT ? 1 : last.yields + 1;
    const isFree = yields <= YIELDS_BEFORE_BACKOFF;
    const until =
      now +
      (isFree
        ? 0
        : Math.round(
            Math.min(LONGEST_SLEEP, FIRST_SLEEP * SLEEP_GROWTH ** (yields - YIELDS_BEFORE_BACKOFF)),
          ));
    this.#loops.set(process, { yields, until });
    this.hasSlowed ||= !isFree;
    return isFree ? undefined : until;
  }
}
