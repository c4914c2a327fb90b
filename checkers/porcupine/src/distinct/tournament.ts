/**
 * A tournament tree for range-maximum queries: a complete binary tree in an array, in which each inner node holds the
 * position of the largest value below it. Updates and queries take O(log n).
 */
export class RangeMaxTree {
  readonly #size: number;
  readonly #values: Float64Array;
  /** Node 1 is the root; the children of node i are 2 i and 2 i + 1. */
  readonly #winners: Int32Array;

  /** All values start as -Infinity. */
  constructor(count: number) {
    this.#size = 1 << Math.ceil(Math.log2(Math.max(1, count)));
    this.#values = new Float64Array(this.#size).fill(-Infinity);
    this.#winners = new Int32Array(2 * this.#size);
    for (let i = 0; i < this.#size; i++) this.#winners[this.#size + i] = i;
    for (let i = this.#size - 1; i > 0; i--) this.#winners[i] = this.#winners[2 * i]!;
  }

  get(position: number): number {
    return this.#values[position]!;
  }

  set(position: number, value: number): void {
    this.#values[position] = value;
    for (let i = (this.#size + position) >> 1; i > 0; i >>= 1) {
      this.#winners[i] = this.#greaterOf(this.#winners[2 * i]!, this.#winners[2 * i + 1]!);
    }
  }

  /** Returns the position of the largest value in [from, to), or -1 if all those values are -Infinity. */
  positionOfMax(from: number, to: number): number {
    let winner = -1;
    for (let a = from + this.#size, b = to + this.#size; a < b; a >>= 1, b >>= 1) {
      if (a & 1) winner = this.#greaterOf(winner, this.#winners[a++]!);
      if (b & 1) winner = this.#greaterOf(winner, this.#winners[--b]!);
    }
    return winner >= 0 && this.#values[winner]! > -Infinity ? winner : -1;
  }

  #greaterOf(a: number, b: number): number {
    return a < 0 || this.#values[b]! > this.#values[a]! ? b : a;
  }
}
