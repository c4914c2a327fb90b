/**
 * Keeps holds from making a correct program time out. Suppose that a test waits 40 ms for three threads that run one after
 * another. Three holds of 15 ms would fail it, although each is shorter than the timeout. The limits therefore apply to the
 * *held time*, during which at least one thread is held: no chain of events is delayed by more than that. Times are in ns.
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
const UNKNOWN_TIMEOUT_HOLD_LIMIT = SHORTEST_TIMEOUT * MAX_TIMEOUT_FRACTION;
/** A hold that the limits would cut to less than this is left out. */
export const MIN_HOLD_NS = 5000;

export interface HoldFacts {
  readonly requested: number;
  /** What the program has used of `PROGRAM_LIMITS`. Undefined for a node, which has a pause after each hold instead. */
  readonly used: { readonly heldTime: number; readonly holds: number } | undefined;
  /** The held time that the running timeouts still allow. */
  readonly leftOfTimeouts: number;
  /** For a thread that may have started a timeout: how long it has been held since it read the clock. */
  readonly heldSinceClockRead: number | undefined;
}

export interface GrantedHold {
  /** 0 if the hold is left out. */
  readonly duration: number;
  /** Why it is shorter than requested, if it is. */
  readonly limit?: 'number of holds' | 'held time of the program' | 'running timeout' | 'possible timeout';
}

/** Decides how long a hold may last. */
export function limitHold({ requested, used, leftOfTimeouts, heldSinceClockRead }: HoldFacts): GrantedHold {
  if (used !== undefined && used.holds >= PROGRAM_LIMITS.holds)
    return { duration: 0, limit: 'number of holds' };
  const bounds: GrantedHold[] = [
    { duration: requested },
    { duration: leftOfTimeouts, limit: 'running timeout' },
  ];
  if (used !== undefined)
    bounds.push({ duration: PROGRAM_LIMITS.heldTime - used.heldTime, limit: 'held time of the program' });
  if (heldSinceClockRead !== undefined)
    bounds.push({ duration: UNKNOWN_TIMEOUT_HOLD_LIMIT - heldSinceClockRead, limit: 'possible timeout' });
  const tightest = bounds.reduce((least, bound) => (bound.duration < least.duration ? bound : least));
  return tightest.duration < MIN_HOLD_NS ? { ...tightest, duration: 0 } : tightest;
}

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
