/** Builds the little-endian data of ELF and DWARF. */
export class ByteWriter {
  length = 0;
  #buffer = Buffer.allocUnsafe(4096);

  get buffer(): Buffer {
    return this.#buffer.subarray(0, this.length);
  }

  /** Appends an unsigned integer of `size` bytes. */
  int(value: number, size: 1 | 2 | 4 | 8): this {
    this.#reserve(size)
      .fill(0, this.length, this.length + size)
      .writeUIntLE(value, this.length, Math.min(size, 6));
    this.length += size;
    return this;
  }

  bytes(bytes: ArrayLike<number>): this {
    this.#reserve(bytes.length).set(bytes, this.length);
    this.length += bytes.length;
    return this;
  }

  string(text: string): this {
    return this.bytes(Buffer.from(`${text}\0`));
  }

  /** Appends a 32-bit integer as signed LEB128. That is also unsigned LEB128 if it is not negative. */
  varint(value: number): this {
    const buffer = this.#reserve(5);
    for (; value < -64 || value > 63; value >>= 7) buffer[this.length++] = (value & 0x7f) | 0x80;
    buffer[this.length++] = value & 0x7f;
    return this;
  }

  /** Appends what `write` appends, after its length. */
  lengthPrefixed(write: () => void): this {
    const start = this.int(0, 4).length;
    write();
    this.#buffer.writeUInt32LE(this.length - start, start - 4);
    return this;
  }

  /** Appends zeros up to a multiple of 8. */
  align(): this {
    return this.bytes(new Uint8Array(-this.length & 7));
  }

  #reserve(size: number): Buffer {
    if (this.length + size > this.#buffer.length)
      this.#buffer = Buffer.concat([this.buffer], 2 * (this.length + size));
    return this.#buffer;
  }
}
