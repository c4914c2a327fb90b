/** Raises the rate of operations periodically, by letting a source's clock run faster during each burst. */
import type { Burst } from '../../../plan/plan.ts';

export class BurstClock {
  readonly #burst: Burst;
  /** How many times faster the clock runs during a burst. */
  readonly #burstSpeed: number;

  /** `rate` is the rate between the bursts. */
  constructor(burst: Burst, rate: number) {
    this.#burst = burst;
    this.#burstSpeed = burst.rate / rate;
  }

  /** Converts the run's time to the source's time. */
  toSourceTime(now: number): number {
    const { after, every, for: length } = this.#burst;
    const elapsed = Math.max(0, now - after);
    const inBursts = Math.floor(elapsed / every) * length + Math.min(elapsed % every, length);
    return now + (this.#burstSpeed - 1) * inBursts;
  }

  /** Returns how long to wait from `now` until the source's time has advanced by `ms`, or its speed changes. */
  waitDurationMs(now: number, ms: number): number {
    const { after, every, for: length } = this.#burst;
    const phase = (now - after) % every;
    const isBurst = now >= after && phase < length;
    const left = now < after ? after - now : (isBurst ? length : every) - phase;
    // Rounding can leave a remainder too short for a timer to advance the time.
    return Math.max(0.001, Math.min(isBurst ? ms / this.#burstSpeed : ms, left));
  }
}
