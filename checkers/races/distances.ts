/** How far a time in a reply lies from the moment at which the service computed it, which may be any moment of the trial until then. */
import type { Trial } from './trials.ts';

/** In ms. */
export interface Distance {
  readonly least: number;
  readonly most: number;
}

const MINUTE_MS = 60_000;
/** A service may round a time to the minute, and its reply has a date in whole seconds. */
const TOLERANCE_MS = MINUTE_MS + 2000;

export function distanceOf(instant: number, { exchanges }: Trial, step: number): Distance {
  const begun = exchanges.find((exchange) => exchange?.reply)!.reply!.date;
  // Two racers share their fields, so this one may have had no reply.
  const replied = exchanges[step]?.reply?.date ?? begun;
  return { least: instant - Math.max(begun, replied), most: instant - Math.min(begun, replied) };
}

export const isSameDistance = (one: Distance, other: Distance): boolean =>
  one.least <= other.most + TOLERANCE_MS && other.least <= one.most + TOLERANCE_MS;

export const minutesOf = (distance: Distance): number =>
  isSameDistance(distance, { least: 0, most: 0 }) ? 0 : Math.round(distance.most / MINUTE_MS);

export const formatDistance = (count: number, unit: 'min' | 'h'): string =>
  count === 0 ? '{now}' : `{now${count > 0 ? '+' : ''}${count}${unit}}`;
