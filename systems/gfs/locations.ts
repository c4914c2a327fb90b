/**
 * The client's cache of chunk locations (GFS paper §2.3). An entry is dropped when it expires or turns out to be wrong.
 */
import type { Location } from './requests.ts';

/** The cache size. The oldest entry is evicted. */
const MAX_LOCATIONS = 10_000;

/** The location of a chunk that exists. */
export type ChunkLocation = Location & { readonly handle: number };

export class Locations {
  readonly #cacheTtl: number;
  readonly #now: () => number;
  readonly #cache = new Map<string, { readonly location: ChunkLocation; readonly expiresAt: number }>();

  constructor(cacheFor: number, now: () => number) {
    this.#cacheTtl = cacheFor;
    this.#now = now;
  }

  /** With `isForWriting`, returns only a location that was looked up for writing. */
  get(path: string, index: number, isForWriting: boolean): ChunkLocation | undefined {
    const key = `${index} ${path}`;
    const found = this.#cache.get(key);
    if (found === undefined) return undefined;
    if (this.#now() >= found.expiresAt) {
      this.#cache.delete(key);
      return undefined;
    }
    // A chunk shared with a snapshot must be copied before a write, and only the master knows which are shared.
    return isForWriting && !this.#writableKeys.has(key) ? undefined : found.location;
  }

  put(path: string, chunkLocation: ChunkLocation, isForWriting: boolean): void {
    const key = `${chunkLocation.index} ${path}`;
    this.forget(path, chunkLocation.index);
    this.#cache.set(key, { location: chunkLocation, expiresAt: this.#now() + this.#cacheTtl });
    if (isForWriting) this.#writableKeys.add(key);
    if (this.#cache.size > MAX_LOCATIONS) {
      const oldest = this.#cache.keys().next().value!;
      this.#cache.delete(oldest);
      this.#writableKeys.delete(oldest);
    }
  }

  forget(path: string, index: number): void {
    const key = `${index} ${path}`;
    this.#cache.delete(key);
    this.#writableKeys.delete(key);
  }

  readonly #writableKeys = new Set<string>();
}
