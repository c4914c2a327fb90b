/**
 * The set of visited configurations, with a test for whether one of them covers (can do everything of) a new one.
 *
 * A configuration at event `e` is (state, D, K, spent). `spent` counts the operations of unknown outcome that took
 * effect. D is the set of pending operations of known outcome that are linearized. K, disjoint from D, is the set of
 * operations that may each independently count as linearized or pending, so one configuration represents all those
 * cases. A covers B if every case of B is a case of A (each operation is in A's K, in both D sets, or in neither D nor
 * K of both) and A spent no more than B. For a read-only operation, linearized is better than pending, so A may have
 * linearized more of those.
 *
 * Entries are located by the hash of (e, state) and compared exactly.
 */
import type { Budget } from '../budget.ts';
import type { MultisetTable } from './spent.ts';

const HEADER_SIZE = 4;
/** Maximum comparisons per lookup. Giving up early causes repeated work, never a wrong verdict. */
const MAX_COMPARISONS = 4096;

export class Memo {
  readonly #wordsPerSet: number;
  readonly #entrySize: number;
  readonly #multisetTable: MultisetTable;
  readonly #budget: Budget;
  /** Entry layout: e, state, spent, offset of the next entry in the bucket, then the words of D and of K. */
  #entries: Int32Array;
  #bucketHeads = new Int32Array(1 << 10).fill(-1);
  #usedLength = 0;
  #count = 0;

  constructor(words: number, spent: MultisetTable, budget: Budget) {
    this.#budget = budget;
    this.#wordsPerSet = words;
    this.#entrySize = HEADER_SIZE + 2 * words;
    this.#multisetTable = spent;
    this.#entries = new Int32Array(this.#entrySize << 8);
  }

  get count(): number {
    return this.#count;
  }

  get bytes(): number {
    return this.#entries.byteLength + this.#bucketHeads.byteLength;
  }

  /**
   * Returns whether a visited configuration allows every continuation that the given one allows. If not, records the
   * given configuration as visited. `pure` is the bit set of pending read-only operations.
   */
  covers(
    e: number,
    state: number,
    usedUnknownsSetId: number,
    done: Int32Array,
    maybeDone: Int32Array,
    pure: Int32Array,
  ): boolean {
    const entries = this.#entries;
    const head = this.#hashConfiguration(e, state);
    let left = MAX_COMPARISONS;
    let isCovered = false;
    for (
      let at = this.#bucketHeads[head]!;
      !isCovered && at >= 0 && left > 0;
      at = entries[at + 3]!, left--
    ) {
      if (entries[at] !== e || entries[at + 1] !== state) continue;
      isCovered =
        this.#coversConfiguration(at, done, maybeDone, pure) &&
        this.#multisetTable.isSubset(entries[at + 2]!, usedUnknownsSetId);
    }
    this.#budget.spend((MAX_COMPARISONS - left) >> 4);
    if (!isCovered) this.#add(head, e, state, usedUnknownsSetId, done, maybeDone);
    return isCovered;
  }

  #coversConfiguration(at: number, done: Int32Array, maybeDone: Int32Array, pure: Int32Array): boolean {
    const entries = this.#entries;
    const d = at + HEADER_SIZE;
    const k = d + this.#wordsPerSet;
    for (let w = 0; w < this.#wordsPerSet; w++) {
      const hisDone = entries[d + w]!;
      const differs = (hisDone ^ done[w]!) | maybeDone[w]!;
      if ((~pure[w]! & ~entries[k + w]! & differs) !== 0 || (pure[w]! & done[w]! & ~hisDone) !== 0)
        return false;
    }
    return true;
  }

  #add(
    head: number,
    e: number,
    state: number,
    usedUnknownsSetId: number,
    done: Int32Array,
    maybeDone: Int32Array,
  ): void {
    if (this.#usedLength + this.#entrySize > this.#entries.length) {
      const larger = new Int32Array(this.#entries.length * 2);
      larger.set(this.#entries);
      this.#entries = larger;
    }
    const at = this.#usedLength;
    this.#usedLength += this.#entrySize;
    this.#entries[at] = e;
    this.#entries[at + 1] = state;
    this.#entries[at + 2] = usedUnknownsSetId;
    this.#entries[at + 3] = this.#bucketHeads[head]!;
    // For one or two words, a loop is faster than `set`.
    for (let w = 0, to = at + HEADER_SIZE; w < this.#wordsPerSet; w++, to++) {
      this.#entries[to] = done[w]!;
      this.#entries[to + this.#wordsPerSet] = maybeDone[w]!;
    }
    this.#bucketHeads[head] = at;
    if (++this.#count > this.#bucketHeads.length) this.#rehash();
  }

  #rehash(): void {
    this.#bucketHeads = new Int32Array(this.#bucketHeads.length * 4).fill(-1);
    for (let at = 0; at < this.#usedLength; at += this.#entrySize) {
      const head = this.#hashConfiguration(this.#entries[at]!, this.#entries[at + 1]!);
      this.#entries[at + 3] = this.#bucketHeads[head]!;
      this.#bucketHeads[head] = at;
    }
  }

  #hashConfiguration(e: number, state: number): number {
    const mixed = Math.imul(e, 0x9e3779b1) ^ Math.imul(state + 2, 0x85ebca77);
    return (mixed ^ (mixed >>> 15)) & (this.#bucketHeads.length - 1);
  }
}
