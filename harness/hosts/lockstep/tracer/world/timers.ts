/** The tracer's own timers in virtual time: timers of programs, and deliveries over slow links. */

interface Timer {
  readonly at: number;
  readonly fire: () => void;
}

export class Timers {
  /** Latest first. Timers for the same time fire in the order of their creation. */
  readonly #pending: Timer[] = [];

  get next(): number {
    return this.#pending.at(-1)?.at ?? Infinity;
  }

  /** Returns a function that cancels the timer. */
  set(at: number, fire: () => void): () => void {
    const timer = { at, fire };
    this.#pending.splice(this.#pending.findLastIndex((other) => other.at > at) + 1, 0, timer);
    return () => {
      const index = this.#pending.lastIndexOf(timer);
      if (index >= 0) this.#pending.splice(index, 1);
    };
  }

  fireUntil(now: number): void {
    while (this.next <= now) this.#pending.pop()!.fire();
  }
}

/** A timer as `setitimer`, `timer_create` and `timerfd_create` provide it. */
export class IntervalTimer {
  interval = 0;
  /** The clock that absolute expiry times refer to. */
  readonly clockId: number;
  readonly #timers: Timers;
  readonly #fire: () => void;
  #at = Infinity;
  #cancel: (() => void) | undefined;

  constructor(timers: Timers, fire: () => void, clockId = 0) {
    this.clockId = clockId;
    this.#timers = timers;
    this.#fire = fire;
  }

  /** Returns 0 if the timer is not armed. */
  remaining(now: number): number {
    return this.#at === Infinity ? 0 : Math.max(1000, this.#at - now);
  }

  /** Disarms the timer if `at` is Infinity. */
  arm(at: number, interval = 0): void {
    this.#cancel?.();
    this.#at = at;
    this.interval = interval;
    if (at === Infinity) return;
    this.#cancel = this.#timers.set(at, () => {
      this.arm(interval > 0 ? at + interval : Infinity, interval);
      this.#fire();
    });
  }
}
