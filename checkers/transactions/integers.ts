/** A growable list of 32-bit integers. */
export class Int32List {
  length = 0;
  #values: Int32Array;

  /** `expected` is the initial capacity. */
  constructor(expected = 64) {
    this.#values = new Int32Array(expected);
  }

  push(value: number): void {
    if (this.length === this.#values.length) {
      const larger = new Int32Array(Math.max(64, this.length * 2));
      larger.set(this.#values);
      this.#values = larger;
    }
    this.#values[this.length++] = value;
  }

  at(index: number): number {
    return this.#values[index]!;
  }

  /** Returns a view, which is valid until the next `push`. */
  toArray(): Int32Array {
    return this.#values.subarray(0, this.length);
  }

  set(index: number, value: number): void {
    this.#values[index] = value;
  }
}
