/**
 * Parses third-party timestamps: nanoseconds since the start, Unix time in nanoseconds, microseconds, milliseconds or
 * seconds, or an ISO 8601 date.
 */
import { excerpt } from '../notation.ts';
import type { Json } from '../op.ts';
import type { FieldRoles } from './assigned-fields.ts';
import { FieldError } from './field-error.ts';

/** A bigint if a double would lose precision. Dates are nanoseconds since 1970. */
export type Timestamp = number | bigint;

/** Also matches the format of Go and of log files: `2026-03-01 09:00:00.123456789 +0000 UTC`. */
const DATE_PATTERN =
  /^(\d{4})-(\d\d)-(\d\d)[T ](\d\d):(\d\d)(?::(\d\d)(?:[.,](\d{1,9}))?)?\s*(?:Z|UTC|GMT|([+-])(\d\d):?(\d\d))?(?: [A-Z]{3,4})?(?: m=\S+)?$/i;

export function parseMoment(time: Json | undefined): Timestamp | undefined {
  if (time === undefined || time === null || time === '') return undefined;
  if (typeof time === 'number') return time;
  const text = typeof time === 'string' ? time.trim() : (unwrapTaggedString(time) ?? '');
  if (/^-?\d+$/.test(text)) return toTimestamp(BigInt(text));
  if (/^-?\d+\.\d+$/.test(text)) return Number(text);
  const date = DATE_PATTERN.exec(text);
  if (date) return dateToNanoseconds(date);
  const found = `but found ${excerpt(time)}`;
  if (/^[\d.,]+E\+?\d+$/i.test(text))
    throw new FieldError(
      `expected a time with all its digits, ${found}: a spreadsheet shortened it; format the column as an integer before saving`,
    );
  throw new FieldError(
    `expected a time in nanoseconds, or a date such as 2026-03-01T09:00:00.123Z, ${found}`,
  );
}

/** Returns the string inside a tagged value, such as a large integer or `#inst "…"`. */
function unwrapTaggedString(time: Json): string | undefined {
  if (typeof time !== 'object' || time === null || Array.isArray(time)) return undefined;
  const {
    '#int': int,
    '#float': float,
    '#decimal': decimal,
    '#tagged': tagged,
  } = time as {
    readonly [name: string]: Json;
  };
  const text = int ?? float ?? decimal ?? (Array.isArray(tagged) && tagged[0] === 'inst' ? tagged[1] : '');
  return typeof text === 'string' ? text : undefined;
}

function toTimestamp(value: bigint): Timestamp {
  const small = Number(value);
  return Number.isSafeInteger(small) ? small : value;
}

function dateToNanoseconds(date: RegExpExecArray): bigint {
  const [, year, month, day, hour, minute, second = '0', fraction = '', sign, hours = '0', minutes = '0'] =
    date;
  const offset = (Number(hours) * 60 + Number(minutes)) * (sign === '-' ? -1 : 1);
  const ms = Date.UTC(
    Number(year),
    Number(month) - 1,
    Number(day),
    Number(hour),
    Number(minute) - offset,
    Number(second),
  );
  return BigInt(ms) * 1_000_000n + BigInt(fraction.padEnd(9, '0'));
}

/** Nanoseconds per unit, by the magnitude of a Unix timestamp between 2001 and 2100. */
const UNIX_TIME_UNITS: readonly (readonly [from: number, nanoseconds: number])[] = [
  [1e18, 1],
  [1e15, 1e3],
  [1e12, 1e6],
  [1e9, 1e9],
];
const EPOCH_RANGE_FACTOR = 4.1;
/** Spreadsheets save a date as a number of days since 1900. These are the years 2001 to 2100. */
const SPREADSHEET_DATE_RANGE = { from: 36_892, until: 73_051 };
/** Nanoseconds. */
const DAY_NS = 86_400e9;
const MAX_SPREADSHEET_GAP_NS = DAY_NS / 24;
/** The largest plausible average gap between ops, in seconds. A larger gap implies a smaller unit. */
const MAX_AVERAGE_GAP_SECONDS = 10;

/** Returns the nanoseconds in the unit that ends a name such as `start_ms` or `startUs`. `fields` may have renamed the field. */
export function timeUnitOf(name: string | undefined, fields: FieldRoles | undefined): number | undefined {
  const written = fields?.entries().find(([, role]) => role === name)?.[0] ?? name ?? '';
  const suffix = /[\s_-]([mu])s$/i.exec(written) ?? /[a-z]([MU])s$/.exec(written);
  return suffix === null ? undefined : suffix[1]!.toLowerCase() === 'm' ? 1e6 : 1e3;
}

/** Converts the timestamps of a history to nanoseconds since its start. */
export class TimestampConverter {
  readonly #start: Timestamp;
  readonly #scale: number;

  /** `gap` is the average interval between ops in the history's own unit, or 0 if unknown. `unit` is that of `timeUnitOf`. */
  constructor(first: Timestamp, gap = 0, unit?: number) {
    const size = Math.abs(Number(first));
    const clock = UNIX_TIME_UNITS.find(([from]) => size >= from && size < from * EPOCH_RANGE_FACTOR);
    // Only a Unix time in a finer unit, such as a date, contradicts the name.
    if (unit !== undefined && (clock === undefined || clock[1] >= unit)) {
      this.#start = size * unit > Number.MAX_SAFE_INTEGER / 2 ? first : 0;
      this.#scale = unit;
      return;
    }

    // Relative nanoseconds can resemble Unix time: 17 minutes looks like Unix milliseconds, so the gap is checked too,
    // and one second looks like Unix seconds, so integers of that size are treated as nanoseconds, unless the gap is less than one.
    const isClock =
      clock !== undefined &&
      (clock[1] * gap) / 1e9 < MAX_AVERAGE_GAP_SECONDS &&
      (clock[1] < 1e9 || !Number.isInteger(Number(first)) || (gap > 0 && gap < 1));
    const isSerialDate =
      size >= SPREADSHEET_DATE_RANGE.from &&
      size < SPREADSHEET_DATE_RANGE.until &&
      (gap > 0 ? gap * DAY_NS < MAX_SPREADSHEET_GAP_NS : size % 1 > 0);
    this.#start = isClock || isSerialDate ? first : 0;
    this.#scale = isClock ? clock[1] : isSerialDate ? DAY_NS : 1;
  }

  /** Whether the conversion is the identity. */
  get isIdentity(): boolean {
    return this.#start === 0 && this.#scale === 1;
  }

  sinceStart(moment: Timestamp): number {
    const isExact = typeof moment === 'bigint' || typeof this.#start === 'bigint';
    if (!isExact) return (moment - (this.#start as number)) * this.#scale;
    return Number(toBigInt(moment) - toBigInt(this.#start)) * this.#scale;
  }
}

function toBigInt(moment: Timestamp): bigint {
  return typeof moment === 'bigint' ? moment : BigInt(Math.round(moment));
}
