/** The tracer's own timers in virtual time: timers of programs, and deliveries over slow links. */
import { MAX_DEADLINE } from './clock.ts';

interface Timer {
  readonly at: number;
  readonly fire: () => void;
}

export class Timers {
  /** Latest first. Timers for the same time fire in the order of their creation. */
  readonly #pendingTimers: Timer[] = [];

  get nextDeadline(): number {
    return this.#pendingTimers.at(-1)?.at ?? Infinity;
  }

  /** Returns a function that cancels the timer. */
  set(at: number, fire: () => void): () => void {
    const timer = { at, fire };
    this.#pendingTimers.splice(this.#pendingTimers.findLastIndex((other) => other.at > at) + 1, 0, timer);
    return () => {
      const index = this.#pendingTimers.lastIndexOf(timer);
      if (index >= 0) this.#pendingTimers.splice(index, 1);
    };
  }

  fireUntil(now: number): void {
    while (this.nextDeadline <= now) this.#pendingTimers.pop()!.fire();
  }
}

/** A clock that timers run on: virtual time, or the CPU time of a process or thread. */
export interface TimeBase {
  readonly timers: Timers;
  now(): number;
}

/** A periodic timer fires at most this often, in ns, and then reports several expirations at once. */
const MIN_PERIOD_NS = 20_000;

/** A timer as `setitimer`, `timer_create` and `timerfd_create` provide it. */
export class IntervalTimer {
  interval = 0;
  /** The expirations that the timer's last signal stood for, beyond the first. */
  overruns = 0;
  /** The clock that absolute expiry times refer to. */
  readonly clockId: number;
  readonly base: TimeBase;
  readonly #onExpiry: (expirations: number) => void;
  #deadline: number | undefined;
  #cancel: (() => void) | undefined;

  constructor(base: TimeBase, fire: (expirations: number) => void, clockId = 0) {
    this.clockId = clockId;
    this.base = base;
    this.#onExpiry = fire;
  }

  /** The ns until the next expiration, or 0 if the timer is not armed. */
  get remaining(): number {
    return this.#deadline === undefined ? 0 : Math.max(1000, this.#deadline - this.base.now());
  }

  disarm(): void {
    this.#cancel?.();
    this.#deadline = undefined;
  }

  arm(at: number, interval = 0, earliest = at): void {
    this.disarm();
    this.#deadline = at;
    this.interval = interval;
    if (at - this.base.now() > MAX_DEADLINE) return;
    this.#cancel = this.base.timers.set(Math.max(at, earliest), () => {
      const now = this.base.now();
      const expirations = interval > 0 ? 1 + Math.floor((now - at) / interval) : 1;
      if (interval > 0) this.arm(at + expirations * interval, interval, now + MIN_PERIOD_NS);
      else this.disarm();
      this.#onExpiry(expirations);
    });
  }
}
