/** Finds the moment `during: transfer`: a node has sent many bytes on one connection without a pause, and is about to send more. */
import type { Moment } from './moment.ts';

/** The default of `Moment.bytes`. */
const TRANSFER_BYTES = 4096;
/** Writes to a connection belong to one transfer if they are at most this far apart. */
const MAX_WRITE_GAP_MS = 2;
/** Shorter writes are never split, because threads may rely on them not being interleaved. */
const ATOMIC_WRITE = 4096;

export class Transfers {
  readonly #limit: number;
  readonly #maxGap: number;
  /** The latest transfer on each connection: its size so far, and the time of its last write. */
  readonly #latest = new WeakMap<object, { readonly bytes: number; readonly at: number }>();

  /** `millisecond` is the length of one in the unit of the caller's clock. */
  constructor({ bytes = TRANSFER_BYTES }: Moment, millisecond = 1) {
    this.#limit = bytes;
    this.#maxGap = MAX_WRITE_GAP_MS * millisecond;
  }

  /** Call before each write. If it reaches the moment, returns how many of its bytes precede the moment. */
  addWrite(connection: object, length: number, now: number): number | undefined {
    const last = this.#latest.get(connection);
    const sent = last !== undefined && now - last.at <= this.#maxGap ? last.bytes : 0;
    const isSplit = length > ATOMIC_WRITE && sent + length > this.#limit;
    const isReached = isSplit || sent >= this.#limit;

    // A transfer counts once, however long it continues.
    this.#latest.set(connection, { bytes: isReached ? -Infinity : sent + length, at: now });
    return isReached ? Math.max(0, this.#limit - sent) : undefined;
  }
}
