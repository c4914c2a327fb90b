/**
 * Arena for the typed arrays of a check, reused by the next check. Fresh arrays would trigger garbage collection, which
 * traverses the whole history and takes longer than the check itself.
 *
 * Some arrays live until the check ends. Most live only while one partition is checked.
 */
export class ScratchArena {
  #buffer: ArrayBuffer;
  #usedBytes = 0;
  /** Bytes below this offset stay allocated until the check ends. */
  #retainedBytes = 0;
  #leaseNumber = 0;

  /** `bytes` is the initial capacity. The arena grows if necessary. */
  constructor(bytes: number) {
    this.#buffer = new ArrayBuffer(Math.max(bytes, 1024));
  }

  get bytes(): number {
    return this.#buffer.byteLength;
  }

  /** Protects all allocations so far from being freed by `begin`. */
  retainAll(): void {
    this.#retainedBytes = this.#usedBytes;
  }

  /** Frees all allocations not protected by `retainAll`. The freed arrays must not be used afterwards. */
  begin(): void {
    this.#usedBytes = this.#retainedBytes;
    this.#leaseNumber++;
  }

  /** Frees all allocations. */
  clear(): void {
    this.#retainedBytes = 0;
    this.begin();
  }

  /** A counter that `begin` increments. Allocated arrays remain valid while the counter is unchanged. */
  get generation(): number {
    return this.#leaseNumber;
  }

  /** Runs `work`, then frees what `work` allocated. */
  withScope<T>(work: () => T): T {
    const buffer = this.#buffer;
    const used = this.#usedBytes;
    try {
      return work();
    } finally {
      // If the arena grew during `work`, the earlier allocations are in the old buffer, so the whole new buffer is
      // free.
      this.#usedBytes = buffer === this.#buffer ? used : 0;
    }
  }

  int32(length: number, value = 0): Int32Array {
    return this.rawInt32(length).fill(value);
  }

  float64(length: number, value = 0): Float64Array {
    return this.rawFloat64(length).fill(value);
  }

  uint8(length: number): Uint8Array {
    return this.rawUint8(length).fill(0);
  }

  /** Allocates an uninitialized array. The caller must write every element. */
  rawInt32(length: number): Int32Array {
    const at = this.#allocate(Int32Array.BYTES_PER_ELEMENT * length);
    return new Int32Array(this.#buffer, at, length);
  }

  rawFloat64(length: number): Float64Array {
    const at = this.#allocate(Float64Array.BYTES_PER_ELEMENT * length);
    return new Float64Array(this.#buffer, at, length);
  }

  rawUint8(length: number): Uint8Array {
    const at = this.#allocate(length);
    return new Uint8Array(this.#buffer, at, length);
  }

  /** Allocates `bytes` and returns the offset. May replace `#buffer`. */
  #allocate(bytes: number): number {
    if (this.#usedBytes + bytes > this.#buffer.byteLength) {
      // Nothing is copied: arrays that were already allocated keep referring to the old buffer.
      this.#buffer = new ArrayBuffer(Math.max(2 * this.#buffer.byteLength, bytes));
      this.#usedBytes = 0;
      this.#retainedBytes = 0;
    }
    const at = this.#usedBytes;
    // Align to 8 bytes, since the next array may hold doubles.
    this.#usedBytes += (bytes + 7) & ~7;
    return at;
  }
}

/** The arena of the previous check, unless it has been garbage collected. */
let previousScratch: WeakRef<ScratchArena> | undefined;

/** Runs `work` with an arena. `bytes` is the estimated capacity needed. */
export function runWithScratchArena<T>(bytes: number, work: (scratch: ScratchArena) => T): T {
  const found = previousScratch?.deref();
  const scratch = found && found.bytes >= bytes ? found : new ScratchArena(bytes);
  // A nested check gets its own arena.
  previousScratch = undefined;
  try {
    return work(scratch);
  } finally {
    scratch.clear();
    previousScratch = new WeakRef(scratch);
  }
}
