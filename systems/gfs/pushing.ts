/**
 * Pushes a client's data to a chunk's replicas before the mutation is ordered (GFS paper §3.2). Several pieces are in
 * flight at once, so each replica forwards one piece while it receives the next.
 */
import type { NodeId } from '../contract.ts';
import type { Operation } from './operation.ts';
import { PIECE_BYTES } from './pieces.ts';

/** The limit on in-flight pieces per operation, so that an ordering request does not queue behind all later data. */
const MAX_PIECES_IN_FLIGHT = 6;

/** The destination of a push. */
export interface PushTarget {
  readonly handle: number;
  readonly version: number;
  readonly primary: NodeId;
  /** Includes the primary. */
  readonly replicas: readonly NodeId[];
}

/** Limits the in-flight pieces of one operation. Further pieces wait in FIFO order. */
export class PushLimiter {
  #freeSlots = MAX_PIECES_IN_FLIGHT;
  readonly #waiters: (() => void)[] = [];

  /** Calls `start`, which sends a piece, as soon as a slot is free. */
  enter(start: () => void): void {
    if (this.#freeSlots === 0) this.#waiters.push(start);
    else {
      this.#freeSlots--;
      start();
    }
  }

  /** Releases a slot after a piece was acknowledged or failed. */
  leave(): void {
    const next = this.#waiters.shift();
    if (next === undefined) this.#freeSlots++;
    else next();
  }
}

/** The push of one mutation's data. It is over when every piece has been acknowledged or has failed. */
export class DataPush {
  readonly #target: PushTarget;
  #missingPieces: number;
  #onDone: (() => void) | undefined;

  /** `requestTimeout` is the request timeout for each piece, in ms. */
  constructor(
    operation: Operation,
    limiter: PushLimiter,
    target: PushTarget,
    id: string,
    data: Uint8Array,
    requestTimeout: number,
  ) {
    this.#target = target;
    const { primary, replicas } = target;
    const chain = replicas.filter((node) => node !== primary);
    this.#missingPieces = Math.max(1, Math.ceil(data.length / PIECE_BYTES));
    for (let offset = 0; offset === 0 || offset < data.length; offset += PIECE_BYTES) {
      const bytes = data.subarray(offset, offset + PIECE_BYTES);
      const body = { f: 'push', id, offset, size: data.length, chain, bytes };
      limiter.enter(() =>
        operation.request(primary, body, { matters: false, requestTimeout }, () => {
          limiter.leave();
          // Ignore failures here. The primary detects unresponsive replicas.
          if (--this.#missingPieces === 0) this.#onDone?.();
        }),
      );
    }
  }

  get isOver(): boolean {
    return this.#missingPieces === 0;
  }

  hasTarget({ handle, version, primary }: PushTarget): boolean {
    const target = this.#target;
    return target.handle === handle && target.version === version && target.primary === primary;
  }

  /** Calls `callback` when the push is over, which may be immediately. Replaces any earlier callback. */
  whenFinished(callback: () => void): void {
    this.#onDone = callback;
    if (this.#missingPieces === 0) callback();
  }
}
