/**
 * Interned multisets that count, by class (group with the same effect), the operations of unknown outcome that a search
 * configuration has *spent* (linearized). Those operations may take effect at any later time, so of two otherwise equal
 * configurations, the one that spent no more of each class can do anything the other can. `isSubset` tests that order.
 *
 * All multisets are stored consecutively in one array, because a hundred thousand separate objects would burden the
 * garbage collector. They are located by hash and compared exactly.
 */
import { growInt32Array } from '../structures/grow.ts';
import { scatterHash } from '../models/hash.ts';
import { NO_ENTRY, IntPairMap } from '../structures/pairs.ts';

export const EMPTY_MULTISET = 0;

/** Header of each multiset: end offset, total count and hash. A multiset starts at the end of the previous one. */
const HEADER_SIZE = 3;
const TOTAL_OFFSET = 1;
const HASH_OFFSET = 2;

export class MultisetTable {
  /** Each multiset as (class, count) pairs, in ascending class order. */
  #classCounts = new Int32Array(1 << 8);
  #headers = new Int32Array(HEADER_SIZE << 5);
  #size = 1;
  /** Hash table of multiset numbers. The empty multiset is never looked up, so its number marks an empty slot. */
  #hashTable = new Int32Array(1 << 6);
  /** Cache for `addOperation`, keyed by (multiset, class). */
  readonly #additionCache = new IntPairMap();

  get bytes(): number {
    const { byteLength } = this.#classCounts;
    return byteLength + this.#headers.byteLength + this.#hashTable.byteLength + this.#additionCache.bytes;
  }

  /** Returns the number of multiset `id` with one more operation of class `classNumber`. */
  addOperation(id: number, classNumber: number): number {
    const cached = this.#additionCache.get(id, classNumber);
    if (cached !== NO_ENTRY) return cached;
    const next = this.#intern(id, classNumber);
    this.#additionCache.add(id, classNumber, next);
    return next;
  }

  /** Returns whether `subset` is a sub-multiset of `superset`. */
  isSubset(subset: number, superset: number): boolean {
    if (subset === superset || subset === EMPTY_MULTISET) return true;
    // A different multiset can be contained in `superset` only if its total count is smaller.
    if (
      this.#headers[HEADER_SIZE * subset + TOTAL_OFFSET]! >=
      this.#headers[HEADER_SIZE * superset + TOTAL_OFFSET]!
    )
      return false;
    const items = this.#classCounts;
    const end = this.#endOffsetOf(subset);
    const endOfMore = this.#endOffsetOf(superset);
    let j = this.#endOffsetOf(superset - 1);
    for (let i = this.#endOffsetOf(subset - 1); i < end; i += 2) {
      while (j < endOfMore && items[j]! < items[i]!) j += 2;
      if (j >= endOfMore || items[j] !== items[i] || items[j + 1]! < items[i + 1]!) return false;
    }
    return true;
  }

  #endOffsetOf(id: number): number {
    return id <= EMPTY_MULTISET ? 0 : this.#headers[HEADER_SIZE * id]!;
  }

  #intern(id: number, classNumber: number): number {
    const start = this.#endOffsetOf(this.#size - 1);
    const end = this.#write(start, id, classNumber);
    const hash = (this.#headers[HEADER_SIZE * id + HASH_OFFSET]! + classHash(classNumber)) | 0;
    const mask = this.#hashTable.length - 1;
    let at = scatterHash(hash) & mask;
    for (; this.#hashTable[at] !== EMPTY_MULTISET; at = (at + 1) & mask) {
      const existing = this.#hashTable[at]!;
      if (
        this.#headers[HEADER_SIZE * existing + HASH_OFFSET] === hash &&
        this.#hasSameEntries(existing, start, end)
      )
        return existing;
    }
    const number = this.#size++;
    this.#hashTable[at] = number;
    if (HEADER_SIZE * this.#size > this.#headers.length) this.#headers = growInt32Array(this.#headers);
    this.#headers[HEADER_SIZE * number] = end;
    this.#headers[HEADER_SIZE * number + TOTAL_OFFSET] = this.#headers[HEADER_SIZE * id + TOTAL_OFFSET]! + 1;
    this.#headers[HEADER_SIZE * number + HASH_OFFSET] = hash;
    if (2 * this.#size > this.#hashTable.length) this.#growHashTable();
    return number;
  }

  /** Writes multiset `id` plus one operation of class `classNumber` after all stored multisets. Returns the end offset. */
  #write(start: number, id: number, classNumber: number): number {
    let from = this.#endOffsetOf(id - 1);
    const fromEnd = this.#endOffsetOf(id);
    while (start + (fromEnd - from) + 2 > this.#classCounts.length)
      this.#classCounts = growInt32Array(this.#classCounts);
    const items = this.#classCounts;
    let to = start;
    for (; from < fromEnd && items[from]! < classNumber; from += 2) {
      items[to++] = items[from]!;
      items[to++] = items[from + 1]!;
    }
    let count = 1;
    if (from < fromEnd && items[from] === classNumber) {
      count += items[from + 1]!;
      from += 2;
    }
    items[to++] = classNumber;
    items[to++] = count;
    while (from < fromEnd) items[to++] = items[from++]!;
    return to;
  }

  #hasSameEntries(id: number, start: number, end: number): boolean {
    let at = this.#endOffsetOf(id - 1);
    if (this.#endOffsetOf(id) - at !== end - start) return false;
    for (let i = start; i < end; i++) if (this.#classCounts[i] !== this.#classCounts[at++]) return false;
    return true;
  }

  #growHashTable(): void {
    this.#hashTable = new Int32Array(2 * this.#hashTable.length);
    const mask = this.#hashTable.length - 1;
    for (let id = 1; id < this.#size; id++) {
      let at = scatterHash(this.#headers[HEADER_SIZE * id + HASH_OFFSET]!) & mask;
      while (this.#hashTable[at] !== EMPTY_MULTISET) at = (at + 1) & mask;
      this.#hashTable[at] = id;
    }
  }
}

/** Returns the contribution of one operation of the class to a multiset's hash. */
function classHash(classNumber: number): number {
  const half = Math.imul(classNumber + 1, 0x9e3779b1);
  return Math.imul(half ^ (half >>> 15), 0x2c1b3c6d);
}
