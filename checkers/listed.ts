/**
 * A truncated list in a result: the total count and the first few items. Keeps a result readable even with a million
 * violations.
 */
import type { Json } from '../history/op.ts';

export type TruncatedList<T extends Json> = { readonly count: number; readonly first: readonly T[] };

const MAX_LISTED_ITEMS = 32;

export function toTruncatedList<T, Shown extends Json>(
  items: readonly T[],
  show: (item: T) => Shown,
): TruncatedList<Shown> {
  return { count: items.length, first: items.slice(0, MAX_LISTED_ITEMS).map(show) };
}
