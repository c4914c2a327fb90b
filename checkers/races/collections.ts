/** Operations on lists of texts and on maps of lists. */

export function addTo<Key, Item>(map: Map<Key, Item[]>, key: Key, item: Item): void {
  if (map.get(key)?.push(item) === undefined) map.set(key, [item]);
}

/** Returns the items with equal keys together, in the order of their first items. */
export const groupBy = <Item>(items: readonly Item[], keyOf: (item: Item) => string): readonly Item[][] => [
  ...Map.groupBy(items, (item) => keyOf(item)).values(),
];

export const keysWithout = (map: ReadonlyMap<string, boolean>): readonly string[] =>
  [...map].flatMap(([key, value]) => (value ? [] : key));

/** Lets `subtract` compare values. */
export const textsOf = (items: readonly unknown[]): readonly string[] =>
  items.map((item) => JSON.stringify(item));

export interface Change {
  readonly added: readonly string[];
  readonly gone: readonly string[];
}

/** Compares two multisets. */
export function subtract(now: readonly string[], before: readonly string[]): Change {
  const left = new Map<string, number>();
  for (const text of before) left.set(text, (left.get(text) ?? 0) + 1);

  const added = now.filter((text) => !left.get(text) || !left.set(text, left.get(text)! - 1));
  return { added, gone: [...left].flatMap(([text, count]) => Array<string>(count).fill(text)) };
}

/** Returns the multiset of what all the lists have. */
export const intersect = (lists: readonly (readonly string[])[]): readonly string[] =>
  lists.reduce((common, next) => subtract(common, subtract(common, next).added).added);
