/** Keeps the sites of binaries on disk, by content, so that each binary is decoded once. */
import { randomBytes } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import type { Sites } from './sites.ts';

/** Increase this whenever the sites of a binary change, because seeds would otherwise depend on the cache. */
const VERSION = 1;
/** The oldest entries are removed when the cache grows beyond this many bytes. */
const MAX_SIZE = 256 * 1024 * 1024;
/** An entry is a checksum, followed by the three arrays. */
const [CHECKSUM_SIZE, BYTES_PER_SITE] = [4, 6];

export function siteCacheFolder(): string {
  return join(process.env['XDG_CACHE_HOME'] || join(homedir(), '.cache'), 'faultline', 'sites');
}

/** Returns the cached sites of the binary `id`, or else calls `find`. Works without a writable folder. */
export function cachedSites(folder: string, id: string, find: () => Sites): Sites {
  const path = join(folder, `${id}.${VERSION}`);
  const cached = ignoringFileErrors(() => parse(readFileSync(path)));
  if (cached !== undefined) return cached;
  const sites = find();
  // Writers in different sandboxes have the same process id, so the temporary name must be random.
  const temporary = `${path}.${randomBytes(8).toString('hex')}`;
  ignoringFileErrors(() => {
    // Not recursively, which would create a home folder for a user who has none.
    for (const level of [join(folder, '../..'), join(folder, '..'), folder])
      ignoringFileErrors(() => mkdirSync(level));
    writeFileSync(temporary, serialize(sites));
    renameSync(temporary, path);
    prune(folder);
  });
  return sites;
}

function serialize({ addresses, flags, bytes }: Sites): Buffer {
  const body = Buffer.concat([new Uint8Array(addresses.buffer), flags, bytes]);
  return Buffer.concat([new Uint8Array(Uint32Array.of(crc32(body)).buffer), body]);
}

/** Returns undefined if the entry is damaged. */
function parse(entry: Buffer): Sites | undefined {
  const body = new Uint8Array(entry.subarray(CHECKSUM_SIZE));
  const count = body.length / BYTES_PER_SITE;
  if (entry.length < CHECKSUM_SIZE || entry.readUInt32LE() !== crc32(body) || !Number.isInteger(count))
    return undefined;
  return {
    addresses: new Uint32Array(body.buffer, 0, count),
    flags: body.subarray(count * 4, count * 5),
    bytes: body.subarray(count * 5),
  };
}

function prune(folder: string): void {
  const entries = readdirSync(folder).flatMap((name) => {
    const status = statSync(join(folder, name), { throwIfNoEntry: false });
    return status === undefined ? [] : [{ name, size: status.size, time: status.mtimeMs }];
  });
  let total = 0;
  for (const { name, size } of entries.sort((one, other) => other.time - one.time))
    if ((total += size) > MAX_SIZE) rmSync(join(folder, name), { force: true });
}

function ignoringFileErrors<Result>(work: () => Result): Result | undefined {
  try {
    return work();
  } catch (error) {
    if (error instanceof Error && 'syscall' in error) return undefined;
    throw error;
  }
}
