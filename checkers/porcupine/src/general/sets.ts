/**
 * Interned sets of small integers: equal sets have the same number. A set is a binary tree over 32-bit words, and equal
 * subtrees are shared. Adding an item creates at most one node per tree level, regardless of the set's size.
 */
import { growInt32Array } from '../structures/grow.ts';
import { NO_ENTRY, IntPairMap } from '../structures/pairs.ts';

export const EMPTY_SET = 0;

export class InternedBitSets {
  /** The children of each node. A leaf stores its word in `#leftChildren`. Node 0 is the empty set at any depth. */
  #leftChildren = new Int32Array(1 << 8);
  #rightChildren = new Int32Array(1 << 8);
  #count = 1;
  readonly #nodes = new IntPairMap();
  readonly #leaves = new IntPairMap();
  readonly #depth: number;

  /** Items must be less than `size`. */
  constructor(size: number) {
    let depth = 0;
    while (32 << depth < size) depth++;
    this.#depth = depth;
  }

  get bytes(): number {
    return this.#leftChildren.byteLength * 2 + this.#nodes.bytes + this.#leaves.bytes;
  }

  add(set: number, item: number): number {
    return this.#add(set, item, this.#depth);
  }

  /** Returns whether `a` is a subset of `b`. */
  isSubset(a: number, b: number): boolean {
    return this.#isSubset(a, b, this.#depth);
  }

  #add(set: number, item: number, depth: number): number {
    const left = this.#leftChildren[set]!;
    if (depth === 0) return this.#internLeaf(left | (1 << (item & 31)));
    const right = this.#rightChildren[set]!;
    const isRight = ((item >> (4 + depth)) & 1) === 1;
    return isRight
      ? this.#internNode(left, this.#add(right, item, depth - 1))
      : this.#internNode(this.#add(left, item, depth - 1), right);
  }

  #isSubset(a: number, b: number, depth: number): boolean {
    if (a === b || a === EMPTY_SET) return true;
    if (b === EMPTY_SET) return false;
    if (depth === 0) return (this.#leftChildren[a]! & ~this.#leftChildren[b]!) === 0;
    return (
      this.#isSubset(this.#leftChildren[a]!, this.#leftChildren[b]!, depth - 1) &&
      this.#isSubset(this.#rightChildren[a]!, this.#rightChildren[b]!, depth - 1)
    );
  }

  #internLeaf(word: number): number {
    const high = word >>> 16;
    const low = word & 0xffff;
    const existing = this.#leaves.get(high, low);
    if (existing !== NO_ENTRY) return existing;
    const leaf = this.#createNode(word, 0);
    this.#leaves.add(high, low, leaf);
    return leaf;
  }

  #internNode(left: number, right: number): number {
    const existing = this.#nodes.get(left, right);
    if (existing !== NO_ENTRY) return existing;
    const node = this.#createNode(left, right);
    this.#nodes.add(left, right, node);
    return node;
  }

  #createNode(left: number, right: number): number {
    if (this.#count === this.#leftChildren.length) {
      this.#leftChildren = growInt32Array(this.#leftChildren);
      this.#rightChildren = growInt32Array(this.#rightChildren);
    }
    this.#leftChildren[this.#count] = left;
    this.#rightChildren[this.#count] = right;
    return this.#count++;
  }
}
