/**
 * Keeps holds from causing timeouts. *Held time* is the time during which at least one thread is held, so no chain of
 * events is delayed by more than it. Times are in ns.
 */
import { MILLISECOND } from '../../world/clock.ts';

/** The limits for each program of a command, together with the processes that it forks. */
export const PROGRAM_LIMITS = { heldTime: 500 * MILLISECOND, holds: 400 } as const;
/** A timed wait may be a timeout if it is at least this long. Shorter ones are taken for pauses in a loop. */
export const SHORTEST_TIMEOUT = 25 * MILLISECOND;
/** Go's tests often sleep for 10 ms to let goroutines finish, and part of that can pass before a thread waits. */
export const SHORTEST_GO_TIMEOUT = 8 * MILLISECOND;
/** Holds use at most this share of a timeout. */
const MAX_TIMEOUT_FRACTION = 1 / 4;

/**
 * The limit for a thread that has read the clock and not waited since. It may have started a timeout, whose length
 * becomes known only when it waits.
 */
export const UNKNOWN_TIMEOUT_HOLD_LIMIT = SHORTEST_TIMEOUT * MAX_TIMEOUT_FRACTION;

export class HeldTimeCounter {
  /** The end of the last hold. */
  lastHoldEnd = 0;
  /** The held time up to `until`. */
  #total = 0;

  totalBefore(now: number): number {
    return this.#total - Math.max(0, this.lastHoldEnd - now);
  }

  /** Records that threads are held from `now` until `until`, and no longer. */
  setEnd(now: number, until: number): void {
    this.#total = this.totalBefore(now) + until - now;
    this.lastHoldEnd = until;
  }
}

/** The timeouts that the threads of one group have started. */
export class ObservedTimeouts {
  /** Until each deadline, the group's held time may not exceed `limit`. */
  #runningTimeouts: { readonly deadline: number; readonly limit: number }[] = [];

  /** Records a timed wait. It counts until its deadline even if it ends early, because the program may wait again. */
  add(now: number, deadline: number, heldTime: number, shortest = SHORTEST_TIMEOUT): void {
    if (deadline - now < shortest || deadline === Infinity) return;
    const limit = heldTime + Math.floor((deadline - now) * MAX_TIMEOUT_FRACTION);
    if (this.#runningTimeouts.some((other) => other.deadline >= deadline && other.limit <= limit)) return;
    this.#runningTimeouts = this.#runningTimeouts.filter(
      (other) => other.deadline > now && (other.deadline > deadline || other.limit < limit),
    );
    this.#runningTimeouts.push({ deadline, limit });
  }

  /** Returns the held time that the group may reach. */
  limit(now: number): number {
    return this.#runningTimeouts.reduce(
      (min, timeout) => (timeout.deadline > now ? Math.min(min, timeout.limit) : min),
      Infinity,
    );
  }
}
