/**
 * Finds the times of an array of ops, and their unit. They are nanoseconds since an arbitrary start, such as the machine's, unless
 * something shows that they are Unix times.
 */
import { FieldLookup } from '../../history/formats/members.ts';
import type { Json } from '../../history/op.ts';

export interface GivenTimes {
  /** In nanoseconds, by position. */
  readonly times: readonly (number | undefined)[];
  /** Why they may not be the times that were meant. */
  readonly doubt?: string;
}

const DAY_MS = 86_400_000;
/** The nanoseconds in each unit of Unix time. */
const UNITS = { seconds: 1e9, milliseconds: 1e6, microseconds: 1e3 };
/** The dates that a Unix time may have, and those that are so near today that it is hardly a coincidence. */
const DATES = { from: Date.UTC(2001, 8, 10), until: Date.UTC(2100, 0) };
const NEAR_TODAY_MS = { before: 365 * DAY_MS, after: 30 * DAY_MS };
/** The plausible average time between two ops. */
const GAP_NS = { min: 100, max: 10e9 };

/** An op without `time` may have one of the names that files use, such as `timestamp`. */
export function timesOf(
  ops: readonly { readonly time?: number | undefined }[],
  otherFields: boolean,
): GivenTimes {
  const own = ops.map(({ time }) => time);
  if (!otherFields) return inNanoseconds(own);

  const merged = ops.map((op) => {
    const time = op.time ?? new FieldLookup(op as { readonly [name: string]: Json }).get('time');
    return typeof time === 'number' && Number.isFinite(time) ? time : undefined;
  });
  const known = merged.filter((time) => time !== undefined);
  if (known.every((time, at) => at === 0 || time >= known[at - 1]!)) return inNanoseconds(merged);
  return {
    ...inNanoseconds(own),
    doubt: 'a field such as `timestamp` was not taken for the time, because it falls',
  };
}

function inNanoseconds(times: GivenTimes['times']): GivenTimes {
  const [first] = times;
  if (first === undefined) return { times };

  const last = times.findLast((time) => time !== undefined)!;
  const gap = (last - first) / times.length;
  const [name, unit] =
    Object.entries(UNITS).find(
      ([, ns]) => first * ns >= DATES.from * 1e6 && first * ns < DATES.until * 1e6,
    ) ?? [];
  if (unit === undefined || gap * unit >= GAP_NS.max) return { times };

  // The machine's own clock looks like Unix microseconds after some weeks.
  const sinceLast = Number(process.hrtime.bigint()) - last;
  if (unit === UNITS.microseconds && sinceLast >= 0 && sinceLast < 600e9) return { times };

  const age = Date.now() - (first * unit) / 1e6;
  if (gap < GAP_NS.min || (age < NEAR_TODAY_MS.before && age > -NEAR_TODAY_MS.after))
    return { times: times.map((time) => (time === undefined ? time : (time - first) * unit)) };
  return { times, doubt: `the times were read as nanoseconds, but they may be Unix ${name} of another year` };
}
