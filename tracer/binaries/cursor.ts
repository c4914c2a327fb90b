/** Reads consecutive values from a buffer. Throws a `RangeError` at its end. */
export class Cursor {
  readonly bytes: Buffer;
  offset: number;

  constructor(bytes: Buffer, at = 0) {
    this.bytes = bytes;
    this.offset = at;
  }

  byte(): number {
    return this.bytes.readUInt8(this.offset++);
  }

  /** Reads a little-endian integer of 2, 4 or 8 bytes. */
  integer(size: number, isSigned = false): number {
    const { bytes, offset } = this;
    this.offset += size;
    if (size === 8) return Number(isSigned ? bytes.readBigInt64LE(offset) : bytes.readBigUInt64LE(offset));
    return isSigned ? bytes.readIntLE(offset, size) : bytes.readUIntLE(offset, size);
  }

  /** Reads an unsigned LEB128 number. It also skips a signed one. */
  varint(): number {
    for (let value = 0, scale = 1; ; scale *= 128) {
      const byte = this.byte();
      value += (byte & 127) * scale;
      if (byte < 128) return value;
    }
  }

  signedVarint(): number {
    const start = this.offset;
    const value = this.varint();
    const range = 128 ** (this.offset - start);
    return value < range / 2 ? value : value - range;
  }

  string(): string {
    const start = this.offset;
    while (this.byte() !== 0);
    return this.bytes.toString('latin1', start, this.offset - 1);
  }
}
