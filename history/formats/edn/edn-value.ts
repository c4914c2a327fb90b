/** EDN values, their equality, and their JSON representation. */
import { withoutTags } from '../../notation.ts';

export type Edn =
  | null
  | boolean
  | number
  | string
  | readonly Edn[]
  | { readonly kind: 'keyword'; readonly name: string }
  | { readonly kind: 'exact'; readonly type: ExactType; readonly text: string }
  | { readonly kind: 'set'; readonly items: readonly Edn[] }
  /** `items` alternates keys and values. */
  | { readonly kind: 'map'; readonly items: readonly Edn[] }
  | { readonly kind: 'tagged'; readonly tag: string; readonly value: Edn };

export type ExactType = 'int' | 'float' | 'decimal' | 'ratio' | 'char' | 'symbol';

/** Qualifies a key of a `#:namespace{…}` map. */
export function qualifyKey(namespace: string, key: Edn): Edn {
  if (!isKeyword(key)) return key;
  if (key.name.startsWith('_/')) return { kind: 'keyword', name: key.name.slice(2) };
  return key.name.includes('/') ? key : { kind: 'keyword', name: `${namespace}/${key.name}` };
}

/** Up to this many keyword keys are compared pairwise. */
const MAX_PAIRWISE_KEYS = 16;

/** Returns a duplicate key of a map, formatted as a string, or undefined. */
export function findDuplicateKey(items: readonly Edn[]): string | undefined {
  let areFew = items.length <= 2 * MAX_PAIRWISE_KEYS;
  for (let i = 0; areFew && i < items.length; i += 2) {
    const key = items[i]!;
    areFew = isKeyword(key);
    for (let before = 0; areFew && before < i; before += 2)
      if ((items[before] as Keyword).name === (key as Keyword).name) return `:${(key as Keyword).name}`;
  }
  if (areFew) return undefined;
  const seen = new Set<string>();
  for (let i = 0; i < items.length; i += 2) {
    const text = comparisonKey(items[i]!);
    if (seen.has(text)) return withoutTags(text);
    seen.add(text);
  }
  return undefined;
}

type Keyword = Extract<Edn, { kind: 'keyword' }>;

export function isKeyword(value: Edn): value is Keyword {
  return typeof value === 'object' && value !== null && (value as { kind?: unknown }).kind === 'keyword';
}

/** Returns a string that is equal exactly for equal values. */
export function comparisonKey(value: Edn): string {
  if (isKeyword(value)) return `:${value.name}`;
  return JSON.stringify(exactJson(value));
}

/**
 * Converts EDN to JSON, keeping distinct values distinct. Lists and vectors both become arrays, since they are equal in
 * Clojure. Types that JSON lacks become objects with one `#type` property: `{"#keyword": "a"}`, `{"#map": [[key,
 * value], …]}`. No other objects are produced, so the encoding is unambiguous.
 */
export function exactJson(value: Edn): ExactJson {
  if (value === null || typeof value !== 'object') return value;
  if (isList(value)) return value.every(isPlainJson) ? (value as readonly ExactJson[]) : value.map(exactJson);
  switch (value.kind) {
    case 'keyword':
      return { '#keyword': value.name };
    case 'exact':
      return { [`#${value.type}`]: value.text };
    case 'set':
      return { '#set': sortCanonically(value.items.map(exactJson)) };
    case 'map':
      return { '#map': sortCanonically(groupIntoPairs(value.items.map(exactJson))) };
    case 'tagged':
      return { '#tagged': [value.tag, exactJson(value.value)] };
  }
}

function isList(value: Edn): value is readonly Edn[] {
  return Array.isArray(value);
}

/** Whether the value needs no conversion to JSON. */
function isPlainJson(value: Edn): boolean {
  return value === null || typeof value !== 'object';
}

type ExactJson =
  | null
  | boolean
  | number
  | string
  | readonly ExactJson[]
  | { readonly [name: string]: ExactJson };

function groupIntoPairs(items: readonly ExactJson[]): readonly ExactJson[] {
  return Array.from({ length: items.length / 2 }, (_, i) => [items[2 * i]!, items[2 * i + 1]!]);
}

function sortCanonically(items: readonly ExactJson[]): readonly ExactJson[] {
  return items
    .map((item) => [JSON.stringify(item), item] as const)
    .sort(([a], [b]) => (a < b ? -1 : a > b ? 1 : 0))
    .map(([, item]) => item);
}
