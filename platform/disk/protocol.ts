/** FUSE kernel protocol messages, as defined in <linux/fuse.h>: version 7.31, little-endian. */
import { isUtf8 } from 'node:buffer';
import type { BigIntStats, Dirent, StatsFsBase } from 'node:fs';
import { throwErrno } from './errno.ts';

/** Request opcodes. Any other request gets ENOSYS, and the kernel manages without it. */
export const OPCODES = {
  lookup: 1,
  forget: 2,
  getattr: 3,
  setattr: 4,
  readlink: 5,
  symlink: 6,
  mknod: 8,
  mkdir: 9,
  unlink: 10,
  rmdir: 11,
  rename: 12,
  link: 13,
  open: 14,
  read: 15,
  write: 16,
  statfs: 17,
  release: 18,
  fsync: 20,
  init: 26,
  opendir: 27,
  readdir: 28,
  releasedir: 29,
  fsyncdir: 30,
  create: 35,
  interrupt: 36,
  destroy: 38,
  ioctl: 39,
  batchForget: 42,
  fallocate: 43,
  rename2: 45,
  tmpfile: 51,
} as const;

/** Flags that mark the valid fields of a `setattr` request. */
export const SETATTR_FLAGS = {
  mode: 1,
  uid: 2,
  gid: 4,
  size: 8,
  atime: 16,
  mtime: 32,
  handle: 64,
  atimeNow: 128,
  mtimeNow: 256,
};

const MAX_WRITE_BYTES = 1 << 20;
/** Maximum request size in bytes. */
export const MAX_REQUEST_BYTES = MAX_WRITE_BYTES + 65_536;
const HEADER_SIZE = 40;
const REPLY_HEADER_SIZE = 16;

export interface Request {
  readonly op: number;
  readonly unique: bigint;
  /** The ID of the target inode. */
  readonly node: number;
  readonly uid: number;
  readonly gid: number;
  readonly pid: number;
  /** The request's body, which is valid only until the next request is read. */
  readonly body: RequestBody;
}

export function readRequest(message: Buffer): Request {
  return {
    op: message.readUInt32LE(4),
    unique: message.readBigUInt64LE(8),
    node: Number(message.readBigUInt64LE(16)),
    uid: message.readUInt32LE(24),
    gid: message.readUInt32LE(28),
    pid: message.readUInt32LE(32),
    body: new RequestBody(message.subarray(HEADER_SIZE)),
  };
}

/** Reads the fields of a request by byte offset. */
export class RequestBody {
  readonly bytes: Buffer;

  constructor(bytes: Buffer) {
    this.bytes = bytes;
  }

  u32(at: number): number {
    return this.bytes.readUInt32LE(at);
  }

  u64(at: number): number {
    return Number(this.bytes.readBigUInt64LE(at));
  }

  /** Returns the NUL-terminated name at offset `at`. */
  text(at: number): string {
    const bytes = this.bytes.subarray(at, this.bytes.indexOf(0, at));
    return isUtf8(bytes) ? bytes.toString() : throwErrno('EILSEQ');
  }

  /** Two names, one after the other. */
  texts(at: number): readonly [string, string] {
    return [this.text(at), this.text(this.bytes.indexOf(0, at) + 1)];
  }
}

/** Encodes a reply. `errno` is 0 or positive. */
export function encodeReply(
  unique: bigint,
  errno: number,
  body: Uint8Array = new Uint8Array(),
): Uint8Array[] {
  const header = Buffer.alloc(REPLY_HEADER_SIZE);
  header.writeUInt32LE(REPLY_HEADER_SIZE + body.length, 0);
  header.writeInt32LE(-errno, 4);
  header.writeBigUInt64LE(unique, 8);
  return [header, body];
}

/** Attribute cache timeout in seconds. Long, because attributes change only through this file system's requests. */
const ATTRIBUTE_CACHE_SECONDS = 3600;

/** Encodes the `init` reply: no write-back cache, and large writes in one request. */
export function initReply(body: RequestBody): Buffer {
  const buffer = Buffer.alloc(64);
  const flags = { asyncRead: 1 << 0, bigWrites: 1 << 5, maxPages: 1 << 22 };
  buffer.writeUInt32LE(7, 0);
  buffer.writeUInt32LE(31, 4);
  buffer.writeUInt32LE(body.u32(8), 8); // accept the kernel's readahead limit
  buffer.writeUInt32LE(flags.asyncRead | flags.bigWrites | flags.maxPages, 12);
  buffer.writeUInt16LE(64, 16);
  buffer.writeUInt16LE(48, 18);
  buffer.writeUInt32LE(MAX_WRITE_BYTES, 20);
  buffer.writeUInt32LE(1, 24); // timestamp granularity: 1 ns
  buffer.writeUInt16LE(MAX_WRITE_BYTES / 4096, 28);
  return buffer;
}

