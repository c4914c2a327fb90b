/**
 * The times at which a collection is certainly not empty: the union of the open intervals in which an element is
 * certainly present.
 *
 * A point outside the union splits the history: every element that must be inserted before the point can also be
 * removed before it, and every other element can be inserted after it.
 */
import { countBelow } from './ascending.ts';
import type { Lifetime } from './lifetime.ts';

export class OccupiedIntervals {
  /**
   * Bounds of the maximal intervals, in order. Touching intervals stay separate: the collection may be empty between.
   */
  readonly #starts: number[] = [];
  readonly #intervalEnds: number[] = [];

  constructor(lifetimes: readonly Lifetime[]) {
    const certain = lifetimes.filter(
      ({ latestInsert: insertBy, earliestRemove: removeFrom }) => insertBy < removeFrom,
    );
    certain.sort((a, b) => a.latestInsert - b.latestInsert);
    let end = -Infinity;
    for (const { latestInsert: insertBy, earliestRemove: removeFrom } of certain) {
      if (insertBy >= end) {
        this.#starts.push(insertBy);
        this.#intervalEnds.push(removeFrom);
      }
      end = Math.max(end, removeFrom);
      this.#intervalEnds[this.#intervalEnds.length - 1] = end;
    }
  }

  /** Returns the first time at or after `time` at which the collection may be empty, or Infinity if there is none. */
  nextFreeTime(time: number): number {
    const before = countBelow(this.#starts, time) - 1;
    return before < 0 ? time : Math.max(time, this.#intervalEnds[before]!);
  }
}

/**
 * Returns a short chain of overlapping lifetimes that proves the collection non-empty from `time` to `end`, or for as
 * long as it is certainly non-empty.
 */
export function findCoveringChain(lifetimes: readonly Lifetime[], time: number, end: number): Lifetime[] {
  const byStart = [...lifetimes].sort((a, b) => a.latestInsert - b.latestInsert);
  const cover: Lifetime[] = [];
  let longestLifetime: Lifetime | undefined;
  let next = 0;
  for (let at = time; at <= end; at = longestLifetime.earliestRemove) {
    for (; next < byStart.length && byStart[next]!.latestInsert < at; next++)
      if (!longestLifetime || byStart[next]!.earliestRemove > longestLifetime.earliestRemove)
        longestLifetime = byStart[next];
    if (!longestLifetime || longestLifetime.earliestRemove <= at) break;
    cover.push(longestLifetime);
  }
  return cover;
}
