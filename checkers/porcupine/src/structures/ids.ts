/**
 * Finds an operation's position by id. Ids are usually indices into one recording. Dense ids (a whole history) use a
 * lookup table and sparse ids (part of a history) use a sorted array, both faster than a Map. Other ids use a Map.
 */
import type { Operation } from '../model.ts';

/** Returned by `find` if no operation has the id. */
export const UNKNOWN_ID = -1;
/** Maximum number of table entries per operation. */
const MAX_ENTRIES_PER_OPERATION = 16;

export interface IdIndex {
  /** The position of the operation, or `UNKNOWN_ID`. */
  find(id: number): number;
}

/** Builds the index. If an id is repeated, `find` returns the last operation with that id. */
export function buildIdIndex(operations: readonly Operation[]): IdIndex {
  const { lowest, range } = computeIdRange(operations);
  if (!(range > 0)) return new MappedIds(operations);
  if (range <= MAX_ENTRIES_PER_OPERATION * operations.length) return new DenseIds(operations, lowest, range);
  return range * operations.length <= Number.MAX_SAFE_INTEGER
    ? new SortedIds(operations, lowest)
    : new MappedIds(operations);
}

/** Returns the lowest id and the size of the id range. The range is NaN if any id is not an integer. */
function computeIdRange(operations: readonly Operation[]): {
  readonly lowest: number;
  readonly range: number;
} {
  const span = new IdRange();
  for (const { id } of operations) span.add(id);
  return span;
}

class IdRange {
  lowest = Infinity;
  #highestId = -Infinity;
  #areAllIntegers = true;

  get range(): number {
    return this.#areAllIntegers ? this.#highestId - this.lowest + 1 : NaN;
  }

  add(id: number): void {
    if (id < this.lowest) this.lowest = id;
    if (id > this.#highestId) this.#highestId = id;
    this.#areAllIntegers &&= Number.isSafeInteger(id);
  }
}

/** Returns the first id that occurs more than once, or undefined. */
export function findDuplicateId(ids: Float64Array): number | undefined {
  const span = new IdRange();
  for (let i = 0; i < ids.length; i++) span.add(ids[i]!);
  const { lowest, range } = span;
  if (range > 0 && range <= MAX_ENTRIES_PER_OPERATION * ids.length && areDistinct(ids, lowest, range))
    return undefined;
  // Adding 0 turns -0 into 0, matching Map key equality. NaN stays NaN.
  const sorted = ids.map((id) => id + 0).sort();
  const repeated = new Set(sorted.filter((id, i) => i > 0 && Object.is(id, sorted[i - 1])));
  return repeated.size === 0 ? undefined : ids.find((id) => repeated.has(id));
}

function areDistinct(ids: Float64Array, lowest: number, range: number): boolean {
  const seen = new Uint8Array(range);
  for (let i = 0; i < ids.length; i++) {
    const at = ids[i]! - lowest;
    if (seen[at] !== 0) return false;
    seen[at] = 1;
  }
  return true;
}

class DenseIds implements IdIndex {
  readonly #lowestId: number;
  /** Position plus 1, or 0 if there is no such operation. */
  readonly #positions: Int32Array;

  constructor(operations: readonly Operation[], lowest: number, range: number) {
    this.#lowestId = lowest;
    this.#positions = new Int32Array(range);
    for (let i = 0; i < operations.length; i++) this.#positions[operations[i]!.id - lowest] = i + 1;
  }

  find(id: number): number {
    return (this.#positions[id - this.#lowestId] ?? 0) - 1;
  }
}

class SortedIds implements IdIndex {
  readonly #lowestId: number;
  /** Sorted entries, each encoded as `(id - lowest) * count + position`. */
  readonly #sortedEntries: Float64Array;

  constructor(operations: readonly Operation[], lowest: number) {
    const count = operations.length;
    this.#lowestId = lowest;
    this.#sortedEntries = new Float64Array(count);
    for (let i = 0; i < count; i++) this.#sortedEntries[i] = (operations[i]!.id - lowest) * count + i;
    this.#sortedEntries.sort();
  }

  find(id: number): number {
    const row = this.#sortedEntries;
    const first = (id - this.#lowestId) * row.length;
    // Binary search for the last entry below the entries of the next id.
    let low = -1;
    let high = row.length;
    while (high - low > 1) {
      const middle = (low + high) >> 1;
      if (row[middle]! < first + row.length) low = middle;
      else high = middle;
    }
    return low >= 0 && row[low]! >= first && Number.isSafeInteger(id) ? row[low]! - first : UNKNOWN_ID;
  }
}

class MappedIds implements IdIndex {
  readonly #positions = new Map<number, number>();

  constructor(operations: readonly Operation[]) {
    for (let i = 0; i < operations.length; i++) this.#positions.set(operations[i]!.id, i);
  }

  find(id: number): number {
    return this.#positions.get(id) ?? UNKNOWN_ID;
  }
}
