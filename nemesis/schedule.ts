/**
 * Computes when an entry's faults are active, as a pure function of the timing, the run's length and a random stream.
 * Does not cover marks and moments, which cannot be known in advance.
 */
import type { Timing } from './entry.ts';
import { lengthOf, type Random } from './random.ts';

/** From `at` to `until`, ms since the start of the run; `until` is at most the run's length. */
export interface Slot {
  readonly at: number;
  readonly until: number;
}

/**
 * Yields the time slots of one lane, in order and without overlap: a fault that lasts past the next start delays that
 * start. A fault that would outlast the run is omitted, so that none is shorter than requested. The exception is the
 * lane's first fault, which is truncated so that a short run still has one.
 *
 * Slots are generated lazily, because a long run with a short interval has very many.
 */
export function* slots(
  timing: Exclude<Timing, { kind: 'mark' | 'moment' }>,
  time: number,
  random: Random,
): Generator<Slot, void> {
  if (timing.kind === 'always') {
    yield { at: 0, until: time };
    return;
  }
  let at = timing.after ?? lengthOf(timing.every, random);
  for (let first = true; at < time; first = false) {
    const until = at + lengthOf(timing.for, random);
    if (until > time) {
      if (first) yield { at, until: time };
      return;
    }
    yield { at, until };
    // Advance by at least 1 ms, so that the loop always terminates.
    at = Math.max(until, at + Math.max(1, lengthOf(timing.every, random)));
  }
}