function encodeAttributes(id: number, stat: BigIntStats): Buffer {
  const buffer = Buffer.alloc(88);
  const times = [stat.atimeNs, stat.mtimeNs, stat.ctimeNs];
  [BigInt(id), stat.size, stat.blocks].forEach((value, index) => buffer.writeBigUInt64LE(value, index * 8));
  times.forEach((time, index) => {
    buffer.writeBigInt64LE(time / 1_000_000_000n, 24 + index * 8);
    buffer.writeUInt32LE(Number(time % 1_000_000_000n), 48 + index * 4);
  });
  const numbers = [stat.mode, stat.nlink, stat.uid, stat.gid, 0n, 4096n];
  numbers.forEach((value, index) => buffer.writeUInt32LE(Number(value), 60 + index * 4));
  return buffer;
}

export function attributesReply(id: number, stat: BigIntStats): Buffer {
  const buffer = Buffer.alloc(16);
  buffer.writeBigUInt64LE(BigInt(ATTRIBUTE_CACHE_SECONDS), 0);
  return Buffer.concat([buffer, encodeAttributes(id, stat)]);
}

/** Encodes a lookup reply. Names are never cached, because after a power loss they map to fresh, uncached inodes. */
export function entryReply(id: number, stat: BigIntStats): Buffer {
  const buffer = Buffer.alloc(40);
  buffer.writeBigUInt64LE(BigInt(id), 0);
  buffer.writeBigUInt64LE(BigInt(ATTRIBUTE_CACHE_SECONDS), 24);
  return Buffer.concat([buffer, encodeAttributes(id, stat)]);
}

/** Encodes an open reply that keeps the file's page cache. */
export function openReply(handle: number): Buffer {
  const keepCache = 1 << 1;
  const buffer = Buffer.alloc(16);
  buffer.writeBigUInt64LE(BigInt(handle), 0);
  buffer.writeUInt32LE(keepCache, 8);
  return buffer;
}

export function writeReply(written: number): Buffer {
  const buffer = Buffer.alloc(8);
  buffer.writeUInt32LE(written, 0);
  return buffer;
}

export function statfsReply(stat: StatsFsBase<bigint>, isFull: boolean): Buffer {
  const buffer = Buffer.alloc(80);
  const free = isFull ? [0n, 0n] : [stat.bfree, stat.bavail];
  [stat.blocks, ...free, stat.files, stat.ffree].forEach((value, index) =>
    buffer.writeBigUInt64LE(value, index * 8),
  );
  [Number(stat.bsize), 255, Number(stat.bsize)].forEach((value, index) =>
    buffer.writeUInt32LE(value, 40 + index * 4),
  );
  return buffer;
}

/** Encodes as many `entries`, starting at `offset`, as fit in `size` bytes. */
export function direntsReply(entries: readonly DirectoryEntry[], offset: number, size: number): Buffer {
  const unknownInode = 0xffffffffn;
  const parts: Buffer[] = [];
  let left = size;
  for (let index = offset; index < entries.length; index++) {
    const { name, type } = entries[index]!;
    const bytes = Buffer.from(name);
    const buffer = Buffer.alloc((24 + bytes.length + 7) & ~7);
    if (buffer.length > left) break;
    buffer.writeBigUInt64LE(unknownInode, 0);
    buffer.writeBigUInt64LE(BigInt(index + 1), 8);
    buffer.writeUInt32LE(bytes.length, 16);
    buffer.writeUInt32LE(type, 20);
    bytes.copy(buffer, 24);
    parts.push(buffer);
    left -= buffer.length;
  }
  return Buffer.concat(parts);
}

export interface DirectoryEntry {
  readonly name: string;
  /** File type, as in the upper bits of a mode. */
  readonly type: number;
}

export const DIRECTORY_TYPE = 4;

export function direntTypeOf(entry: Dirent): number {
  if (entry.isFile()) return 8;
  if (entry.isDirectory()) return DIRECTORY_TYPE;
  return entry.isSymbolicLink() ? 10 : 0;
}
