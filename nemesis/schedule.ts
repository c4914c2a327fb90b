/**
 * Computes when an entry's faults are active, as a pure function of the timing, the run's length and a random stream.
 * Does not cover marks and moments, which cannot be known in advance.
 */
import type { Span, Timing } from './entry.ts';
import { randomDuration, type Random } from './random.ts';

/** From `at` to `endTime`, ms since the start of the run; `endTime` is at most the run's length. */
export interface TimeSlot {
  readonly at: number;
  readonly endTime: number;
}

/**
 * Yields the time slots of one lane, in order and without overlap: a fault that lasts past the next start delays that
 * start. A fault that would outlast the run is omitted, so that none is shorter than requested. The exception is the
 * lane's first fault, which is truncated so that a short run still has one.
 *
 * Slots are generated lazily, because a long run with a short interval has very many. Passing a time to `next`
 * discards the slot that was just yielded, and draws it again so that it starts no earlier than that time.
 */
export function* timeSlots(
  timing: Exclude<Timing, { kind: 'mark' | 'moment' }>,
  time: number,
  random: Random,
): Generator<TimeSlot, void, number | undefined> {
  if (timing.kind === 'always') {
    yield { at: 0, endTime: time };
    return;
  }
  let previous: TimeSlot | undefined;
  for (let earliest: number | undefined; ;) {
    const at = nextSlotStart(previous, earliest ?? 0, timing, random);
    if (at >= time) return;
    const until = at + randomDuration(timing.for, random);
    if (until > time && previous !== undefined) return;
    const slot = { at, endTime: Math.min(until, time) };
    earliest = yield slot;
    if (earliest === undefined) previous = slot;
  }
}

function nextSlotStart(
  previous: TimeSlot | undefined,
  earliest: number,
  { after, every }: { readonly after?: number | undefined; readonly every: Span },
  random: Random,
): number {
  if (previous === undefined && after !== undefined) return after;
  const min = Math.min(every.max, Math.max(every.min, Math.ceil(earliest - (previous?.at ?? 0))));
  const gap = randomDuration({ min, max: every.max }, random);
  // Advance by at least 1 ms, so that the slots come to an end.
  return previous === undefined ? gap : Math.max(previous.endTime, previous.at + Math.max(1, gap));
}
