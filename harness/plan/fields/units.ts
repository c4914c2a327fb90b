/**
 * Parses and formats durations, rates and fractions. Durations and rates other than 0 need a unit, since a bare number
 * is ambiguous. Formatting a parsed value yields text that parses to the same value.
 */
import type { Span } from '../../../nemesis/entry.ts';
import { describeFoundValue } from './diagnostic.ts';

export type ParseResult =
  | { readonly value: number }
  /** `problem` is the complete message; `expected` is the part that describes valid input. */
  | { readonly problem: string; readonly expected: string; readonly hint?: string };

/** One week in ms, well below the 2³¹ ms at which Node's timers overflow and fire immediately. */
export const MAX_DURATION_MS = 7 * 24 * 3_600_000;
const MIN_RATE = 0.001;
const MAX_RATE = 1_000_000_000;

const MS_PER_UNIT = { h: 3_600_000, m: 60_000, s: 1000, ms: 1, us: 0.001 } as const;
type Unit = keyof typeof MS_PER_UNIT;

/** Common spellings of units, for "did you mean" hints. */
const UNIT_WORDS: readonly (readonly [RegExp, Unit])[] = [
  [/^(h|hrs?|hours?)$/i, 'h'],
  [/^(m|mins?|minutes?)$/i, 'm'],
  [/^(s|secs?|seconds?)$/i, 's'],
  [/^(ms|msecs?|millis?|milliseconds?)$/i, 'ms'],
  [/^(us|µs|μs|usecs?|micros?|microseconds?)$/i, 'us'],
];

/** The duration syntax as a JSON Schema, for editors. */
export const DURATION_SCHEMA = {
  anyOf: [{ type: 'string', pattern: '^\\s*(0\\s*|(\\d+(\\.\\d+)?\\s*(h|m|s|ms|us)\\s*)+)$' }, { const: 0 }],
};
export const OFFSET_SCHEMA = {
  anyOf: [
    { type: 'string', pattern: '^\\s*(0\\s*|-?(\\d+(\\.\\d+)?\\s*(h|m|s|ms|us)\\s*)+)$' },
    { const: 0 },
  ],
};
export const RATE_SCHEMA = { type: 'string', pattern: '^\\s*(max|\\d+(\\.\\d+)?\\s*/\\s*(s|m))\\s*$' };

export interface DurationLimits {
  /** The minimum duration in ms. Defaults to 0. */
  readonly min?: number;
  /** The maximum duration in ms. Defaults to one week. */
  readonly max?: number;
  /** If true, `min` is exclusive. */
  readonly positive?: boolean;
  /** If true, negative values down to `min` are allowed. */
  readonly negative?: boolean;
}

export interface ShareLimits {
  readonly min: number;
  readonly max: number;
  /** The expected value for error messages: "a probability such as 5% or 0.05". */
  readonly expected: string;
}

/** Parses a duration (`1s`, `1.5s`, `150ms`, `1m30s`, `0`) to ms, rounded to nanoseconds. */
export function parseDuration(input: unknown, limits: DurationLimits = {}): ParseResult {
  const { min = 0, max = MAX_DURATION_MS, positive = false, negative = false } = limits;
  const reject = (expected: string, hint?: string): ParseResult => failedParseResult(input, expected, hint);
  const expectation = negative ? 'a duration such as 500ms or -2s' : 'a duration such as 1s or 150ms';
  if (typeof input === 'number') {
    if (input !== 0) return reject(expectation, unitHint(input, negative));
  } else if (typeof input !== 'string') return reject(expectation);

  const [, sign, rest] = /^\s*([+-]?)(\d[^]*?)\s*$/.exec(String(input)) ?? [];
  // Several parts add up, as in Go and Compose.
  const parts = [...(rest ?? '').matchAll(/(\d+(?:\.\d+)?)\s*([a-zµμ]*)\s*/giy)];
  if (rest === undefined || parts.map(([part]) => part).join('') !== rest) return reject(expectation);
  if (sign === '-' && !negative) return reject(expectation, 'a duration cannot be negative');
  if (sign === '+') return reject(expectation, 'remove the +');
  const unitlessNumber = /^[\d.]+$/.test(rest) ? Number(sign + rest) : undefined;
  if (unitlessNumber !== undefined && unitlessNumber !== 0)
    return reject(expectation, unitHint(unitlessNumber, negative));
  if (unitlessNumber === undefined && !parts.every(([, , unit]) => isUnit(unit!))) {
    if (/^[\d.]+e\d/i.test(rest)) return reject(expectation);
    const correctedParts = parts.map(([, digits, unit]) => [
      digits,
      UNIT_WORDS.find(([words]) => words.test(unit!))?.[1],
    ]);
    if (correctedParts.every(([, unit]) => unit !== undefined))
      return reject(expectation, `did you mean \`${sign}${correctedParts.flat().join('')}\`?`);
    const hasBarePart = parts.some(([, , unit]) => unit === '');
    return reject(
      expectation,
      hasBarePart
        ? 'each number needs a unit, as in `1m30s`'
        : `units are ${Object.keys(MS_PER_UNIT).join(', ')}`,
    );
  }
  const size = roundToNanoseconds(
    unitlessNumber ??
      parts.reduce((sum, [, digits, unit]) => sum + Number(digits) * MS_PER_UNIT[unit as Unit], 0),
  );
  const value = sign === '-' && size > 0 ? -size : size;
  if (value > max || value < min) {
    const from = min !== 0 ? `from ${formatDuration(min)} to` : 'of at most';
    return reject(`a duration ${from} ${formatDuration(max)}`);
  }
  return positive && value <= min ? reject(`a duration longer than ${formatDuration(min)}`) : { value };
}

