/** Keeps the sites of binaries on disk, by content, so that each binary is decoded once. */
import { createHash, randomBytes } from 'node:crypto';
import {
  closeSync,
  fstatSync,
  mkdirSync,
  openSync,
  readlinkSync,
  utimesSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { basename, join } from 'node:path';
import { crc32 } from 'node:zlib';
import { announceSlowStep } from '../../platform/node/slow-steps.ts';
import { userCacheFolder } from '../../platform/os/cache-folder.ts';
import { arch } from '../arch/index.ts';
import type { Sites } from './sites.ts';

/** Increase this whenever the sites or the code map of a binary change, because seeds would otherwise depend on the cache. */
const CACHE_VERSION = 7;
/** The entries that were used longest ago are removed beyond this many bytes. */
const MAX_CACHE_BYTES = 1024 * 1024 * 1024;
/** Analyzing a file of this size takes seconds, and hashing it takes longer than reading the cache. */
const LARGE_FILE_BYTES = 16 * 1024 * 1024;
/** Two changes within one tick of a file system's clock leave the same time, so a younger file has no identity yet. */
const SETTLED_MS = 2000;
/** An entry is a checksum, followed by its body. For sites, that is the three arrays. */
const CHECKSUM_SIZE = 4;
const BYTES_PER_SITE = 5 + arch.breakpoint.instruction.length;

let lockFile: ((fd: number) => void) | undefined;

/** With `lock`, which waits for an exclusive lock, a large file is analyzed by one tracer while the others wait. */
export function useCacheLock(lock: (fd: number) => void): void {
  lockFile = lock;
}

export function siteCacheFolder(): string {
  return join(userCacheFolder(), 'faultline', 'sites');
}

/** Returns the cached sites of the binary `id`, or else calls `find`. */
export function cachedSites(folder: string, id: string, find: () => Sites, source?: number): Sites {
  const serialized = ({ addresses, flags, bytes }: Sites): Buffer =>
    Buffer.concat([new Uint8Array(addresses.buffer), flags, bytes]);
  const body = new Uint8Array(cachedBytes(folder, id, () => serialized(find()), source));
  const count = body.length / BYTES_PER_SITE;
  return {
    addresses: new Uint32Array(body.buffer, 0, count),
    flags: body.subarray(count * 4, count * 5),
    bytes: body.subarray(count * 5),
  };
}

/** Returns a digest of the open file `fd`. That of a large file is cached by the file's identity and the time of its last change. */
export function cachedDigest(folder: string, fd: number, kind: string, compute: () => string): string {
  const { dev, ino, size, mtimeNs, ctimeNs, ctimeMs } = fstatSync(fd, { bigint: true });
  if (size < LARGE_FILE_BYTES || Date.now() - Number(ctimeMs) < SETTLED_MS) return compute();
  const identity = createHash('sha1').update([dev, ino, size, mtimeNs, ctimeNs].join()).digest('hex');
  return cachedBytes(folder, `${identity}.${kind}`, () => Buffer.from(compute())).toString();
}

/**
 * Returns the entry `name`, or calls `make` if it is missing or damaged. Works without a writable folder. `source` is the
 * open file that `make` analyzes, which is announced if it is large.
 */
export function cachedBytes(folder: string, name: string, make: () => Buffer, source?: number): Buffer {
  const path = join(folder, `${name}.${CACHE_VERSION}`);
  const cached = readEntry(path);
  if (cached !== undefined) return cached;
  // Not recursively, which would create a home folder for a user who has none.
  for (const level of [join(folder, '../..'), join(folder, '..'), folder])
    ignoringFileErrors(() => mkdirSync(level));
  const size = source === undefined ? 0 : fstatSync(source).size;
  if (size < LARGE_FILE_BYTES) return writeEntry(folder, path, make());
  const program = basename(ignoringFileErrors(() => readlinkSync(`/proc/self/fd/${source}`)) ?? 'a program');
  const lock = ignoringFileErrors(() => openSync(`${path}.lock`, 'a'));
  const outlook =
    lock === undefined
      ? `the result cannot be cached in ${folder}`
      : 'later runs of this build use the result';
  announceSlowStep(`analyzing ${program} (${Math.round(size / 1e6)} MB); ${outlook}`);
  try {
    if (lock !== undefined) lockFile?.(lock);
    return readEntry(path) ?? writeEntry(folder, path, make());
  } finally {
    ignoringFileErrors(() => rmSync(`${path}.lock`));
    if (lock !== undefined) closeSync(lock);
  }
}

function readEntry(path: string): Buffer | undefined {
  const entry = ignoringFileErrors(() => readFileSync(path)) ?? Buffer.alloc(0);
  const body = entry.subarray(CHECKSUM_SIZE);
  if (entry.length < CHECKSUM_SIZE || entry.readUInt32LE() !== crc32(body)) return undefined;
  ignoringFileErrors(() => utimesSync(path, new Date(), new Date()));
  return body;
}

function writeEntry(folder: string, path: string, body: Buffer): Buffer {
  // Writers in different sandboxes have the same process id, so the temporary name must be random.
  const temporary = `${path}.${randomBytes(8).toString('hex')}`;
  ignoringFileErrors(() => {
    writeFileSync(temporary, Buffer.concat([new Uint8Array(Uint32Array.of(crc32(body)).buffer), body]));
    renameSync(temporary, path);
    pruneCache(folder);
  });
  return body;
}

function pruneCache(folder: string): void {
  const entries = readdirSync(folder).flatMap((name) => {
    const status = statSync(join(folder, name), { throwIfNoEntry: false });
    return status === undefined ? [] : [{ name, size: status.size, time: status.mtimeMs }];
  });
  let total = 0;
  for (const { name, size } of entries.sort((one, other) => other.time - one.time))
    if ((total += size) > MAX_CACHE_BYTES) rmSync(join(folder, name), { force: true });
}

function ignoringFileErrors<Result>(work: () => Result): Result | undefined {
  try {
    return work();
  } catch (error) {
    if (error instanceof Error && 'syscall' in error) return undefined;
    throw error;
  }
}
