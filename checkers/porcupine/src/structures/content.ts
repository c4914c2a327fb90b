/**
 * Compares and hashes states by content, for a model without `equal`.
 *
 * The content of plain objects, arrays, maps, sets, dates and typed arrays is visible. It includes the order of
 * properties and entries, on which a model may depend, as a cache that evicts its oldest entry does. Anything that can
 * hide data equals only itself: an instance of another class, a function, a proxy, an object with an accessor.
 */
import { builtInOf, isDate, isMap, isSet } from './built-ins.ts';
import { extendHash } from '../models/hash.ts';

/** The hash ignores what lies beyond these limits, so it ends on a circular state. */
const MAX_HASHED_DEPTH = 16;
const MAX_HASHED_OBJECTS = 4096;
/** A comparison starts to look for cycles after this many objects. */
const UNTRACKED_OBJECTS = 256;
/** Listing the keys of an array costs a string for each element, so longer arrays are compared by Node.js. */
const LONG_ARRAY = 64;

const TYPED_ARRAY_PROTOTYPES = new Set<unknown>(
  [
    globalThis.Buffer ?? Uint8Array,
    Int8Array,
    Uint8Array,
    Int16Array,
    Uint16Array,
    Int32Array,
    Uint32Array,
    Float32Array,
    Float64Array,
    BigInt64Array,
    BigUint64Array,
  ].map(({ prototype }) => prototype),
);

/** The language cannot detect a proxy, and this package must also load without Node.js. */
const util = globalThis.process?.getBuiltinModule?.('node:util');
const isProxy = util?.types.isProxy ?? (() => false);

export function sameContent(a: unknown, b: unknown): boolean {
  if (Object.is(a, b)) return true;
  if (!isReference(a) || !isReference(b)) return false;
  const pairs = [a, b];
  let partners: Map<object, Set<object>> | undefined;
  for (let count = 0; pairs.length > 0; count++) {
    const right = pairs.pop()!;
    const left = pairs.pop()!;
    if (count >= UNTRACKED_OBJECTS) {
      const compared = (partners ??= new Map<object, Set<object>>()).get(left) ?? new Set<object>();
      if (compared.has(right)) continue;
      partners.set(left, compared.add(right));
    }
    if (util !== undefined && isFlat(left) && isFlat(right)) {
      if (!util.isDeepStrictEqual(left, right)) return false;
      continue;
    }
    const leftParts = partsOf(left);
    const rightParts = partsOf(right);
    if (leftParts === undefined || leftParts.length !== rightParts?.length) return false;
    if (Object.getPrototypeOf(left) !== Object.getPrototypeOf(right)) return false;
    for (let i = 0; i < leftParts.length; i++) {
      const one = leftParts[i];
      const other = rightParts[i];
      if (Object.is(one, other)) continue;
      if (!isReference(one) || !isReference(other)) return false;
      pairs.push(one, other);
    }
  }
  return true;
}

/** Whether the value is a typed array, or a long array without objects. */
function isFlat(value: object): boolean {
  if (isTypedArray(value)) return true;
  return isPlainArray(value) && value.length > LONG_ARRAY && !isProxy(value) && !value.some(isReference);
}

export function hashOfBytes({ buffer, byteOffset, byteLength }: ArrayBufferView): number {
  const view = new DataView(buffer, byteOffset, byteLength);
  let hash = byteLength;
  let at = 0;
  for (; at + 4 <= byteLength; at += 4) hash = mixHash(hash, view.getInt32(at, true));
  for (; at < byteLength; at++) hash = mixHash(hash, view.getUint8(at));
  return hash;
}

function mixHash(hash: number, part: number): number {
  const product = Math.imul(hash ^ part, 0x9e3779b1);
  return ((product ^ (product >>> 15)) + 1) | 0;
}

let unhashedObjects = 0;

export function hashOfContent(state: unknown): number {
  unhashedObjects = MAX_HASHED_OBJECTS;
  return hashAtDepth(state, 0);
}

function hashAtDepth(value: unknown, depth: number): number {
  if (typeof value === 'number' && (value | 0) === value) return value | 0;
  if (!isReference(value)) return typeof value === 'symbol' ? 0 : extendHash(1, String(value));
  if (depth === MAX_HASHED_DEPTH || unhashedObjects-- <= 0) return 0;
  if (isTypedArray(value)) return hashOfBytes(value);
  // Listing the keys of an array is slow, and is left to the comparison.
  const parts = isPlainArray(value) ? value : partsOf(value);
  if (parts === undefined) return identityOf(value);
  let hash = parts.length;
  for (let i = 0; i < parts.length; i++) hash = mixHash(hash, hashAtDepth(parts[i], depth + 1));
  return hash;
}

/** A hash for `Object.is`. */
export function hashOfIdentity(state: unknown): number {
  return isReference(state) ? identityOf(state) : hashOfContent(state);
}

const identities = new WeakMap<object, number>();
let identityCount = 0;

function identityOf(value: object): number {
  return identities.getOrInsertComputed(value, () => identityCount++ | 0);
}

/** Advises `equal` if comparison by content may tell this state from others that mean the same. */
export function adviceOnEqual(state: unknown): string | undefined {
  const values = new Set([state]);
  let isOrdered = false;
  for (const value of values) {
    if (!isReference(value) || isFlat(value)) continue;
    const parts = partsOf(value);
    if (parts === undefined)
      return 'define `equal` and `hash` in the model: its state has a class instance, function or accessor, which is compared by identity';
    isOrdered ||= !Array.isArray(value) && !isDate(value);
    for (const part of parts) values.add(part);
  }
  return isOrdered
    ? "if the order of entries in the model's state varies but does not matter, define `equal` and `hash` to ignore it"
    : undefined;
}

/** Starts the properties in a list of parts. No state can contain it. */
const PROPERTIES = Symbol('properties');

/** Returns everything that the object holds, in order, or undefined if it may hide something. */
function partsOf(value: object): readonly unknown[] | undefined {
  const parts = internalPartsOf(value);
  if (parts === undefined) return undefined;
  const keys = Reflect.ownKeys(value);
  // An array without holes or named properties.
  if (Array.isArray(value) && keys.length === value.length + 1 && keys[value.length] === 'length')
    return value;
  parts.push(PROPERTIES);
  for (const key of keys) {
    const property = Object.getOwnPropertyDescriptor(value, key)!;
    if (!('value' in property)) return undefined;
    parts.push(key, Number(property.enumerable), property.value);
  }
  return parts;
}

/** Returns what the object holds besides its properties, or undefined if that is not known. */
function internalPartsOf(value: object): unknown[] | undefined {
  if (typeof value === 'function' || isProxy(value)) return undefined;
  const builtIn = builtInOf(value);
  if (builtIn === 'Array' || builtIn === 'Object') return [];
  if (builtIn === null) return isTypedArray(value) ? [] : undefined;
  if (isSet(value)) return [...value];
  if (isMap(value)) return [...value.keys(), ...value.values()];
  return isDate(value) ? [value.getTime()] : undefined;
}

function isTypedArray(value: object): value is ArrayBufferView {
  return ArrayBuffer.isView(value) && TYPED_ARRAY_PROTOTYPES.has(Object.getPrototypeOf(value));
}

function isPlainArray(value: object): value is readonly unknown[] {
  return Array.isArray(value) && builtInOf(value) === 'Array';
}

function isReference(value: unknown): value is object {
  return typeof value === 'object' ? value !== null : typeof value === 'function';
}
