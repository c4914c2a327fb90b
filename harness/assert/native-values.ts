/**
 * Converts the JavaScript values that JSON lacks (`Set`, `Map`, `Buffer`, `Date`, bigint) to the tagged form in which a
 * history stores them. Also converts tagged values back, for custom models.
 */
import { inspect, types } from 'node:util';
import type { Model } from 'porcupine-ts';
import { identityKey } from '../../checkers/identity.ts';
import { isList, isObject, unwrapTag } from '../../history/json.ts';
import { integerJson } from '../../history/numbers.ts';
import type { Json } from '../../history/op.ts';

export class UnsupportedValue extends TypeError {}

const MAX_DEPTH = 200;

/** A bigint that a double can hold becomes a number, unless `keepBigints` is set. Throws `UnsupportedValue`. */
export function toHistoryJson(value: unknown, keepBigints = false, depth = 0): Json {
  if (depth > MAX_DEPTH) throw new UnsupportedValue(`it is circular, or nested more than ${MAX_DEPTH} deep`);
  const convert = (part: unknown): Json => toHistoryJson(part, keepBigints, depth + 1);
  if (value === null || value === undefined) return null;
  if (typeof value === 'string' || typeof value === 'boolean' || Number.isFinite(value)) return value as Json;
  if (typeof value === 'bigint') return keepBigints ? { '#int': String(value) } : integerJson(value);
  if (Array.isArray(value)) return Array.from(value, convert);
  if (types.isSet(value)) return { '#set': sortCanonically([...value].map(convert)) };
  if (types.isMap(value)) return { '#map': sortCanonically([...value].map(convert)) };
  if (types.isUint8Array(value)) return { '#tagged': ['bytes', Buffer.from(value).toString('hex')] };
  if (types.isDate(value) && !Number.isNaN(value.getTime()))
    return { '#tagged': ['inst', value.toISOString()] };
  if (isPlainObject(value)) {
    const defined = Object.entries(value).filter(([, member]) => member !== undefined);
    return Object.fromEntries(defined.map(([name, member]) => [name, convert(member)]));
  }
  throw new UnsupportedValue(
    `expected JSON, a Set, a Map, a Buffer, a Date or a bigint, but found ${inspect(value, { depth: 0 })}`,
  );
}

/** Sets and maps are equal regardless of the order of their entries and of the members of objects in them. */
function sortCanonically(items: readonly Json[]): readonly Json[] {
  return items
    .map((item) => [String(identityKey(item)), item] as const)
    .sort(([a], [b]) => (a < b ? -1 : a > b ? 1 : 0))
    .map(([, item]) => item);
}

function isPlainObject(value: unknown): value is object {
  if (typeof value !== 'object' || value === null) return false;
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
}

function toNativeValue(value: Json): unknown {
  if (isList(value)) return value.map(toNativeValue);
  if (!isObject(value)) return value;
  const [digits, set, map, other] = ['#int', '#set', '#map', '#tagged'].map((tag) => unwrapTag(value, tag));
  if (typeof digits === 'string') return BigInt(digits);
  if (isList(set)) return new Set(set.map(toNativeValue));
  if (isList(map)) return new Map(map.map(toNativeValue) as [unknown, unknown][]);
  const [tag, text] = isList(other) ? other : [];
  if (tag === 'bytes' && typeof text === 'string') return Buffer.from(text, 'hex');
  if (tag === 'inst' && typeof text === 'string') return new Date(text);
  return Object.fromEntries(Object.entries(value).map(([name, member]) => [name, toNativeValue(member)]));
}

/** Returns a model that receives the values of inputs and outputs with the types that the test recorded. */
export function adaptModelToNativeValues(model: Model): Model {
  const native = (part: unknown): unknown =>
    isObject(part) && typeof part['value'] === 'object'
      ? { ...part, value: toNativeValue(part['value']) }
      : part;
  const overrides: Partial<Model> = {
    init: () => model.init(),
    step: (state, input, output) => model.step(state, native(input), native(output)),
    describeState: (state) => model.describeState?.(state) ?? inspect(state, { breakLength: Infinity }),
    ...(model.keyOf && { keyOf: (input) => model.keyOf!(native(input)) }),
    ...(model.pure && { pure: (input, output) => model.pure!(native(input), native(output)) }),
    ...(model.effect && { effect: (input, output) => model.effect!(native(input), native(output)) }),
    ...(model.describeOperation && {
      describeOperation: (input, output) => model.describeOperation!(native(input), native(output)),
    }),
  };
  return Object.create(model, Object.getOwnPropertyDescriptors(overrides)) as Model;
}
