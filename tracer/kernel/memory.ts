/** Reads and writes the memory of a traced process. */
import { closeSync, openSync } from 'node:fs';
import { isFfiInstalled } from '../../platform/node/ffi.ts';
import { ChangedCode } from './changed-code.ts';
import { CallError, errno, sys, mapOwnMemory } from './libc.ts';
import { accessibleBytes } from './protection.ts';

const PAGE_BYTES = 4096;
const MAX_PATH = 4096;
const MAX_VECTORS = 1024;
/** The most bytes that Linux transfers in one call. */
const MAX_TRANSFER_BYTES = 0x7ffff000;
/** The longest time that Linux can represent. */
const MAX_SECONDS = 9_223_372_036;
const TWO_TO_THE_32 = 2 ** 32;
export const SECOND = 1e9;

/** The address and length of each buffer of a call. */
export type Vectors = readonly (readonly [address: number, length: number])[];

/** `process_vm_readv` takes addresses instead of buffers, so bytes pass through a mapping whose address is known. */
const WINDOW_SIZE = 65_536;
const { address: WINDOW_ADDRESS, bytes: windowBytes } = mapOwnMemory(WINDOW_SIZE, 'data');
const sharedWindow = Buffer.from(windowBytes);
const windowWords = new Int32Array(sharedWindow.buffer);
/** The local and the remote `iovec`. Passing their addresses costs less than passing buffers. */
const { address: VECTORS_ADDRESS, bytes: vectorBytes } = mapOwnMemory(32, 'data');
const vectorWords = new Int32Array(vectorBytes);
vectorWords.set([WINDOW_ADDRESS, WINDOW_ADDRESS / TWO_TO_THE_32]);

/** The default profile of Docker 20.10 allows `ptrace`, but not `process_vm_readv`. An empty transfer tests only that. */
const CAN_TRANSFER_DIRECTLY = isFfiInstalled() && sys.readMemory(process.pid, 0, 0, 0, 0, 0) === 0;

/** Observers, translations and the handler each read the path of one call. */
let lastPath: { readonly memory: Memory; readonly address: number; readonly bytes: Buffer } | undefined;

/** Call when a thread may have run, or when the tracer has changed a program's memory through a mapping of its own. */
export function onMemoryChanged(): void {
  lastPath = undefined;
}

let editBuffer = new Uint8Array(WINDOW_SIZE);

/** Reads a signed 64-bit integer. Addresses, sizes and offsets are exact, because they stay below 2^53. */
export function readLong(bytes: Buffer, at = 0): number {
  return bytes.readUInt32LE(at) + bytes.readInt32LE(at + 4) * TWO_TO_THE_32;
}

export function writeLong(bytes: Buffer, at: number, value: number): void {
  bytes.writeUInt32LE(value >>> 0, at);
  bytes.writeInt32LE(Math.floor(value / TWO_TO_THE_32), at + 4);
}

/** Returns `values` as consecutive 64-bit integers. */
export function encodeLongs(...values: readonly number[]): Buffer {
  const bytes = Buffer.allocUnsafe(values.length * 8);
  values.forEach((value, index) => writeLong(bytes, index * 8, value));
  return bytes;
}

/** Returns a duration in ns as a `timespec`, or as a `timeval` if `unit` is 1000. */
export function encodeTimespec(ns: number, unit = 1): Buffer {
  return encodeLongs(Math.min(Math.floor(ns / SECOND), MAX_SECONDS), Math.floor((ns % SECOND) / unit));
}

/** Returns `values` as consecutive 32-bit integers. */
export function encodeInts(...values: readonly number[]): Buffer {
  return Buffer.from(Int32Array.from(values).buffer);
}

export function totalLength(vectors: Vectors): number {
  return vectors.reduce((sum, [, length]) => sum + length, 0);
}

/**
 * `read` and `write` ignore the protection of pages, as a debugger does. The methods for the arguments of system calls,
 * such as `load` and `store`, respect it, and throw `CallError` where the kernel would fail.
 */
export class Memory {
  /** A living thread of the process. The memory cannot be reached through a main thread that has ended. */
  tid: number;
  code = new ChangedCode();
  #fd: number | undefined;

  constructor(pid: number) {
    this.tid = pid;
  }

