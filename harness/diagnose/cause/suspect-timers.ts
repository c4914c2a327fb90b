/** Chooses the timers whose expiry may have caused a failure. */
import type { TimerRecord } from '../../../tracer/index.ts';
import { actorKey, isBy } from './operations.ts';

const MAX_TIMERS = 8;
const MAX_TIMERS_OF_KIND = 4;
const MIN_REPETITIONS = 3;

export type Suspect = TimerRecord & { readonly withPeers?: boolean };

export const deadlineOf = ({ time, duration }: TimerRecord): number => time + duration;

/**
 * Returns the timers whose deadlines are nearest to the ends of the delays. Kinds of timers take turns, so that a thread
 * that wakes all the time does not crowd out the others, and a test that sets one timeout repeatedly has several tried.
 */
export function suspectTimers(timers: readonly TimerRecord[], ends: readonly number[]): TimerRecord[] {
  const distance = (timer: TimerRecord): number =>
    Math.min(...ends.map((end) => Math.abs(deadlineOf(timer) - end)));
  const countsByKind = new Map<string, number>();
  return timers
    .toSorted((one, other) => distance(one) - distance(other))
    .map((timer) => {
      const kind = `${actorKey(timer.actor)} ${timer.duration.toPrecision(1)}`;
      const turn = countsByKind.get(kind) ?? 0;
      countsByKind.set(kind, turn + 1);
      return { timer, turn };
    })
    .filter(({ turn }) => turn < MAX_TIMERS_OF_KIND)
    .sort((one, other) => one.turn - other.turn)
    .slice(0, MAX_TIMERS)
    .map(({ timer }) => timer);
}

/** If several workers set the same timer, any of them may cause the failure, so all must be longer to remove it. */
export function firstOfPeers(timers: readonly TimerRecord[]): Suspect[] {
  const follows = (one: TimerRecord, first: TimerRecord): boolean =>
    !isBy(first.actor)(one) &&
    one.number > first.number &&
    one.time < deadlineOf(first) &&
    one.duration.toPrecision(2) === first.duration.toPrecision(2);
  return timers
    .filter(
      (timer) => timers.some((one) => follows(one, timer)) && !timers.some((one) => follows(timer, one)),
    )
    .map((timer) => ({ ...timer, withPeers: true }));
}

/** Returns whether `timer` may be the pause of a polling loop. A longer pause then helps only because it outlasts the loop's limit. */
export function isRepeated(timer: TimerRecord, timers: readonly TimerRecord[]): boolean {
  const alike = timers.filter(
    (one) => isBy(timer.actor)(one) && one.duration.toPrecision(2) === timer.duration.toPrecision(2),
  );
  return alike.length >= MIN_REPETITIONS;
}
