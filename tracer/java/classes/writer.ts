/** Writes the parts of a class file. A value that does not fit causes a `RangeError`. */
import { CONSTANT, type MemberReference } from './class-file.ts';

export class Writer {
  length = 0;
  #buffer = Buffer.allocUnsafe(1024);

  get bytes(): Buffer {
    return this.#buffer.subarray(0, this.length);
  }

  u1(value: number): this {
    this.length = this.#reserve(1).writeUInt8(value, this.length);
    return this;
  }

  u2(value: number): this {
    this.length = this.#reserve(2).writeUInt16BE(value, this.length);
    return this;
  }

  u4(value: number): this {
    this.length = this.#reserve(4).writeUInt32BE(value, this.length);
    return this;
  }

  append(bytes: ArrayLike<number>): this {
    this.#reserve(bytes.length).set(bytes, this.length);
    this.length += bytes.length;
    return this;
  }

  /** Puts the length of what `write` adds before it. */
  sized(write: () => void): this {
    const start = this.u4(0).length;
    write();
    this.#buffer.writeUInt32BE(this.length - start, start - 4);
    return this;
  }

  #reserve(count: number): Buffer {
    if (this.length + count > this.#buffer.length)
      this.#buffer = Buffer.concat([this.#buffer], 2 * (this.length + count));
    return this.#buffer;
  }
}

/** Constants that extend a pool. Each method returns the index of the constant that it adds. */
export class Constants {
  count: number;
  readonly writer = new Writer();

  constructor(count: number) {
    this.count = count;
  }

  text(ascii: string): number {
    this.writer.u1(CONSTANT.text).u2(ascii.length).append(Buffer.from(ascii));
    return this.count++;
  }

  integer(value: number): number {
    this.writer.u1(CONSTANT.integer).u4(value);
    return this.count++;
  }

  class(name: string): number {
    return this.#add(CONSTANT.class, this.text(name));
  }

  member(kind: 'field' | 'method', { owner, name, type }: MemberReference): number {
    return this.#add(
      CONSTANT[kind],
      this.class(owner),
      this.#add(CONSTANT.nameAndType, this.text(name), this.text(type)),
    );
  }

  #add(tag: number, ...indices: number[]): number {
    this.writer.u1(tag);
    for (const index of indices) this.writer.u2(index);
    return this.count++;
  }
}
