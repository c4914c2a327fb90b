/** Reads maps and names alike whether they came from JSON or from EDN, whose values are tagged (`formats/edn/edn-value.ts`). */
import { isList, isObject, unwrapTag } from './json.ts';
import { formatValue } from './notation.ts';
import type { Json } from './op.ts';

/** Returns undefined if `value` is not a map. */
export function ednMapEntries(
  value: Json | undefined,
): readonly (readonly [key: Json, value: Json])[] | undefined {
  if (!isObject(value)) return undefined;
  const pairs = unwrapTag(value, '#map');
  if (isList(pairs))
    return pairs.filter(isList).map(([key = null, memberValue = null]) => [key, memberValue]);
  const entries = Object.entries(value);
  return entries.length === 1 && entries[0]![0].startsWith('#') ? undefined : entries;
}

/** The text of a string or a keyword; any other value formatted. */
export function formatAsName(value: Json): string {
  const word = unwrapTag(value, '#keyword') ?? value;
  return typeof word === 'string' ? word : formatValue(word);
}
