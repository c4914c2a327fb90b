/**
 * The last few operations of each partition's linearization, with the states between them. All partitions share flat
 * arrays: with thousands of keys, each object of a key would cost a cache miss for every operation.
 */
import { growInt32Array } from './grow.ts';

/** A tail is `waiting` while some operation has no place in it. */
export const TAIL_STATUS = { failed: 0, complete: 1, waiting: 2 } as const;

/** The number of operations that a tail keeps. Its ring has one more slot, for the state before the first of them. */
const MAX_DEPTH = 8;
const SLOTS = MAX_DEPTH + 1;
/** A tail's row starts with its latest call time, which takes two integers. */
const STATUS = 2;
const DEPTH = 3;
const NEWEST_SLOT = 4;
const POSITIONS = 5;
const INTS_PER_TAIL = POSITIONS + SLOTS;
/** States are kept in pages of this many tails, so that no array is copied or grows too long. */
const PAGE_BITS = 8;
const PAGE_MASK = (1 << PAGE_BITS) - 1;

export class LinearizationTails<S> {
  length = 0;
  #ints: Int32Array = new Int32Array(INTS_PER_TAIL);
  #floats = new Float64Array(this.#ints.buffer);
  /** The state after the operation in each slot. */
  readonly #statePages: unknown[][] = [];

  /** Adds an empty tail, which has failed if `init` throws. */
  create(model: { init(): S }): void {
    const tail = this.length++;
    if (tail * INTS_PER_TAIL === this.#ints.length) {
      this.#ints = growInt32Array(this.#ints);
      this.#floats = new Float64Array(this.#ints.buffer);
    }
    if ((tail & PAGE_MASK) === 0)
      this.#statePages.push(new Array<unknown>(SLOTS << PAGE_BITS).fill(undefined));
    this.#floats[tail * (INTS_PER_TAIL / 2)] = -Infinity;
    this.#setState(tail, 0, model.init());
    this.setStatus(tail, TAIL_STATUS.complete);
  }

  statusOf(tail: number): number {
    return this.#ints[tail * INTS_PER_TAIL + STATUS] ?? TAIL_STATUS.failed;
  }

  setStatus(tail: number, status: number): void {
    this.#ints[tail * INTS_PER_TAIL + STATUS] = status;
  }

  /** Returns the latest of the call times that were added before. */
  addCall(tail: number, call: number): number {
    const at = tail * (INTS_PER_TAIL / 2);
    const latest = this.#floats[at]!;
    if (call > latest) this.#floats[at] = call;
    return latest;
  }

  /** Returns the number of operations that the tail has kept. */
  depthOf(tail: number): number {
    return this.#ints[tail * INTS_PER_TAIL + DEPTH]!;
  }

  /** Returns the position in the history of the first of the last `distance` operations. */
  positionAt(tail: number, distance: number): number {
    return this.#ints[tail * INTS_PER_TAIL + POSITIONS + this.#slotAt(tail, distance - 1)]!;
  }

  /** Returns the state before the last `distance` operations. */
  stateAt(tail: number, distance: number): S {
    return this.#statePages[tail >> PAGE_BITS]![
      (tail & PAGE_MASK) * SLOTS + this.#slotAt(tail, distance)
    ] as S;
  }

  append(tail: number, position: number, after: S): void {
    const ints = this.#ints;
    const row = tail * INTS_PER_TAIL;
    const slot = this.#slotAt(tail, -1);
    ints[row + NEWEST_SLOT] = slot;
    ints[row + POSITIONS + slot] = position;
    ints[row + DEPTH] = Math.min(ints[row + DEPTH]! + 1, MAX_DEPTH);
    this.#setState(tail, slot, after);
  }

  removeLast(tail: number, count: number): void {
    this.#ints[tail * INTS_PER_TAIL + NEWEST_SLOT] = this.#slotAt(tail, count);
    this.#ints[tail * INTS_PER_TAIL + DEPTH]! -= count;
  }

  #slotAt(tail: number, distance: number): number {
    return (this.#ints[tail * INTS_PER_TAIL + NEWEST_SLOT]! - distance + SLOTS) % SLOTS;
  }

  #setState(tail: number, slot: number, state: S): void {
    this.#statePages[tail >> PAGE_BITS]![(tail & PAGE_MASK) * SLOTS + slot] = state;
  }
}
