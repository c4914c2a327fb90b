/** The values that keys hold before the first transaction. */
import { isObject } from '../../history/json.ts';
import type { Json } from '../../history/op.ts';

/** `initial` is one value for all keys, or an object with a value per key. Keys that it omits are null. */
export function initialValueOf(initial: Json, key: string): Json {
  if (!isPerKey(initial)) return initial;
  return Object.hasOwn(initial, key) ? initial[key]! : null;
}

/** EDN values such as keywords are objects with one tag, and are not maps of keys. */
export function isPerKey(initial: Json): initial is { readonly [key: string]: Json } {
  return isObject(initial) && !Object.keys(initial).some((name) => name.startsWith('#'));
}
