/** Keeps the sites of binaries on disk, by content, so that each binary is decoded once. */
import { randomBytes } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { userCacheFolder } from '../../platform/os/cache-folder.ts';
import { arch } from '../arch/index.ts';
import type { Sites } from './sites.ts';

/** Increase this whenever the sites or the code map of a binary change, because seeds would otherwise depend on the cache. */
const CACHE_VERSION = 6;
/** The oldest entries are removed when the cache grows beyond this many bytes. */
const MAX_CACHE_BYTES = 256 * 1024 * 1024;
/** An entry is a checksum, followed by its body. For sites, that is the three arrays. */
const [CHECKSUM_SIZE, BYTES_PER_SITE] = [4, 5 + arch.breakpoint.instruction.length];

export function siteCacheFolder(): string {
  return join(userCacheFolder(), 'faultline', 'sites');
}

/** Returns the cached sites of the binary `id`, or else calls `find`. */
export function cachedSites(folder: string, id: string, find: () => Sites): Sites {
  const serialized = ({ addresses, flags, bytes }: Sites): Buffer =>
    Buffer.concat([new Uint8Array(addresses.buffer), flags, bytes]);
  const body = new Uint8Array(cachedBytes(folder, id, () => serialized(find())));
  const count = body.length / BYTES_PER_SITE;
  return {
    addresses: new Uint32Array(body.buffer, 0, count),
    flags: body.subarray(count * 4, count * 5),
    bytes: body.subarray(count * 5),
  };
}

/** Returns the entry `name`, or calls `make` if it is missing or damaged. Works without a writable folder. */
export function cachedBytes(folder: string, name: string, make: () => Buffer): Buffer {
  const path = join(folder, `${name}.${CACHE_VERSION}`);
  const entry = ignoringFileErrors(() => readFileSync(path)) ?? Buffer.alloc(0);
  const cached = entry.subarray(CHECKSUM_SIZE);
  if (entry.length >= CHECKSUM_SIZE && entry.readUInt32LE() === crc32(cached)) return cached;
  const body = make();
  // Writers in different sandboxes have the same process id, so the temporary name must be random.
  const temporary = `${path}.${randomBytes(8).toString('hex')}`;
  ignoringFileErrors(() => {
    // Not recursively, which would create a home folder for a user who has none.
    for (const level of [join(folder, '../..'), join(folder, '..'), folder])
      ignoringFileErrors(() => mkdirSync(level));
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
