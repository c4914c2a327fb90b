/**
 * Varies the number of calls after which a looping thread is preempted. With a fixed number, a loop could stop at the
 * same call every time. If it owns a lock there, or if Go cannot switch goroutines there, the others would starve.
 */
import { subSeed } from '../../nemesis/random.ts';

/** The share by which a time slice can exceed its minimum. */
const MAX_EXTENSION = 1 / 4;

export class TimeSlice {
  #expiryCount = 0;
  #extension = 0;

  /** Returns how many calls the current slice allows. */
  callBudget(minimum: number): number {
    return minimum + Math.floor(minimum * this.#extension);
  }

  /** Call when the thread has used up its budget. */
  renew(): void {
    this.#extension = ((subSeed(++this.#expiryCount, 'time-slice') >>> 0) / 2 ** 32) * MAX_EXTENSION;
  }
}
