/**
 * A segment tree that counts the intervals covering each point. Adding or removing an interval and finding the first
 * uncovered point each take O(log n). Each node stores the count that applies to its whole range (`whole`) and the
 * minimum additional count within the range (`least`).
 */
export class Coverage {
  readonly #size: number;
  readonly #rangeCounts: Int32Array;
  readonly #minimums: Int32Array;

  constructor(points: number) {
    this.#size = 1 << Math.ceil(Math.log2(Math.max(1, points)));
    this.#rangeCounts = new Int32Array(2 * this.#size);
    this.#minimums = new Int32Array(2 * this.#size);
  }

  /** Adds `delta` to the count of each point in [from, to). */
  add(from: number, to: number, delta: number): void {
    if (from < to) this.#add(1, 0, this.#size, from, to, delta);
  }

  /** Returns the first uncovered point at or after `from`, or the size of the tree if there is none. */
  firstFree(from: number): number {
    return this.#firstFree(1, 0, this.#size, from);
  }

  #add(node: number, low: number, high: number, from: number, to: number, delta: number): void {
    if (from <= low && high <= to) {
      this.#rangeCounts[node] = this.#rangeCounts[node]! + delta;
      return;
    }
    const middle = (low + high) >> 1;
    if (from < middle) this.#add(2 * node, low, middle, from, to, delta);
    if (middle < to) this.#add(2 * node + 1, middle, high, from, to, delta);
    this.#minimums[node] = Math.min(this.#minimumBelow(2 * node), this.#minimumBelow(2 * node + 1));
  }

  #firstFree(node: number, low: number, high: number, from: number): number {
    if (high <= from || this.#minimumBelow(node) > 0) return this.#size;
    if (high - low === 1) return low;
    const middle = (low + high) >> 1;
    const left = this.#firstFree(2 * node, low, middle, from);
    return left < this.#size ? left : this.#firstFree(2 * node + 1, middle, high, from);
  }

  #minimumBelow(node: number): number {
    return this.#rangeCounts[node]! + this.#minimums[node]!;
  }
}
