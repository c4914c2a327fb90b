/** Growable byte buffer for a file. The amortised cost of an append depends only on the appended size. */
import { allocateBytes } from '../../../../systems/kit/slab.ts';

const INITIAL_CAPACITY = 1024;

export class Bytes {
  #buffer: Uint8Array;
  #length: number;
  /** False while the buffer is the caller's initial array, which must never be modified. */
  #ownsBuffer = false;

  constructor(initial: Uint8Array = new Uint8Array(0)) {
    this.#buffer = initial;
    this.#length = initial.length;
  }

  get length(): number {
    return this.#length;
  }

  append(bytes: Uint8Array): void {
    const length = this.#length + bytes.length;
    if (length > this.#buffer.length || !this.#ownsBuffer) {
      const larger = allocateBytes(Math.max(INITIAL_CAPACITY, 2 * this.#buffer.length, length));
      larger.set(this.#buffer.subarray(0, this.#length));
      this.#buffer = larger;
      this.#ownsBuffer = true;
    }
    this.#buffer.set(bytes, this.#length);
    this.#length = length;
  }

  truncate(size: number): void {
    this.#length = Math.min(this.#length, size);
  }

  flip(offset: number, bit: number): void {
    this.#buffer = this.copy();
    this.#ownsBuffer = true;
    this.#buffer[offset] = this.#buffer[offset]! ^ (1 << bit);
  }

  copy(): Uint8Array {
    return this.#buffer.slice(0, this.#length);
  }
}
