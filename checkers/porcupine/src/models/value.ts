/** The value of a register or key: any JSON value, compared by content. So are dates, maps, sets and bytes. */
import { EMPTY_HASH, extendHash } from './hash.ts';

export type Value = string | number | boolean | null | readonly Value[] | { readonly [name: string]: Value };

export function sameValue(a: Value, b: Value): boolean {
  if (a === b || (a !== a && b !== b)) return true;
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
  if (typeof value === 'string') return JSON.stringify(value);
  if (typeof value !== 'object' || value === null)
    return typeof value === 'bigint' ? `${String(value)}n` : String(value);
  if (isList(value)) return `[${value.map(describeValue).join(',')}]`;
  const names = ArrayBuffer.isView(value) ? [] : Object.keys(value).sort();
  if (names.length === 0) return describeWithoutProperties(value);
  return `{${names.map((name) => `${JSON.stringify(name)}:${describeValue(value[name]!)}`).join(',')}}`;
}

/** Throws `TypeError` for an object whose content cannot be read, because it would equal every other such object. */
function describeWithoutProperties(value: object): string {
  const type = Object.prototype.toString.call(value).slice('[object '.length, -1);
  if (type === 'Date') return `Date(${(value as Date).toJSON()})`;
  if (type === 'Map' || type === 'Set')
    return `${type}(${[...(value as Set<Value>)].map(describeValue).sort().join(',')})`;
  if (ArrayBuffer.isView(value) && type !== 'DataView') return `${type}(${(value as Uint8Array).join(',')})`;

  const prototype = Object.getPrototypeOf(value) as object | null;
  if (prototype === null || Object.getPrototypeOf(prototype) === null) return '{}';
  throw new TypeError(`cannot compare instances of ${value.constructor.name}; record their content instead`);
}

export function isList(value: Value): value is readonly Value[] {
  return Array.isArray(value);
}
