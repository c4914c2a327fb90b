/**
 * Builds a linearization by assigning each operation a time within its interval and sorting by time.
 *
 * A *glimpse* is an operation that saw the collection empty, placed at a time when no element is certainly present. A
 * glimpse splits the elements: those that must be inserted before the glimpse can all be removed by then, and all
 * others are inserted after it. So between two glimpses, each element is inserted and removed as early as possible (in
 * a queue, after its predecessors), and is removed in time.
 */
import { countUpTo } from './ascending.ts';
import type { Lifetime } from './lifetime.ts';
import type { Span } from './parse-history.ts';

/** An operation that saw the collection empty, and the time assigned to the operation. */
export interface EmptyObservation {
  readonly span: Span;
  readonly at: number;
}

export interface LinearizationPoint {
  readonly id: number;
  readonly at: number;
}

/**
 * `section` is odd for an operation that saw the collection empty, and even between such operations. At equal times,
 * insertions come first.
 */
interface SectionedPoint extends LinearizationPoint {
  readonly section: number;
  readonly isRemoval: boolean;
}

/**
 * Returns the ids in linearization order. If `isQueue`, `lifetimes` must be in a valid queue order. Otherwise any order
 * works.
 */
export function buildLinearization(
  lifetimes: readonly Lifetime[],
  emptyObservations: readonly EmptyObservation[],
  others: readonly Span[],
  isQueue: boolean,
): number[] {
  const seen = [...emptyObservations].sort((a, b) => a.at - b.at);
  const times = Float64Array.from(seen, ({ at }) => at);
  const placedPoints: SectionedPoint[] = seen.map(({ span, at }, i) => {
    return { id: span.id, at, section: 2 * i + 1, isRemoval: false };
  });
  const inserted = new Float64Array(times.length + 1).fill(-Infinity);
  inserted.set(times, 1);
  const removed = inserted.slice();
  for (const {
    insert,
    remove,
    earliestInsert: insertFrom,
    latestInsert: insertBy,
    earliestRemove: removeFrom,
    peeks,
  } of lifetimes) {
    const glimpsed = countUpTo(times, insertBy);
    const insertAt = Math.max(inserted[glimpsed]!, insertFrom);
    const atHead = Math.max(removed[glimpsed]!, insertAt);
    const removeAt = Math.max(removed[glimpsed]!, removeFrom);
    if (isQueue) {
      inserted[glimpsed] = insertAt;
      removed[glimpsed] = removeAt;
    }
    const section = 2 * glimpsed;
    placedPoints.push({ id: insert.id, at: insertAt, section, isRemoval: false });
    if (peeks)
      for (const { id, call } of peeks)
        placedPoints.push({ id, at: Math.max(call, atHead), section, isRemoval: true });
    if (remove && removeAt < Infinity)
      placedPoints.push({ id: remove.id, at: removeAt, section, isRemoval: true });
  }
  placedPoints.sort(
    (a, b) => a.section - b.section || a.at - b.at || Number(a.isRemoval) - Number(b.isRemoval),
  );
  return mergeByCallTime(placedPoints, others);
}

/** Merges `others`, which are legal at any time, into `moments` at their call times. Returns the ids in order. */
export function mergeByCallTime(moments: readonly LinearizationPoint[], others: readonly Span[]): number[] {
  const waiting = [...others].sort((a, b) => a.call - b.call);
  const ids: number[] = [];
  let next = 0;
  for (const { id, at } of moments) {
    while (next < waiting.length && waiting[next]!.call <= at) ids.push(waiting[next++]!.id);
    ids.push(id);
  }
  while (next < waiting.length) ids.push(waiting[next++]!.id);
  return ids;
}
