/** Classifies the values of a history by shape. */
import { isList, unwrapTag } from '../../../../history/json.ts';
import type { Json } from '../../../../history/op.ts';
import { stepsOf } from '../../../../history/steps.ts';

/** `list` includes sets. `plain` is a scalar such as a number, string or keyword. */
export type Shape = 'nothing' | 'plain' | 'list' | 'map' | 'steps';

export function shapeOf(value: Json | undefined): Shape {
  if (value === undefined || value === null) return 'nothing';
  if (typeof value !== 'object') return 'plain';
  if (stepsOf(value) !== undefined) return 'steps';
  if (isList(value) || unwrapTag(value, '#set') !== undefined) return 'list';
  // EDN-only values are objects with a single `#…` property.
  return '#map' in value || !Object.keys(value).some((name) => name.startsWith('#')) ? 'map' : 'plain';
}

/** Returns the value if it is a pair `[key value]` whose key is a string, a number or a keyword. */
export function asKeyValuePair(value: Json | undefined): readonly [Json, Json] | undefined {
  return isList(value) && value.length === 2 && shapeOf(value[0]) === 'plain'
    ? (value as readonly [Json, Json])
    : undefined;
}

/** Converts the argument `[key expected new]` of a cas to `[key [expected new]]`. */
export function casTripleToKeyValue(value: Json | undefined): readonly [Json, Json] | undefined {
  return isList(value) && value.length === 3 ? asKeyValuePair([value[0]!, value.slice(1)]) : undefined;
}

export function isPresent(shape: Shape): boolean {
  return shape !== 'nothing';
}
