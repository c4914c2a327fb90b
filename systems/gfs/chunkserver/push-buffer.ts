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
  missing: number;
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
  put(id: string, offset: number, size: number, data: Uint8Array): number {
    const held = this.#touch(id) ?? this.#beginPush(id, size, data);
    // Ignore a duplicate piece: its data is identical, and the buffer may already be in use.
    if (!held.pieces.has(offset)) {
      if (held.bytes !== data) held.bytes.set(data, offset);
      held.pieces.add(offset);
      held.missing -= data.length;
      if (held.prefixLength === offset) {
        held.prefixChecksum = crc32(data, 0, data.length, held.prefixChecksum);
        held.prefixLength += data.length;
        if (held.prefixLength === size) cacheChecksum(held.bytes, held.prefixChecksum);
      }
    }
    return this.#makeRoomFor(id);
  }

  /** Returns the complete data of a push, or undefined if any piece is missing. */
  get(id: string): Uint8Array | undefined {
    const held = this.#touch(id);
    return held?.missing === 0 ? held.bytes : undefined;
  }

  #beginPush(id: string, size: number, data: Uint8Array): PushedData {
    const bytes = data.length === size ? data : new Uint8Array(size);
    const held = { bytes, pieces: new Set<number>(), missing: size, prefixChecksum: 0, prefixLength: 0 };
    this.#entries.set(id, held);
    this.#bytes += size;
    return held;
  }

  #touch(id: string): PushedData | undefined {
    const held = this.#entries.get(id);
    if (held === undefined) return undefined;
    this.#entries.delete(id);
    this.#entries.set(id, held);
    return held;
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
