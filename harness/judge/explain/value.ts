/** Structural comparison and human-readable formatting of values in explanations. */
import { formatValue } from '../../../history/notation.ts';
import { isList, unwrapTag } from '../../../history/json.ts';
import type { Json } from '../../../history/op.ts';

const MAX_VALUE_LENGTH = 80;

/** Returns a canonical string for a value, independent of property order. */
export function canonicalText(value: Json): string {
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  if (Array.isArray(value)) return `[${(value as readonly Json[]).map(canonicalText).join(',')}]`;
  const names = Object.entries(value as { readonly [name: string]: Json }).sort(([a], [b]) =>
    a < b ? -1 : 1,
  );
  return `{${names.map(([name, memberValue]) => `${JSON.stringify(name)}:${canonicalText(memberValue)}`).join(',')}}`;
}

export function isSameValue(a: Json, b: Json): boolean {
  return a === b || (typeof a === 'object' && typeof b === 'object' && canonicalText(a) === canonicalText(b));
}

/** Returns whether two values differ only in type: `5` and `"5"`, `:a` and `"a"`. */
export function differsOnlyInType(a: Json, b: Json): boolean {
  return !isSameValue(a, b) && a !== null && b !== null && untypedText(a) === untypedText(b);
}

function untypedText(value: Json): string {
  if (Array.isArray(value)) return `[${(value as readonly Json[]).map(untypedText).join(',')}]`;
  const word = unwrapTag(value, '#keyword') ?? value;
  return typeof word === 'object' ? canonicalText(word) : String(word).trim();
}

/** Formats a value for a sentence, truncated if long. EDN values that JSON lacks use EDN syntax. */
export function displayValue(value: Json): string {
  if (value === null) return 'nothing';
  const text = formatValue(value);
  return text.length > MAX_VALUE_LENGTH ? `${text.slice(0, MAX_VALUE_LENGTH)}…` : text;
}

/** Formats a list as `2, 3 and 4`. Beyond three values, only the number of the others is given. */
export function formatValueList(values: readonly Json[]): string {
  const texts = values.slice(0, 3).map(displayValue);
  if (values.length > 3) return `${texts.join(', ')} and ${values.length - 3} more`;
  return texts.length < 2 ? texts.join('') : `${texts.slice(0, -1).join(', ')} and ${texts.at(-1)}`;
}

/** Names the type of a value, such as `a number`. */
export function describeType(value: Json): string {
  if (unwrapTag(value, '#keyword') !== undefined) return 'a keyword';
  if (typeof value === 'object') return isList(value) ? 'a list' : 'an object';
  return typeof value === 'string' ? 'a string' : `a ${typeof value}`;
}
