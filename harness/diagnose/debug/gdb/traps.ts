/** The breakpoints and watchpoints that gdb has inserted. */
import type { Traps, WatchedRange } from '../../../../tracer/index.ts';

/** The processor has this many debug registers. */
const MAX_WATCHES = 4;
const WATCHPOINT_TYPES = { write: 2, read: 3 } as const;

export class InsertedTraps {
  readonly #breakpoints = new Map<string, number>();
  readonly #watches = new Map<string, readonly WatchedRange[]>();

  get traps(): Traps {
    return {
      breakpoints: [...new Set(this.#breakpoints.values())].sort((one, other) => one - other),
      watches: [...this.#watches.values()].flat(),
    };
  }

  /** Serves `Z` and `z`. Returns false if the trap cannot be inserted, and undefined if its type is not supported. */
  change(isInserted: boolean, type: number, address: number, length: number): boolean | undefined {
    // gdb emulates a watchpoint for reads with one for all accesses.
    if (type === WATCHPOINT_TYPES.read) return undefined;
    const key = [type, address, length].join();
    this.#breakpoints.delete(key);
    this.#watches.delete(key);
    if (!isInserted) return true;
    if (!Number.isSafeInteger(address) || length > 8 * MAX_WATCHES) return false;
    const pieces =
      type < WATCHPOINT_TYPES.write ? [] : alignedWatches(address, length, type !== WATCHPOINT_TYPES.write);
    if (this.traps.watches.length + pieces.length > MAX_WATCHES) return false;
    if (type < WATCHPOINT_TYPES.write) this.#breakpoints.set(key, address);
    else this.#watches.set(key, pieces);
    return true;
  }
}

function alignedWatches(address: number, length: number, includesReads: boolean): WatchedRange[] {
  const size = [8, 4, 2, 1].find((candidate) => candidate <= length && address % candidate === 0);
  return size === undefined
    ? []
    : [
        { address, length: size, includesReads },
        ...alignedWatches(address + size, length - size, includesReads),
      ];
}