/** Rounds `ms` to nanoseconds, the precision of a plan. */
export function roundToNanoseconds(ms: number): number {
  return Math.round(ms * 1e6) / 1e6;
}

/** Formats `ms` in the largest unit that gives an integer, or else in ms. */
export function formatDuration(ms: number): string {
  if (ms === 0) return '0s';
  for (const unit of ['h', 'm', 's'] as const) {
    if (ms % MS_PER_UNIT[unit] === 0) return `${ms / MS_PER_UNIT[unit]}${unit}`;
  }
  // The number never prints in exponent notation, because a parsed duration has at most six decimals.
  return `${ms}ms`;
}

/** Parses a rate (`500/s`, `10/m`, `max`) to operations per second. `max` becomes Infinity. */
export function parseRate(input: unknown): ParseResult {
  const expectation = 'a rate such as 500/s, or max';
  const reject = (expected: string, hint?: string): ParseResult => failedParseResult(input, expected, hint);
  if (typeof input === 'number') {
    if (input === Infinity) return reject(expectation, 'did you mean `max`?');
    return reject(expectation, input > 0 ? `did you mean \`${input}/s\`?` : undefined);
  }
  if (typeof input !== 'string') return reject(expectation);
  const text = input.trim();
  if (text === 'max') return { value: Infinity };
  if (/^(max|maximum|unlimited|inf|infinity|infinite)$/i.test(text))
    return reject(expectation, 'did you mean `max`?');
  const [, sign, digits, unitText] =
    /^([+-]?)(\d+(?:\.\d+)?)\s*(?:[a-z]*\s*\/\s*([a-z]+))?$/i.exec(text) ?? [];
  if (digits === undefined) return reject(expectation);
  if (sign === '-') return reject(expectation, 'a rate cannot be negative');
  const exact = /^\d[\d.]*\s*\/\s*([sm])$/.test(text);
  if (!exact) {
    const intendedUnit =
      unitText === undefined ? 's' : UNIT_WORDS.find(([words]) => words.test(unitText))?.[1];
    if (intendedUnit === 's' || intendedUnit === 'm')
      return reject(expectation, `did you mean \`${digits}/${intendedUnit}\`?`);
    return reject(expectation, 'rates are per second (/s) or per minute (/m)');
  }
  const value = unitText === 'm' ? Number(digits) / 60 : Number(digits);
  if (value < MIN_RATE || value > MAX_RATE)
    return reject(`a rate from ${MIN_RATE}/s to ${MAX_RATE}/s, or max`);
  return { value };
}

export function formatRate(perSecond: number): string {
  if (perSecond === Infinity) return 'max';
  const perMinute = Math.round(perSecond * 60);
  const asMinutes = !Number.isInteger(perSecond) && perMinute / 60 === perSecond;
  return asMinutes ? `${perMinute}/m` : `${perSecond}/s`;
}

/** Parses a fraction (`5%`, `0.05`, `-0.5%`). `5%` becomes 0.05. */
export function parseShare(input: unknown, { min, max, expected: such }: ShareLimits): ParseResult {
  const reject = (expected: string, hint?: string): ParseResult => failedParseResult(input, expected, hint);
  let value: number;
  if (typeof input === 'number') value = input;
  else {
    const [, digits, sign] =
      /^\s*([+-]?\d+(?:\.\d+)?)\s*(%?)\s*$/.exec(typeof input === 'string' ? input : '') ?? [];
    if (digits === undefined) return reject(such);
    if (sign !== '%') return reject(such, `did you mean \`${digits}%\`?`);
    value = Number(digits) / 100;
  }
  if (value >= min && value <= max) return { value: value === 0 ? 0 : value };
  const percent =
    typeof input === 'number' && Math.abs(input) > 1 && input / 100 >= min && input / 100 <= max;
  return reject(
    `${such}, from ${formatShare(min)} to ${formatShare(max)}`,
    percent ? `did you mean \`${input}%\`?` : undefined,
  );
}

/** Formats a fraction as a percentage, or returns the number if a percentage would lose precision. */
export function formatShare(share: number): string | number {
  const percent = Number((share * 100).toPrecision(12));
  return percent / 100 === share && !String(percent).includes('e') ? `${percent}%` : share;
}

function failedParseResult(input: unknown, expected: string, hint: string | undefined): ParseResult {
  const problem = `expected ${expected}, found ${describeFoundValue(input)}`;
  return { problem, expected, ...(hint !== undefined && { hint }) };
}

function isUnit(text: string): text is Unit {
  return Object.hasOwn(MS_PER_UNIT, text);
}

/** Suggests a unit for a bare number: ms from 500 up, seconds below. */
function unitHint(unitlessNumber: number, negative: boolean): string {
  if (!Number.isFinite(unitlessNumber)) return 'a duration must be finite';
  if (unitlessNumber < 0 && !negative) return 'a duration cannot be negative';
  return `did you mean \`${unitlessNumber}${Math.abs(unitlessNumber) >= 500 ? 'ms' : 's'}\`?`;
}

export function normalizeSpan(length: number | Span): Span {
  return typeof length === 'number' ? { min: length, max: length } : length;
}

export function collapseSpan({ min, max }: Span): number | Span {
  return min === max ? min : { min, max };
}
