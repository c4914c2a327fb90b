/**
 * The completed operations that are not yet linearized, as a doubly linked list in call order. Operations are removed
 * with `remove` and restored in reverse order with `restore` (Wing & Gong).
 */
import type { Layout } from './layout.ts';

export class RemainingOperations {
  /** Index in `returns` of the first remaining return, or the number of returns if none remains. */
  firstReturnIndex = 0;
  /**
   * The linearized operations that return after the k-th return, as a bit set indexed by each operation's slot
   * (`layout.ts`).
   */
  readonly linearizedSlots: Int32Array;
  /** A circular list whose sentinel node has the index `count`. */
  readonly #successors: Int32Array;
  readonly #previous: Int32Array;
  readonly #isDone: Uint8Array;
  readonly #layout: Layout;

  constructor(layout: Layout) {
    const { count, slots } = layout;
    this.#layout = layout;
    this.linearizedSlots = new Int32Array(Math.ceil(slots / 32));
    this.#successors = new Int32Array(count + 1);
    this.#previous = new Int32Array(count + 1);
    for (let i = 0; i < count; i++) {
      this.#successors[i] = i + 1;
      this.#previous[i + 1] = i;
    }
    this.#previous[0] = count;
    this.#isDone = new Uint8Array(count);
  }

  get bytes(): number {
    return this.#successors.byteLength * 3;
  }

  /** The first remaining operation, which may be linearized next if its number is below `called[k]`. */
  get firstOperation(): number {
    return this.#successors[this.#layout.count]!;
  }

  operationAfter(operation: number): number {
    return this.#successors[operation]!;
  }

  /** Returns whether a remaining, already called operation that returns earlier can substitute for `operation`. */
  hasSubstitute(operation: number): boolean {
    for (const rival of this.#layout.substitutes[operation]!)
      if (this.#isDone[rival] === 0 && rival < this.#layout.callCounts[this.firstReturnIndex]!) return true;
    return false;
  }

  remove(operation: number): void {
    const { returns, slotOf, count } = this.#layout;
    this.#successors[this.#previous[operation]!] = this.#successors[operation]!;
    this.#previous[this.#successors[operation]!] = this.#previous[operation]!;
    this.#isDone[operation] = 1;
    if (returns[this.firstReturnIndex] !== operation) {
      this.#toggleDone(slotOf[operation]!);
      return;
    }
    for (
      this.firstReturnIndex++;
      this.firstReturnIndex < count && this.#isDone[returns[this.firstReturnIndex]!] === 1;
      this.firstReturnIndex++
    )
      this.#toggleDone(slotOf[returns[this.firstReturnIndex]!]!);
  }

  /** Undoes the last `remove`. `k` is the value that `firstReturnIndex` had before that removal. */
  restore(operation: number, k: number): void {
    const { returns, slotOf } = this.#layout;
    if (this.firstReturnIndex === k) this.#toggleDone(slotOf[operation]!);
    else while (--this.firstReturnIndex > k) this.#toggleDone(slotOf[returns[this.firstReturnIndex]!]!);
    this.#isDone[operation] = 0;
    this.#previous[this.#successors[operation]!] = operation;
    this.#successors[this.#previous[operation]!] = operation;
  }

  #toggleDone(slot: number): void {
    this.linearizedSlots[slot >> 5]! ^= 1 << (slot & 31);
  }
}
