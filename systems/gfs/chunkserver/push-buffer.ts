/**
 * Holds data that clients have pushed until its mutation is ordered (GFS paper §3.2), which separates data flow from
 * control flow. The buffer is bounded and evicts the least recently used data.
 */
import { crc32 } from '../../kit/crc32.ts';
import { cacheChecksum } from './sums.ts';

interface PushedData {
  readonly bytes: Uint8Array;
  /** The offsets of the pieces received. */
  readonly pieces: Set<number>;
  /** The number of bytes not yet received. */
  missingBytes: number;
  /** The running checksum of the prefix that arrived in order, and that prefix's length. */
  prefixChecksum: number;
  prefixLength: number;
}

export class PushBuffer {
  readonly #limit: number;
  readonly #entries = new Map<string, PushedData>();
  #bytes = 0;

  constructor(limit: number) {
    this.#limit = limit;
  }

  /** Stores one piece of a push that is `size` bytes in total. Returns the number of entries evicted. */
  storePiece(id: string, offset: number, size: number, data: Uint8Array): number {
    const entry = this.#touch(id) ?? this.#beginPush(id, size, data);
    // Ignore a duplicate piece: its data is identical, and the buffer may already be in use.
    if (!entry.pieces.has(offset)) {
      if (entry.bytes !== data) entry.bytes.set(data, offset);
      entry.pieces.add(offset);
      entry.missingBytes -= data.length;
      if (entry.prefixLength === offset) {
        entry.prefixChecksum = crc32(data, 0, data.length, entry.prefixChecksum);
        entry.prefixLength += data.length;
        if (entry.prefixLength === size) cacheChecksum(entry.bytes, entry.prefixChecksum);
      }
    }
    return this.#makeRoomFor(id);
  }

  /** Returns the complete data of a push, or undefined if any piece is missing. */
  get(id: string): Uint8Array | undefined {
    const entry = this.#touch(id);
    return entry?.missingBytes === 0 ? entry.bytes : undefined;
  }

  #beginPush(id: string, size: number, data: Uint8Array): PushedData {
    const bytes = data.length === size ? data : new Uint8Array(size);
    const entry = {
      bytes,
      pieces: new Set<number>(),
      missingBytes: size,
      prefixChecksum: 0,
      prefixLength: 0,
    };
    this.#entries.set(id, entry);
    this.#bytes += size;
    return entry;
  }

  #touch(id: string): PushedData | undefined {
    const entry = this.#entries.get(id);
    if (entry === undefined) return undefined;
    this.#entries.delete(id);
    this.#entries.set(id, entry);
    return entry;
  }

  #makeRoomFor(id: string): number {
    let evicted = 0;
    for (const [oldest, { bytes }] of this.#entries) {
      if (this.#bytes <= this.#limit || oldest === id) break;
      this.#entries.delete(oldest);
      this.#bytes -= bytes.length;
      evicted++;
    }
    return evicted;
  }
}

/** Returns the ID under which the data of one client request is pushed. */
export function pushId(client: number, seq: number): string {
  return `${client}-${seq}`;
}
