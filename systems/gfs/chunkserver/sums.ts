/** A cache of checksums that were computed while the data arrived, so that ordering a mutation only has to write it. */
import { crc32 } from '../../kit/crc32.ts';

/** Keyed by array identity. An array must not be modified once its checksum is cached. */
const checksumCache = new WeakMap<Uint8Array, number>();

export function checksumOf(bytes: Uint8Array): number {
  return checksumCache.get(bytes) ?? crc32(bytes, 0, bytes.length);
}

/** Caches the checksum of `bytes`. */
export function cacheChecksum(bytes: Uint8Array, sum: number): void {
  checksumCache.set(bytes, sum);
}
