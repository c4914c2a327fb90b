/**
 * Schema building blocks for plan fields. Each `error` string is a noun phrase for the expected value, which `shape.ts`
 * turns into a sentence. For an unknown field, the string lists the known fields.
 */
import { z } from 'zod';
import {
  DURATION_SCHEMA,
  OFFSET_SCHEMA,
  RATE_SCHEMA,
  formatDuration,
  formatRate,
  formatShare,
  parseDuration,
  parseRate,
  parseShare,
  type DurationLimits,
  type ParseResult,
  type ShareLimits,
} from './units.ts';

export const MAX_CLIENTS = 10_000;
export const MAX_KEYS = 1_000_000;
export const MAX_LANES = 100;
export const MAX_ROUNDS = 200;
/** The entries of all rounds together. */
export const MAX_ENTRIES = 1000;
export const MAX_WEIGHT = 1_000_000;
/** Maximum clock offset in ms. */
export const MAX_OFFSET = 24 * 3_600_000;

/** A node ID such as `n1`. Only Maelstrom clusters have `n0`. */
export const NODE_ID = /^n(?:0|[1-9]\d{0,3})$/;

/** A role name, such as `leader`. */
export const ROLE_PATTERN = /^[a-z][a-z-]{0,99}$/;

/** One name, or a list of names. */
export function oneOrMore(expectation: string) {
  return z.union(
    [
      nonEmptyStringSchema(expectation),
      z.array(nonEmptyStringSchema(expectation)).min(1, { error: 'at least one name' }),
    ],
    {
      error: `${expectation}, or a list of them`,
    },
  );
}

/** An object schema that rejects unknown fields. */
export function strictObjectSchema<Shape extends z.core.$ZodLooseShape>(shape: Shape) {
  const fieldList = Object.keys(shape).join(', ');
  return z.strictObject(shape, {
    error: ({ code }) => (code === 'unrecognized_keys' ? fieldList : `a mapping of ${fieldList}`),
  });
}

/** A schema for a value with a unit, such as `150ms`, that parses to a number. */
function quantitySchema(
  jsonSchema: object,
  parse: (input: unknown) => ParseResult,
  format: (value: number) => string | number,
) {
  return z.codec(
    z.unknown().meta({ ...jsonSchema }),
    z.custom<number>((value) => typeof value === 'number'),
    {
      decode: (input, { issues }) => {
        const parsed = parse(input);
        if ('value' in parsed) return parsed.value;
        issues.push({ code: 'custom', input, message: parsed.expected, params: { hint: parsed.hint } });
        return z.NEVER;
      },
      encode: format,
    },
  );
}

export const duration = (limits: DurationLimits = {}) =>
  quantitySchema(DURATION_SCHEMA, (input) => parseDuration(input, limits), formatDuration);
/** A duration that may be negative. */
export const signedDurationSchema = (limit: number) => {
  const limits = { min: -limit, max: limit, negative: true };
  return quantitySchema(OFFSET_SCHEMA, (input) => parseDuration(input, limits), formatDuration);
};
/** A fraction, written as a percentage or a number. */
export const fractionSchema = (limits: ShareLimits) => {
  const percent = { type: 'string', pattern: `^\\s*${limits.min < 0 ? '-?' : ''}\\d+(\\.\\d+)?\\s*%\\s*$` };
  const number = { type: 'number', minimum: limits.min, maximum: limits.max };
  return quantitySchema({ anyOf: [percent, number] }, (input) => parseShare(input, limits), formatShare);
};
export const rate = quantitySchema(RATE_SCHEMA, parseRate, formatRate);

export function boundedIntegerSchema(min: number, max: number) {
  const error = `an integer from ${min} to ${max}`;
  return z.int({ error }).min(min, { error }).max(max, { error });
}

export const nonEmptyStringSchema = (error: string) => z.string({ error }).min(1, { error });

/** The value of a system option. Its type is checked later against the system's declaration. */
export const optionValue = z.union([z.string(), z.number(), z.boolean()], {
  error: 'a duration, number, string or boolean',
});

const PATTERN_ERROR_TEXT = 'a regular expression such as "panic|fatal"';

export const regularExpression = nonEmptyStringSchema(PATTERN_ERROR_TEXT).refine(
  (source) => {
    try {
      return new RegExp(source) instanceof RegExp;
    } catch {
      return false;
    }
  },
  { error: PATTERN_ERROR_TEXT },
);
