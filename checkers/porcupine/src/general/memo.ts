/**
 * The set of visited configurations. A configuration at the k-th return is (k, state, done, spent), where `spent` is
 * the set of operations of unknown outcome that took effect. Every operation that returned earlier is linearized, no
 * operation called later is, and `done` is a bit set of the linearized known operations in between, indexed by slot (a
 * slot that no two concurrent operations share). So `done` needs one bit per concurrently open operation, regardless of
 * the history's length.
 *
 * A configuration covers an otherwise equal configuration that spent a superset of its operations of unknown outcome.
 * Those operations never have to take effect, so the first configuration can do anything the second can.
 *
 * Entries are located by hash and compared exactly.
 */
import type { Budget } from '../budget.ts';
import type { InternedBitSets } from './sets.ts';

const HEADER_SIZE = 4;
/** Maximum comparisons per lookup. Giving up early causes repeated work, never a wrong verdict. */
const MAX_COMPARISONS = 4096;

export class Memo {
  readonly #wordsPerSet: number;
  readonly #entrySize: number;
  readonly #usedUnknownSets: InternedBitSets;
  readonly #budget: Budget;
  /** Entry layout: k, state, spent, offset of the next entry in the bucket, then the words of `done`. */
  #entries: Int32Array;
  #bucketHeads = new Int32Array(1 << 10).fill(-1);
  #usedLength = 0;
  #count = 0;

  constructor(words: number, usedUnknownSets: InternedBitSets, budget: Budget) {
    this.#budget = budget;
    this.#wordsPerSet = words;
    this.#entrySize = HEADER_SIZE + words;
    this.#usedUnknownSets = usedUnknownSets;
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
   * given configuration as visited.
   */
  checkAndMarkVisited(k: number, state: number, usedUnknownsSetId: number, done: Int32Array): boolean {
    const entries = this.#entries;
    const head = this.#hashConfiguration(k, state, done, 0);
    let left = MAX_COMPARISONS;
    let isCovered = false;
    for (
      let at = this.#bucketHeads[head]!;
      !isCovered && at >= 0 && left > 0;
      at = entries[at + 3]!, left--
    ) {
      if (entries[at] !== k || entries[at + 1] !== state || !this.#hasSameDoneSet(at + HEADER_SIZE, done))
        continue;
      isCovered = this.#usedUnknownSets.isSubset(entries[at + 2]!, usedUnknownsSetId);
    }
    this.#budget.spend((MAX_COMPARISONS - left) >> 3);
    if (!isCovered) this.#add(head, k, state, usedUnknownsSetId, done);
    return isCovered;
  }

  #hasSameDoneSet(at: number, done: Int32Array): boolean {
    for (let w = 0; w < this.#wordsPerSet; w++) if (this.#entries[at + w] !== done[w]) return false;
    return true;
  }

  #add(head: number, k: number, state: number, usedUnknownsSetId: number, done: Int32Array): void {
    if (this.#usedLength + this.#entrySize > this.#entries.length) {
      const larger = new Int32Array(this.#entries.length * 2);
      larger.set(this.#entries);
      this.#entries = larger;
    }
    const at = this.#usedLength;
    this.#usedLength += this.#entrySize;
    this.#entries[at] = k;
    this.#entries[at + 1] = state;
    this.#entries[at + 2] = usedUnknownsSetId;
    this.#entries[at + 3] = this.#bucketHeads[head]!;
    for (let w = 0; w < this.#wordsPerSet; w++) this.#entries[at + HEADER_SIZE + w] = done[w]!;
    this.#bucketHeads[head] = at;
    if (++this.#count > this.#bucketHeads.length) this.#rehash();
  }

  #rehash(): void {
    const entries = this.#entries;
    this.#bucketHeads = new Int32Array(this.#bucketHeads.length * 4).fill(-1);
    for (let at = 0; at < this.#usedLength; at += this.#entrySize) {
      const head = this.#hashConfiguration(entries[at]!, entries[at + 1]!, entries, at + HEADER_SIZE);
      entries[at + 3] = this.#bucketHeads[head]!;
      this.#bucketHeads[head] = at;
    }
  }

  /** Hashes a configuration whose `done` words start at offset `from`. */
  #hashConfiguration(k: number, state: number, done: Int32Array, from: number): number {
    let mixed = Math.imul(k, 0x9e3779b1) ^ Math.imul(state, 0x85ebca77);
    for (let w = 0; w < this.#wordsPerSet; w++)
      mixed = Math.imul((mixed ^ (mixed >>> 15)) + done[from + w]!, 0xc2b2ae3d);
    return (mixed ^ (mixed >>> 15)) & (this.#bucketHeads.length - 1);
  }
}
