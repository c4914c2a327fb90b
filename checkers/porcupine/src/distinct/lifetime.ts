/**
 * The intervals in which an element may be inserted and removed, narrowed by each other. Insertion precedes removal, so
 * the element is inserted before its removal returns, and removed after its insertion is called. The narrowing loses no
 * linearization, and the element is certainly present from `latestInsert` to `earliestRemove`.
 */
import type { Span, ElementSpan } from './parse-history.ts';

export interface Lifetime {
  readonly insert: Span;
  /**
   * The removal of the element. If the element may stay in the collection forever, this is undefined or a removal of
   * unknown outcome.
   */
  readonly remove: Span | undefined;
  readonly earliestInsert: number;
  readonly latestInsert: number;
  readonly earliestRemove: number;
  /** For an element of a queue that was peeked at: the time by which it must be at the head. */
  readonly latestRemove: number;
  readonly peeks?: readonly Span[];
}

export function computeLifetime({ insert, remove }: ElementSpan): Lifetime {
  return {
    insert,
    remove,
    earliestInsert: insert.call,
    latestInsert: Math.min(insert.return, remove?.return ?? Infinity),
    earliestRemove: remove ? Math.max(remove.call, insert.call) : Infinity,
    latestRemove: remove?.return ?? Infinity,
  };
}

/** A peek, like a removal, needs its element inserted and at the head of the queue. The element must stay until then. */
export function narrowByPeeks(lifetime: Lifetime, peeks: readonly Span[] | undefined): Lifetime {
  if (peeks === undefined) return lifetime;
  const firstReturn = peeks.reduce((first, peek) => Math.min(first, peek.return), Infinity);
  return {
    ...lifetime,
    peeks,
    latestInsert: Math.min(lifetime.latestInsert, firstReturn),
    earliestRemove: peeks.reduce((last, { call }) => Math.max(last, call), lifetime.earliestRemove),
    latestRemove: Math.min(lifetime.latestRemove, firstReturn),
  };
}

/**
 * Returns the lifetimes with the optimal assignment of removals of unknown outcome, for a queue or a bag. Among the
 * elements with no known removal, the element whose insertion returned first gets the removal that was called first,
 * and so on.
 *
 * The assignment is optimal because such an element is never forced to stay *until* some time, as its removal does not
 * return. The element may have to be removed *by* some time: either the removal of an element that was certainly
 * inserted later returned then (in a queue), or the collection was seen empty then, after the insertion. The earlier an
 * insertion returned, the more of these constraints apply. So the deadlines are ordered like the returns of the
 * insertions, and if any assignment meets the deadlines, the in-order assignment does.
 */
export function assignLifetimes(stays: readonly ElementSpan[], takes: readonly Span[]): Lifetime[] {
  const left = stays.filter(({ remove }) => !remove).sort((a, b) => a.insert.return - b.insert.return);
  const called = [...takes].sort((a, b) => a.call - b.call);
  const assignedRemovals = new Map(left.map((elementSpan, i) => [elementSpan, called[i]]));
  return stays.map((elementSpan) =>
    computeLifetime(
      elementSpan.remove ? elementSpan : { ...elementSpan, remove: assignedRemovals.get(elementSpan) },
    ),
  );
}
