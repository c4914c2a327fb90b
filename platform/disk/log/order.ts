/** Orders that keep a search fair when it ends early. */
import type { Operation } from './operations.ts';
import { groupBy } from '../../node/collections.ts';

/** Yields the first item, the last, and then the middles of ever smaller parts. */
export function* spread<Item>(items: readonly Item[]): Generator<Item, undefined> {
  const last = items.length - 1;
  if (last >= 0) yield items[0]!;
  if (last >= 1) yield items[last]!;
  for (let step = 2 ** Math.ceil(Math.log2(last + 1)); step >= 2; step /= 2)
    for (let index = step / 2; index < last; index += step) yield items[index]!;
}

/** Yields up to `share` items of each source in turn, until all have ended. */
export function* inTurns<Item>(sources: readonly Iterable<Item>[], share = 1): Generator<Item, undefined> {
  const open = new Set(sources.map((source) => source[Symbol.iterator]()));
  while (open.size > 0)
    for (const source of open)
      for (let count = 0; count < share && open.has(source); count++) {
        const next = source.next();
        if (next.done === true) open.delete(source);
        else yield next.value;
      }
}

/** Takes the moments between each sequence of calls in turn, so that 10,000 appends do not hide the one rename among them. */
export function byVariety(operations: readonly Operation[], moments: readonly number[]): readonly number[] {
  const callsAround = (moment: number): string =>
    operations
      .slice(Math.max(0, moment - 2), moment + 1)
      .map(({ kind, call }) => kind + call)
      .join();
  const fileBefore = (moment: number): string | undefined =>
    operations[moment - 1]?.path.replaceAll(/\d+/g, '');
  const byFile = (alike: readonly number[]): Iterable<number> =>
    inTurns([...spread(groupBy(alike, fileBefore))].map(spread));
  return [...inTurns(groupBy(moments, callsAround).map(byFile))];
}
