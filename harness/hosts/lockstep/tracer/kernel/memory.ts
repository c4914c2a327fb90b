/** Reads and writes the memory of a traced process. */
import { closeSync, openSync } from 'node:fs';
import { sys } from './libc.ts';

const PAGE = 4096;
const MAX_PATH = 4096;
const MAX_VECTORS = 1024;
const WORD = 2 ** 32;
export const SECOND = 1e9;

/** Reads a signed 64-bit integer. Addresses, sizes and offsets are exact, because they stay below 2^53. */
export function readLong(bytes: Buffer, at = 0): number {
  return bytes.readUInt32LE(at) + bytes.readInt32LE(at + 4) * WORD;
}

export function writeLong(bytes: Buffer, at: number, value: number): void {
  bytes.writeUInt32LE(value >>> 0, at);
  bytes.writeInt32LE(Math.floor(value / WORD), at + 4);
}

/** Returns `values` as consecutive 64-bit integers. */
export function longs(...values: readonly number[]): Buffer {
  const bytes = Buffer.allocUnsafe(values.length * 8);
  values.forEach((value, index) => writeLong(bytes, index * 8, value));
  return bytes;
}

/** Returns a duration in ns as a `timespec`, or as a `timeval` if `unit` is 1000. */
export function timespec(ns: number, unit = 1): Buffer {
  return longs(Math.floor(ns / SECOND), Math.floor((ns % SECOND) / unit));
}

export class Memory {
  readonly #pid: number;
  #fd: number | undefined;

  constructor(pid: number) {
    this.#pid = pid;
  }

  /** Returns fewer than `length` bytes if the range is not mapped. */
  read(address: number, length: number): Buffer {
    const bytes = Buffer.allocUnsafe(length);
    const read = sys.pread(this.#file, bytes, length, address);
    return read === length ? bytes : bytes.subarray(0, Math.max(0, read));
  }

  /** Reads a structure. Unmapped bytes read as zeros. */
  struct(address: number, length: number): Buffer {
    const bytes = this.read(address, length);
    return bytes.length === length ? bytes : Buffer.concat([bytes], length);
  }

  write(address: number, bytes: Uint8Array): void {
    sys.pwrite(this.#file, bytes, bytes.length, address);
  }

  /** Reads a NUL-terminated path. */
  string(address: number): string {
    const first = this.read(address, Math.min(256, PAGE - (address % PAGE)));
    const bytes = first.includes(0) ? first : this.read(address, MAX_PATH);
    return bytes.toString('utf8', 0, Math.max(0, bytes.indexOf(0)));
  }

  /** Reads a `timespec` in ns, or a `timeval` if `unit` is 1000. `origin` is subtracted, in seconds. */
  duration(address: number, unit = 1, origin = 0): number {
    const bytes = this.struct(address, 16);
    return (readLong(bytes) - origin) * SECOND + readLong(bytes, 8) * unit;
  }

  /** Returns the address and length of each element of an `iovec` array. */
  vectors(address: number, count: number): [address: number, length: number][] {
    const length = Math.min(Math.max(count, 0), MAX_VECTORS);
    const bytes = this.struct(address, length * 16);
    return Array.from({ length }, (_, index) => [
      readLong(bytes, index * 16),
      readLong(bytes, index * 16 + 8),
    ]);
  }

  /** Call after `exec`, which replaces the address space, and after the process has ended. */
  close(): void {
    if (this.#fd !== undefined) closeSync(this.#fd);
    this.#fd = undefined;
  }

  get #file(): number {
    return (this.#fd ??= openSync(`/proc/${this.#pid}/mem`, 'r+'));
  }
}
