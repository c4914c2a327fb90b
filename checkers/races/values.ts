/** The kinds of value that are recognized by their shape: times, durations and texts. */
import type { Json } from '../../history/op.ts';

const ISO_TIME = /\d{4}-\d\d-\d\d[T ]\d\d:\d\d(?::\d\d(?:[.,]\d+)?)?(?: ?Z|[+-]\d\d(?::?\d\d)?| UTC)?/;
const HTTP_TIME = /\w{3}, \d\d? \w{3} \d{4} \d\d:\d\d:\d\d (?:GMT|[+-]\d{4})/;
const WHOLE_TIME = new RegExp(`^(?:${ISO_TIME.source}|${HTTP_TIME.source})$`);
/** Within a text, a time of day counts too. */
const TIME_IN_TEXT = new RegExp(
  `${ISO_TIME.source}|${HTTP_TIME.source}|\\b\\d\\d?:\\d\\d(?::\\d\\d)?(?: ?[AaPp][Mm])?\\b`,
  'g',
);
/** Unix times from 2017 to 2049, in seconds. */
const UNIX_TIMES = { min: 1.5e9, max: 2.5e9 };
/** No trial takes longer, even with a restart. */
const MAX_TICK_MS = 5 * 60_000;
const HOUR_MS = 3_600_000;
/** Lifetimes are round numbers, so hours change at an odd minute, where a few ms cannot decide. */
const ROUNDING_MS = 37 * 60_000;
const ID_NAME = /(^|[@_-])(id|ID)$|[a-z](Id|ID)$/;
const DURATION_NAME = /([a-z]Ms|_ms|[mM]illis|[tT]ook|[dD]uration|[eE]lapsed|[lL]atency|[tT]ime)$/;
/** Whole seconds are more often state, such as a lifetime. */
const DURATION_IN_TEXT = /\b(?:\d+(?:\.\d+)? ?(?:ms|µs|milliseconds?)|\d+\.\d+ ?(?:s|secs?|seconds?))\b/g;
/** A unit of time belongs to its number, because it may change with that: `900µs`, `1.2ms`. */
const NUMBER = /\d+(?:\.\d+)?(?:e-\d+)?(?: ?[nµμum]?s\b)?/g;
export const DURATION = '{duration}';
const SEGMENT_START =
  /\n|(?=<(?:li|tr|div|p|article|section|option|h\d|[uo]l|table)\b)|(?=<\/(?:[uo]l|table|tbody|select)>)/i;
const HIDDEN_MARKUP = /<(script|style)\b[^]*?(<\/\1>|$)|<!--[^]*?(-->|$)|<[a-z/!?][^<>]*>?/gi;
const WORD = /[\p{L}\p{N}_{}*]+(?:[+/:.,-]+[\p{L}\p{N}_{}*]+)*/gu;

/** Returns a time in ms since 1970, or undefined if the value has not the shape of one. A time without a zone is taken as UTC. */
export function instantOf(value: Json | undefined): number | undefined {
  if (typeof value === 'number' || (typeof value === 'string' && /^\d{10,19}(\.\d+)?$/.test(value))) {
    const seconds = [1, 1e3, 1e6, 1e9].map((unit) => Number(value) / unit);
    const found = seconds.find((one) => one > UNIX_TIMES.min && one < UNIX_TIMES.max);
    return found && found * 1000;
  }

  if (typeof value !== 'string' || !WHOLE_TIME.test(value)) return undefined;
  const instant = Date.parse(
    /:\d\d([.,]\d+)?$/.test(value) && !/[+-]\d\d:\d\d$/.test(value) ? `${value}Z` : value,
  );
  return Number.isNaN(instant) ? undefined : instant;
}

/** Returns the distance of a time from `now` in whole hours. */
export const hoursFrom = (instant: number, now: number): number =>
  Math.floor((instant - now + ROUNDING_MS) / HOUR_MS);

export const isNear = (instant: number | undefined, now: number): boolean =>
  instant !== undefined && hoursFrom(instant, now) === 0;

export const isIdName = (name: string): boolean => ID_NAME.test(name);

export const isDurationName = (name: string): boolean => DURATION_NAME.test(name);

/** A text is compared by its words if it varies. Any other string is compared whole. */
export const isText = (value: Json): value is string => typeof value === 'string' && /[\s<]/.test(value);

export const withoutTimes = (text: string): string => text.replace(TIME_IN_TEXT, '{time}');

/** Returns whether two texts differ only by a clock that has advanced for less than `MAX_TICK_MS`. */
export function differByClock(text: string, earlier: string): boolean {
  const timesOf = (one: string): readonly number[] =>
    (one.match(TIME_IN_TEXT) ?? []).map(
      (time) => instantOf(time) ?? Date.parse(`1970-01-01 ${time.replace(/(?<=\d)(?=[ap]m)/i, ' ')} UTC`),
    );
  if (withoutTimes(text) !== withoutTimes(earlier)) return false;

  const before = timesOf(earlier);
  return timesOf(text).every((time, at) => !(Math.abs(time - before[at]!) >= MAX_TICK_MS));
}

export const withoutDurations = (text: string): string => text.replace(DURATION_IN_TEXT, DURATION);

export const numbersOf = (value: Json): readonly string[] => String(value).match(NUMBER) ?? [];

/** Replaces the numbers in a value with `{duration}`. `places` limits that to some of them: `[1]` gives `seat 3 in {duration}` for `seat 3 in 5ms`. */
export function withoutNumbers(value: Json, places?: readonly number[]): Json {
  if (typeof value !== 'string') return typeof value === 'number' ? DURATION : value;
  let place = 0;
  return value.replace(NUMBER, (number) => (places?.includes(place++) === false ? number : DURATION));
}

/** Splits a text into lines, and HTML also into its blocks. */
export const segmentsOf = (text: string): readonly string[] => text.split(SEGMENT_START);

/** The lines and blocks of a text may come in any order, like the items of a list. */
export const withSortedSegments = (text: string): string =>
  /[\n<]/.test(text) ? segmentsOf(text).toSorted().join('\n') : text;

/** Returns what a browser would show of some HTML, on one line. */
export const visibleTextOf = (html: string): string =>
  html
    .replace(HIDDEN_MARKUP, ' ')
    .replaceAll(/(\s|&nbsp;)+/g, ' ')
    .trim();

/** Returns the words of a text, without the names of HTML tags. */
export const wordsOf = (text: string): readonly string[] =>
  text.replaceAll(/<\/?\w+/g, ' ').match(WORD) ?? [];
