/** Decides the guarantees from their definitions, by trying every source of every result and every order of writes. */
import type { Json } from '../../../history/op.ts';
import type { Guarantee } from '../guarantees.ts';

export interface Call {
  readonly process: number;
  readonly key: string;
  readonly start: number;
  /** Infinity if the outcome is unknown. */
  readonly end: number;
  /** The value of a register, or the elements of a set. Undefined if the call does not read. */
  readonly results: readonly Json[] | undefined;
  readonly written: Json | undefined;
}

/** A result and the write that explains it. Undefined is the initial value. */
type Link = readonly [reader: Call, source: Call | undefined];

export function holdsByDefinition(guarantee: Guarantee, all: readonly Call[], areSets: boolean): boolean {
  const outcomes = all.map((call) => (call.end === Infinity ? [[], [call]] : [[call]]));
  return someCombination(outcomes, (happened) => {
    const calls = happened.flat();
    const options = calls.flatMap((reader) =>
      (reader.results ?? []).map((value): Link[] => {
        const writes = calls.filter(
          (write) =>
            write !== reader &&
            write.key === reader.key &&
            write.written === value &&
            write.start < reader.end,
        );
        return (value === null ? [undefined, ...writes] : writes).map((source) => [reader, source]);
      }),
    );
    return someCombination(options, (links) => explains(guarantee, calls, links, areSets));
  });
}

function explains(
  guarantee: Guarantee,
  calls: readonly Call[],
  links: readonly Link[],
  areSets: boolean,
): boolean {
  const isEarlier = (a: Call, b: Call): boolean => a.process === b.process && a.start < b.start;
  const isReadBy = (a: Call, b: Call): boolean =>
    links.some(([reader, source]) => source === a && reader === b);
  const reaches = calls.map((a) => calls.map((b) => isEarlier(a, b) || isReadBy(a, b)));
  for (const via of calls.keys())
    for (const row of reaches) for (const to of calls.keys()) row[to] ||= row[via]! && reaches[via]![to]!;
  const isCause = (a: Call, b: Call): boolean => reaches[calls.indexOf(a)]![calls.indexOf(b)]!;
  if (calls.some((call) => isCause(call, call))) return false;

  const mustSee = {
    'read-your-writes': isEarlier,
    'monotonic-reads': (write: Call, read: Call) =>
      calls.some((call) => isEarlier(call, read) && isReadBy(write, call)),
    causal: isCause,
  }[guarantee];

  return [...new Set(calls.map(({ key }) => key))].every((key) => {
    const writes = calls.filter((call) => call.key === key && call.written !== undefined);
    const reads = calls.filter((call) => call.key === key && call.results !== undefined);
    if (areSets)
      return reads.every((read) =>
        writes.every((write) => !mustSee(write, read) || read.results!.includes(write.written!)),
      );

    return someOrder(writes, isCause, (order) =>
      links.every(
        ([read, source]) =>
          read.key !== key || order.slice(order.indexOf(source!) + 1).every((newer) => !mustSee(newer, read)),
      ),
    );
  });
}

function someCombination<T>(
  options: readonly (readonly T[])[],
  test: (chosen: readonly T[]) => boolean,
  chosen: readonly T[] = [],
): boolean {
  return (
    options[chosen.length]?.some((option) => someCombination(options, test, [...chosen, option])) ??
    test(chosen)
  );
}

function someOrder<T>(
  items: readonly T[],
  precedes: (a: T, b: T) => boolean,
  test: (order: readonly T[]) => boolean,
  order: readonly T[] = [],
): boolean {
  const rest = items.filter((item) => !order.includes(item));
  if (rest.length === 0) return test(order);
  return rest.some(
    (item) =>
      !rest.some((other) => precedes(other, item)) && someOrder(items, precedes, test, [...order, item]),
  );
}
