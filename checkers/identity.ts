/** Structural equality of JSON values. */
import { isList, unwrapTag } from '../history/json.ts';
import type { Json } from '../history/op.ts';

/** Returns a `Map` key that is equal exactly for equal values. Numbers, the common case, are returned unchanged. */
export function identityKey(value: Json): number | string {
  return typeof value === 'number' ? value : canonicalText(value);
}

export function isSameValue(a: Json, b: Json): boolean {
  return a === b || (typeof a === 'object' && typeof b === 'object' && canonicalText(a) === canonicalText(b));
}

/** Returns whether two values differ only in type: `5` and `"5"`, `:a` and `"a"`. */
export function differsOnlyInType(a: Json, b: Json): boolean {
  return !isSameValue(a, b) && a !== null && b !== null && untypedText(a) === untypedText(b);
}

function untypedText(value: Json): string {
  if (isList(value)) return `[${value.map(untypedText).join(',')}]`;
  const word = unwrapTag(value, '#keyword') ?? value;
  return typeof word === 'object' ? canonicalText(word) : String(word).trim();
}

function canonicalText(value: Json): string {
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  if (isList(value)) return `[${value.map(canonicalText).join(',')}]`;
  const names = Object.keys(value).sort();
  return `{${names.map((name) => `${JSON.stringify(name)}:${canonicalText(value[name]!)}`).join(',')}}`;
}
