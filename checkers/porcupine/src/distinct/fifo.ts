/**
 * Finds the order in which elements pass through a queue.
 *
 * An element must precede another if it is certainly enqueued first or certainly dequeued first. Enqueue order equals
 * dequeue order, so the union of both relations must be acyclic. Any order that respects both relations then works:
 * enqueue and dequeue each element as early as possible after its predecessors.
 */
import type { Budget } from '../budget.ts';
import { sortByTime } from '../structures/by-time.ts';
import type { Lifetime } from './lifetime.ts';

export type FifoResult =
  | { readonly kind: 'order'; readonly order: readonly Lifetime[] }
  /** `first` is certainly enqueued before `second` and certainly dequeued after `second`. */
  | { readonly kind: 'overtaken'; readonly first: Lifetime; readonly second: Lifetime };

/**
 * Topological sort: repeatedly removes an element that no remaining element must precede. An element is ready to be
 * enqueued if no other element's insertion must end before its own insertion begins, and likewise for dequeuing.
 *
 * Suppose that no element is ready for both. Let A be the element whose insertion must end first, and B the element
 * whose removal must end first. A is ready to be enqueued, so A is certainly dequeued after B. B is ready to be
 * dequeued, so B is certainly enqueued after A. So a cycle of any length implies a cycle of two elements.
 */
export function findFifoOrder(lifetimes: readonly Lifetime[], budget: Budget): FifoResult {
  const insertFrom = new Float64Array(lifetimes.length);
  const insertBy = insertFrom.slice();
  const removeFrom = insertFrom.slice();
  const removeBy = insertFrom.slice();
  lifetimes.forEach((lifetime, i) => {
    insertFrom[i] = lifetime.earliestInsert;
    insertBy[i] = lifetime.latestInsert;
    removeFrom[i] = lifetime.earliestRemove;
    removeBy[i] = lifetime.latestRemove;
  });
  const inserts = new CandidateTracker(insertFrom, insertBy);
  const removes = new CandidateTracker(removeFrom, removeBy);
  const readiness = new Uint8Array(lifetimes.length);
  const isRemoved = new Uint8Array(lifetimes.length);
  const ready: number[] = [];
  const admit = (element: number): void => {
    if (++readiness[element]! === 2) ready.push(element);
  };
  const order: Lifetime[] = [];
  while (order.length < lifetimes.length) {
    budget.tick();
    inserts.admitCandidates(isRemoved, admit);
    removes.admitCandidates(isRemoved, admit);
    const next = ready.pop();
    if (next === undefined) {
      const first = inserts.earliestRemaining(isRemoved);
      const second = removes.earliestRemaining(isRemoved);
      return { kind: 'overtaken', first: lifetimes[first]!, second: lifetimes[second]! };
    }
    isRemoved[next] = 1;
    order.push(lifetimes[next]!);
  }
  return { kind: 'order', order };
}

/** Tracks which of the remaining elements may be enqueued next, or, in a second instance, dequeued next. */
class CandidateTracker {
  readonly #startTimes: Float64Array;
  readonly #deadlines: Float64Array;
  readonly #byStartTime: Int32Array;
  readonly #byDeadline: Int32Array;
  #admittedCount = 0;
  #removedCount = 0;
  /** The position in `#byDeadline` of the second remaining element. */
  #second = 0;
  readonly #isAdmitted: Uint8Array;

  constructor(from: Float64Array, by: Float64Array) {
    this.#startTimes = from;
    this.#deadlines = by;
    this.#isAdmitted = new Uint8Array(from.length);
    this.#byStartTime = sortedIndices(from);
    this.#byDeadline = sortedIndices(by);
  }

  admitCandidates(isRemoved: Uint8Array, admit: (element: number) => void): void {
    const first = this.earliestRemaining(isRemoved);
    const end = this.#deadlines[first]!;
    // An element that was peeked at may start after its own deadline, and need not precede itself.
    if (this.#startTimes[first]! > end && this.#startTimes[first]! <= this.#secondDeadline(isRemoved))
      this.#admitOnce(first, admit);

    for (; this.#admittedCount < this.#byStartTime.length; this.#admittedCount++) {
      const next = this.#byStartTime[this.#admittedCount]!;
      if (this.#startTimes[next]! > end) return;
      this.#admitOnce(next, admit);
    }
  }

  #admitOnce(element: number, admit: (element: number) => void): void {
    if (!this.#isAdmitted[element]) admit(element);
    this.#isAdmitted[element] = 1;
  }

  #secondDeadline(isRemoved: Uint8Array): number {
    const order = this.#byDeadline;
    this.#second = Math.max(this.#second, this.#removedCount + 1);
    while (this.#second < order.length && isRemoved[order[this.#second]!]) this.#second++;
    return this.#second < order.length ? this.#deadlines[order[this.#second]!]! : Infinity;
  }

  /** Returns the remaining element with the earliest deadline. */
  earliestRemaining(isRemoved: Uint8Array): number {
    while (isRemoved[this.#byDeadline[this.#removedCount]!]) this.#removedCount++;
    return this.#byDeadline[this.#removedCount]!;
  }
}

/** Returns the indices of `keys`, sorted by key. */
function sortedIndices(keys: Float64Array): Int32Array {
  const positions = new Int32Array(keys.length).map((_, i) => i);
  sortByTime(positions, keys);
  return positions;
}
