/** Formats values for the sentences of an explanation. */
import { formatValue } from '../../../history/notation.ts';
import { isList, unwrapTag } from '../../../history/json.ts';
import type { Json } from '../../../history/op.ts';

const MAX_VALUE_LENGTH = 80;

/** Formats a value for a sentence, truncated if long. EDN values that JSON lacks use EDN syntax. */
export function displayValue(value: Json): string {
  if (value === null) return 'nothing';
  const text = formatValue(value);
  return text.length > MAX_VALUE_LENGTH ? `${text.slice(0, MAX_VALUE_LENGTH)}…` : text;
}

/** Names the type of a value, such as `a number`. */
export function describeType(value: Json): string {
  if (unwrapTag(value, '#keyword') !== undefined) return 'a keyword';
  if (typeof value === 'object') return isList(value) ? 'a list' : 'an object';
  return typeof value === 'string' ? 'a string' : `a ${typeof value}`;
}
