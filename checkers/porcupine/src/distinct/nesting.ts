/**
 * Finds a valid nesting of the elements of a stack.
 *
 * A *stretch* is a maximal time interval during which some element is always certainly present. One element is at the
 * bottom of the stack for the whole stretch, because the bottom changes only when the stack is empty. So some element
 * must be pushable at the start of the stretch and poppable at its end. Any such element works: remove it from any
 * valid order, confine the other elements to the stretch (which each allows), and put it beneath them. Without the
 * bottom element, the stretch splits into consecutive shorter stretches, which are handled recursively.
 *
 * This is the argument of Lee and Mathur for stacks ("Efficient decrease-and-conquer linearizability monitoring",
 * 2025). It takes O(n log n): a stretch is a range of elements sorted by insertion deadline, and an element that can be
 * pushed at the start of a stretch can also be pushed at the start of each sub-stretch, so it is admitted only once.
 */
import type { Budget } from '../budget.ts';
import { countBelow } from './ascending.ts';
import { Coverage } from './coverage.ts';
import type { Lifetime } from './lifetime.ts';
import { RangeMaxTree } from './tournament.ts';

/** A push or a pop at a given time. */
export interface StackEvent {
  readonly lifetime: Lifetime;
  readonly at: number;
  readonly isRemoval: boolean;
}

export type NestingResult =
  | { readonly kind: 'moves'; readonly moves: readonly StackEvent[] }
  /** No element of `stretch` can be at the bottom for the whole stretch. */
  | { readonly kind: 'bottomless'; readonly lifetimes: readonly Lifetime[] };

/** Nests the elements. Each of `lifetimes` must be certainly present at some time. */
export function nestLifetimes(lifetimes: readonly Lifetime[], budget: Budget): NestingResult {
  return new NonEmptyIntervals(lifetimes, budget).run();
}

/** An entry of the work stack: a range of elements to nest, or a pop to emit. */
type NestingTask = StackEvent | { readonly from: number; readonly end: number };

class NonEmptyIntervals {
  readonly #budget: Budget;
  /** Sorted by insertion deadline (`latestInsert`). */
  readonly #lifetimes: readonly Lifetime[];
  /** The sorted times at which elements start or stop being certainly present. */
  readonly #times: Float64Array;
  readonly #coverage: Coverage;
  /** Elements not yet considered for the bottom of the stack, ranked by how early they can be pushed. */
  readonly #byEarliestPush: RangeMaxTree;
  /** Elements that can be pushed early enough to be at the bottom, ranked by how late they can be popped. */
  readonly #byLatestPop: RangeMaxTree;
  /**
   * A linked list for skipping placed elements: an unplaced element points to itself, and a placed element points
   * toward the next unplaced one.
   */
  readonly #skipLinks: Int32Array;
  readonly #tasks: NestingTask[] = [];
  readonly #stackEvents: StackEvent[] = [];

  constructor(lifetimes: readonly Lifetime[], budget: Budget) {
    this.#budget = budget;
    this.#lifetimes = [...lifetimes].sort((a, b) => a.latestInsert - b.latestInsert);
    const count = lifetimes.length;
    const times = new Float64Array(2 * count);
    lifetimes.forEach(({ latestInsert: insertBy, earliestRemove: removeFrom }, i) => {
      times[2 * i] = insertBy;
      times[2 * i + 1] = removeFrom;
    });
    this.#times = times.sort().filter((time, i, all) => i === 0 || time !== all[i - 1]);
    this.#coverage = new Coverage(this.#times.length);
    this.#byEarliestPush = new RangeMaxTree(count);
    this.#byLatestPop = new RangeMaxTree(count);
    this.#skipLinks = Int32Array.from({ length: count + 1 }, (_, i) => i);
  }

  run(): NestingResult {
    this.#lifetimes.forEach((lifetime, i) => {
      this.#byEarliestPush.set(i, -lifetime.earliestInsert);
      this.#addCoverage(lifetime, 1);
    });
    this.#splitIntoGroups(0, this.#lifetimes.length);
    for (let task = this.#tasks.pop(); task; task = this.#tasks.pop()) {
      this.#budget.tick();
      if ('lifetime' in task) this.#stackEvents.push(task);
      else if (!this.#chooseBottom(task.from, task.end)) {
        const stretch = this.#lifetimes.slice(task.from, task.end);
        return { kind: 'bottomless', lifetimes: stretch.filter((_, i) => this.#isUnplaced(task.from + i)) };
      }
    }
    return { kind: 'moves', moves: this.#stackEvents };
  }

  /**
   * Chooses the element that stays at the bottom of the stack throughout an interval in which the stack is never empty.
   * Returns false if no element fits.
   */
  #chooseBottom(from: number, end: number): boolean {
    const begins = this.#lifetimes[from]!.latestInsert;
    const ends = this.#times[this.#coverage.firstFree(this.#indexOfTime(begins) + 1)]!;
    for (
      let i = this.#byEarliestPush.positionOfMax(from, end);
      i >= 0;
      i = this.#byEarliestPush.positionOfMax(from, end)
    ) {
      if (-this.#byEarliestPush.get(i) > begins) break;
      this.#byEarliestPush.set(i, -Infinity);
      this.#byLatestPop.set(i, this.#lifetimes[i]!.latestRemove);
    }
    const bottom = this.#byLatestPop.positionOfMax(from, end);
    if (bottom < 0 || this.#byLatestPop.get(bottom) < ends) return false;
    const lifetime = this.#lifetimes[bottom]!;
    this.#byLatestPop.set(bottom, -Infinity);
    this.#skipLinks[bottom] = bottom + 1;
    this.#addCoverage(lifetime, -1);
    this.#stackEvents.push({ lifetime, at: begins, isRemoval: false });
    this.#tasks.push({ lifetime, at: ends, isRemoval: true });
    this.#splitIntoGroups(from, end);
    return true;
  }

  /**
   * Splits the unplaced elements of a range into groups, one per interval in which some element is always certainly
   * present, and schedules each group for nesting.
   */
  #splitIntoGroups(from: number, end: number): void {
    const stretches: NestingTask[] = [];
    for (let first = this.#nextUnplaced(from); first < end;) {
      this.#budget.tick();
      const free = this.#coverage.firstFree(this.#indexOfTime(this.#lifetimes[first]!.latestInsert) + 1);
      const next = this.#firstWithDeadlineFrom(this.#times[free]!, end);
      stretches.push({ from: first, end: next });
      first = this.#nextUnplaced(next);
    }
    for (const stretch of stretches.reverse()) this.#tasks.push(stretch);
  }

  #addCoverage({ latestInsert: insertBy, earliestRemove: removeFrom }: Lifetime, delta: number): void {
    this.#coverage.add(this.#indexOfTime(insertBy) + 1, this.#indexOfTime(removeFrom), delta);
  }

  #indexOfTime(time: number): number {
    return countBelow(this.#times, time);
  }

  /** Returns the first element whose insertion deadline is at or after `time`. */
  #firstWithDeadlineFrom(time: number, end: number): number {
    let low = 0;
    let high = end;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.#lifetimes[middle]!.latestInsert < time) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  #isUnplaced(element: number): boolean {
    return this.#skipLinks[element] === element;
  }

  /** Returns the first unplaced element at or after `element`. */
  #nextUnplaced(element: number): number {
    let last = element;
    while (this.#skipLinks[last] !== last) last = this.#skipLinks[last]!;
    for (let i = element; i !== last;) {
      const next = this.#skipLinks[i]!;
      this.#skipLinks[i] = last;
      i = next;
    }
    return last;
  }
}