  /** Returns fewer than `length` bytes if the range is not mapped. */
  read(address: number, length: number): Buffer {
    const bytes = Buffer.allocUnsafe(Math.min(Math.max(0, length), MAX_TRANSFER_BYTES));
    const read = sys.pread(this.#memoryFile, bytes, bytes.length, address);
    return read === length ? bytes : bytes.subarray(0, Math.max(0, read));
  }

  /** Changes a range in place. Allocating a buffer for each of many large ranges would cause full garbage collections. */
  edit(address: number, length: number, change: (bytes: Uint8Array) => void): void {
    if (editBuffer.length < length) editBuffer = new Uint8Array(length * 2);
    const bytes = editBuffer.subarray(
      0,
      Math.max(0, sys.pread(this.#memoryFile, editBuffer, length, address)),
    );
    change(bytes);
    this.write(address, bytes);
  }

  /** Reads a structure. Unmapped bytes read as zeros. */
  readStruct(address: number, length: number): Buffer {
    const bytes = this.read(address, length);
    return bytes.length === length ? bytes : Buffer.concat([bytes], length);
  }

  write(address: number, bytes: Uint8Array): void {
    onMemoryChanged();
    const { shared } = this.code;
    if (shared?.contains(address, address + bytes.length) === true)
      return shared.bytes.set(bytes, address - shared.start);
    sys.pwrite(this.#memoryFile, bytes, bytes.length, address);
  }

  load(address: number, length: number): Buffer {
    const bytes = this.loadReadablePrefix(address, length);
    if (bytes.length < length) throw new CallError(errno.EFAULT);
    return bytes;
  }

  loadInt(address: number): number {
    return this.#loadWords(address, 4)[0]!;
  }

  /** Returns the bytes before the first one that the program cannot read. */
  loadReadablePrefix(address: number, length: number): Buffer {
    const bytes = Buffer.allocUnsafe(Math.min(length, MAX_TRANSFER_BYTES));
    for (let at = 0; at < bytes.length; at += WINDOW_SIZE) {
      const size = Math.min(WINDOW_SIZE, bytes.length - at);
      const read = Math.max(0, this.#transferBytes(sys.readMemory, address + at, size));
      sharedWindow.copy(bytes, at, 0, read);
      if (read < size) return bytes.subarray(0, at + read);
    }
    return bytes;
  }

  store(address: number, bytes: Buffer): void {
    onMemoryChanged();
    for (let at = 0; at < bytes.length; at += WINDOW_SIZE) {
      const size = bytes.copy(sharedWindow, 0, at);
      if (this.#transferBytes(sys.writeMemory, address + at, size) < size) throw new CallError(errno.EFAULT);
    }
  }

  /** Stores bytes in several buffers, and returns how many fitted. */
  scatter(vectors: Vectors, bytes: Buffer): number {
    let done = 0;
    for (const [address, length] of vectors) {
      this.store(address, bytes.subarray(done, done + length));
      done = Math.min(done + length, bytes.length);
    }
    return done;
  }

  /** Reads a NUL-terminated path. */
  readString(address: number): string {
    return this.readPathBytes(address).toString('utf8');
  }

  /** Like `readString`, but keeps bytes that are not UTF-8. */
  readPathBytes(address: number): Buffer {
    if (lastPath?.address === address && lastPath.memory === this) return lastPath.bytes;
    const first = this.read(address, Math.min(256, PAGE_BYTES - (address % PAGE_BYTES)));
    const bytes = first.includes(0) ? first : this.read(address, MAX_PATH);
    lastPath = { memory: this, address, bytes: bytes.subarray(0, Math.max(0, bytes.indexOf(0))) };
    return lastPath.bytes;
  }

  /** Reads a `timespec` in ns, or a `timeval` if `unit` is 1000. `origin` is subtracted, in seconds. */
  readDuration(address: number, unit = 1, origin = 0): number {
    const words = this.#loadWords(address, 16);
    const seconds = (words[0]! >>> 0) + words[1]! * TWO_TO_THE_32;
    const ns = ((words[2]! >>> 0) + words[3]! * TWO_TO_THE_32) * unit;
    if (seconds < 0 || ns < 0 || ns >= SECOND) throw new CallError(errno.EINVAL);
    return (seconds - origin) * SECOND + ns;
  }

  /** Reads an array of `iovec`. */
  readIoVectors(address: number, count: number): Vectors {
    if (count < 0 || count > MAX_VECTORS) throw new CallError(errno.EINVAL);
    const bytes = this.load(address, count * 16);
    return Array.from({ length: count }, (_, index) => {
      const length = readLong(bytes, index * 16 + 8);
      if (length < 0) throw new CallError(errno.EINVAL);
      return [readLong(bytes, index * 16), length];
    });
  }

  /** Call after `exec`, which replaces the address space, and after the process has ended. */
  close(): void {
    if (this.#fd !== undefined) closeSync(this.#fd);
    this.#fd = undefined;
  }

  #transferBytes(call: typeof sys.readMemory, address: number, length: number): number {
    if (!CAN_TRANSFER_DIRECTLY) return this.#transferThroughFile(call === sys.writeMemory, address, length);
    vectorWords[2] = vectorWords[6] = length;
    vectorWords[4] = address;
    vectorWords[5] = Math.floor(address / TWO_TO_THE_32);
    return call(this.tid, VECTORS_ADDRESS, 1, VECTORS_ADDRESS + 16, 1, 0);
  }

  /** Slower, because the file ignores the protection of pages, which must be looked up. */
  #transferThroughFile(isWrite: boolean, address: number, length: number): number {
    const allowed = Math.min(length, accessibleBytes(this.tid, address, isWrite ? 'write' : 'read'));
    return (isWrite ? sys.pwrite : sys.pread)(this.#memoryFile, sharedWindow, allowed, address);
  }

  /** The result is valid until the next transfer. */
  #loadWords(address: number, length: number): Int32Array {
    if (this.#transferBytes(sys.readMemory, address, length) < length) throw new CallError(errno.EFAULT);
    return windowWords;
  }

  get #memoryFile(): number {
    return (this.#fd ??= openSync(`/proc/${this.tid}/mem`, 'r+'));
  }
}
