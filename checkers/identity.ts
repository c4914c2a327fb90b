/** Structural equality of JSON values, for the elements of sets and queues. */
import { isList } from '../history/json.ts';
import type { Json } from '../history/op.ts';

/** Returns a `Map` key that is equal exactly for equal values. Numbers, the common case, are returned unchanged. */
export function identityKey(value: Json): number | string {
  return typeof value === 'number' ? value : canonicalText(value);
}

function canonicalText(value: Json): string {
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  if (isList(value)) return `[${value.map(canonicalText).join(',')}]`;
  const names = Object.keys(value).sort();
  return `{${names.map((name) => `${JSON.stringify(name)}:${canonicalText(value[name]!)}`).join(',')}}`;
}
