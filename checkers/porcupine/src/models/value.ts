/** The value of a register or key: any JSON value, compared by content. */
import { EMPTY_HASH, extendHash } from './hash.ts';

export type Value = string | number | boolean | null | readonly Value[] | { readonly [name: string]: Value };

export function sameValue(a: Value, b: Value): boolean {
  if (a === b) return true;
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return false;
  return describeValue(a) === describeValue(b);
}

/** Hashes a value by content. The hash of a string can be extended incrementally with `extendHash`. */
export function hashOfValue(value: Value): number {
  if (typeof value === 'string') return extendHash(EMPTY_HASH, value);
  if (typeof value === 'number') return Number.isInteger(value) ? value | 0 : extendHash(1, String(value));
  return value === null ? 0 : extendHash(1, describeValue(value));
}

/** Serializes a value canonically, independently of property order. */
export function describeValue(value: Value): string {
  // Same result as `JSON.stringify`, but faster.
  if (typeof value === 'number' && Number.isFinite(value)) return String(value);
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  if (isList(value)) return `[${value.map(describeValue).join(',')}]`;
  const names = Object.keys(value).sort();
  return `{${names.map((name) => `${JSON.stringify(name)}:${describeValue(value[name]!)}`).join(',')}}`;
}

export function isList(value: Value): value is readonly Value[] {
  return Array.isArray(value);
}
