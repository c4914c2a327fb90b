/**
 * Decides whether a grow-only set is linearizable, in O(n log n) and without search.
 *
 * The reads of a grow-only set must form a chain by inclusion, ordered by size. Each element joins the chain at the
 * smallest read that contains it, which gives every operation a position: between two neighboring reads come the adds
 * of their difference, and adds of unread elements come last. Every linearization has this order, and the order within
 * a position is free. The set is therefore linearizable if and only if the reads form a chain and no operation
 * completed before an operation of an earlier position was invoked:
 *
 *     add 1     |---|             1 was added before 2, but the read has 2 and not 1.
 *     add 2           |---|       Both adds overlap with the read, so no two of the
 *     read {2}  |-----------|     three operations alone show the violation.
 *
 * For an element that was added more than once, the first invocation and the first completion are used. A reported
 * violation is still real, but a violation may be missed.
 */
import type { Op } from '../../history/op.ts';

/** An operation: indices of its invocation and completion (Infinity: it may take effect later). */
export interface OperationInterval {
  readonly invocationIndex: number;
  readonly completionIndex: number;
}

interface OrderedInterval extends OperationInterval {
  readonly place: number;
}

/** Indices of the invocations of two operations that contradict each other. */
export type OrderViolation =
  | { readonly kind: 'incomparable'; readonly reads: readonly [number, number] }
  | {
      readonly kind: 'reversed';
      /** `first` completed before `second` was invoked, but must be ordered after `second`. */
      readonly first: number;
      readonly second: number;
    };

export interface ElementWithLevel {
  /** The size of the smallest read that contains the element, or Infinity if there is none yet. */
  level: number;
}

export class SetOrder {
  /** The sizes of the chain's reads in ascending order, and one read of each size. */
  readonly #chainSizes: number[] = [];
  readonly #readBySize = new Map<number, number>();
  readonly #reads: OrderedInterval[] = [];
  #violation: OrderViolation | undefined;

  /** Adds a read. `elements` must have no duplicates. */
  addRead(invocation: Op, completion: Op, elements: readonly ElementWithLevel[]): void {
    if (this.#violation) return;
    const size = elements.length;
    this.#reads.push({
      invocationIndex: invocation.index,
      completionIndex: completion.index,
      place: 2 * size,
    });
    const at = this.#lowerBound(size);
    const smallerSize = this.#chainSizes[at - 1] ?? 0;
    const largerSize = this.#chainSizes[at];
    const upper = largerSize ?? Infinity;
    let shared = 0;
    for (const { level } of elements) {
      if (level > upper || (level === Infinity && largerSize !== undefined)) {
        this.#reportIncomparable(largerSize!, invocation);
        return;
      }
      if (level <= smallerSize) shared++;
    }
    if (shared < smallerSize) {
      this.#reportIncomparable(smallerSize, invocation);
      return;
    }
    if (largerSize === size) return;
    for (const element of elements) {
      if (element.level > smallerSize) element.level = size;
    }
    this.#chainSizes.splice(at, 0, size);
    this.#readBySize.set(size, invocation.index);
  }

  /** `adds` has the interval in which each element may have been added, excluding failed adds. */
  violation(adds: Iterable<readonly [ElementWithLevel, OperationInterval]>): OrderViolation | undefined {
    if (this.#violation) return this.#violation;
    const placed = [...this.#reads];
    for (const [{ level }, interval] of adds) {
      placed.push({ ...interval, place: 2 * level - 1 });
    }
    // Scan from the last position to the first, tracking the earliest completion in later positions.
    placed.sort((a, b) => (a.place === b.place ? 0 : b.place - a.place));
    let later: OrderedInterval | undefined;
    let same: OrderedInterval | undefined;
    for (const one of placed) {
      if (same && same.place > one.place) {
        if (!later || same.completionIndex < later.completionIndex) later = same;
        same = undefined;
      }
      if (later && later.completionIndex < one.invocationIndex) {
        return { kind: 'reversed', first: later.invocationIndex, second: one.invocationIndex };
      }
      if (!same || one.completionIndex < same.completionIndex) same = one;
    }
    return undefined;
  }

  /** Returns the index of the first size that is at least `size`. */
  #lowerBound(size: number): number {
    let low = 0;
    let high = this.#chainSizes.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.#chainSizes[middle]! < size) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  #reportIncomparable(size: number, { index }: Op): void {
    this.#violation = { kind: 'incomparable', reads: [this.#readBySize.get(size)!, index] };
  }
}

export function describeOrder(violation: OrderViolation): string {
  if (violation.kind === 'reversed') {
    return `op ${violation.first} completed before op ${violation.second} began, but must be ordered after it`;
  }
  return `the reads in ops ${violation.reads.join(' and ')} each lack an element that the other contains`;
}
