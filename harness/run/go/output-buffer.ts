/** Collects a test's output. Beyond a limit it drops the oldest part, because the failure is at the end. */
const MAX_OUTPUT_BYTES = 64 * 2 ** 20;

export class OutputBuffer {
  #bytes = Buffer.allocUnsafe(2 ** 12);
  #length = 0;
  #droppedCount = 0;

  append(chunk: Uint8Array): void {
    const needed = this.#length + chunk.length;
    if (needed > this.#bytes.length) {
      const keptBytes = this.#bytes.subarray(needed > MAX_OUTPUT_BYTES ? this.#length >> 1 : 0, this.#length);
      this.#droppedCount += this.#length - keptBytes.length;
      this.#length = keptBytes.length;
      this.#bytes = Buffer.concat([keptBytes], 2 * (keptBytes.length + chunk.length));
    }
    this.#bytes.set(chunk, this.#length);
    this.#length += chunk.length;
  }

  toString(): string {
    const note =
      this.#droppedCount > 0 ? `faultline: omitted the first ${this.#droppedCount} bytes of output\n` : '';
    return note + this.#bytes.toString('utf8', 0, this.#length);
  }
}
