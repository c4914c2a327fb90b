/** Type guards and accessors for untrusted JSON. */
import type { Json } from './op.ts';

export function isObject(json: unknown): json is { readonly [name: string]: Json } {
  return typeof json === 'object' && json !== null && !Array.isArray(json);
}

/** `Array.isArray` does not narrow to a readonly array. */
export function isList(json: unknown): json is readonly Json[] {
  return Array.isArray(json);
}

export function isCount(json: Json | undefined): json is number {
  return Number.isSafeInteger(json) && (json as number) >= 0;
}

export function isText(json: Json | undefined, max: number): json is string {
  return typeof json === 'string' && json.length <= max;
}

export function areCounts(json: Json | undefined): json is readonly number[] {
  return isList(json) && json.every(isCount);
}

/** Returns the own property `name`, or undefined if `json` is not an object. */
export function getOwnProperty(json: unknown, name: string): Json | undefined {
  return isObject(json) && Object.hasOwn(json, name) ? json[name] : undefined;
}

/** Returns the array property `name`, or an empty array. */
export function listAt(json: Json | undefined, name: string): readonly Json[] {
  const list = getOwnProperty(json, name);
  return isList(list) ? list : [];
}

/** Unwraps a single-property object such as `{"#keyword": "read"}`, the JSON form of an EDN value. */
export function unwrapTag(json: Json | undefined, tag: string): Json | undefined {
  return isObject(json) && Object.keys(json).length === 1 ? json[tag] : undefined;
}

/** Returns the value at a path such as `raft.peers[0].match`. A key may itself contain dots, as in `{ "raft.state": … }`. */
export function valueAt(json: Json | undefined, path: string): Json | undefined {
  const descend = (at: Json | undefined, names: readonly string[]): Json | undefined => {
    if (names.length === 0) return at;
    if (typeof at !== 'object' || at === null) return undefined;
    for (let length = 1; length <= names.length; length++) {
      const key = names.slice(0, length).join('.');
      const member = Object.hasOwn(at, key) ? (at as { readonly [key: string]: Json })[key] : undefined;
      const value = descend(member, names.slice(length));
      if (value !== undefined) return value;
    }
    return undefined;
  };
  const dotted = path.replaceAll(/\[(\d+)\]/g, '.$1').replace(/^\$?\./, '');
  const direct = descend(json, [path]);
  return direct === undefined ? descend(json, dotted.split('.')) : direct;
}
