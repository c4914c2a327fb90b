/**
 * Numbers that a double cannot hold. A history stores them as `{"#int": "…"}` or `{"#decimal": "…"}`; people see their
 * digits.
 */
import { isList, isObject, unwrapTag } from './json.ts';
import type { Json } from './op.ts';

const INTEGER_PATTERN = /^-?\d+$/;
const NUMBER_PATTERN = /^-?\d+(\.\d+)?([eE][+-]?\d+)?$/;

/** Returns the value of an integer of any width, or undefined if `value` is not an integer. */
export function parseInteger(value: Json | undefined): bigint | undefined {
  if (typeof value === 'number') return Number.isInteger(value) ? BigInt(value) : undefined;
  const digits = unwrapTag(value, '#int');
  return typeof digits === 'string' && INTEGER_PATTERN.test(digits) ? BigInt(digits) : undefined;
}

/** Returns the form in which a history stores `integer`. */
export function integerJson(integer: bigint): Json {
  const number = Number(integer);
  return Number.isSafeInteger(number) ? number : { '#int': String(integer) };
}

/** Like `JSON.stringify`, but writes a tagged number as its digits. */
export function jsonText(value: Json): string {
  if (isList(value)) return `[${value.map(jsonText).join(',')}]`;
  if (!isObject(value)) return JSON.stringify(value);
  const digits = unwrapTag(value, '#int') ?? unwrapTag(value, '#decimal');
  if (typeof digits === 'string' && NUMBER_PATTERN.test(digits)) return digits;
  const members = Object.entries(value).map(
    ([name, member]) => `${JSON.stringify(name)}:${jsonText(member)}`,
  );
  return `{${members.join(',')}}`;
}
