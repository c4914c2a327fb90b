/**
 * A hash map from pairs of small integers to integers, for millions of lookups. Uses open addressing in one array, with
 * no allocation per entry.
 */
const EMPTY_KEY = -1;
/** Array entries per slot: the two keys and the value. */
const SLOT_SIZE = 3;

/** What `get` returns for a pair that has no entry. */
export const NO_ENTRY = -2;

/** Maps pairs of integers to integers. The first number of a pair must not be negative. */
export class IntPairMap {
  #slots = new Int32Array(SLOT_SIZE << 6).fill(EMPTY_KEY);
  #mask = (1 << 6) - 1;
  #count = 0;

  get bytes(): number {
    return this.#slots.byteLength;
  }

  get(a: number, b: number): number {
    const slots = this.#slots;
    for (let slot = hash(a, b) & this.#mask; ; slot = (slot + 1) & this.#mask) {
      const at = slot * SLOT_SIZE;
      if (slots[at] === a && slots[at + 1] === b) return slots[at + 2]!;
      if (slots[at] === EMPTY_KEY) return NO_ENTRY;
    }
  }

  /** Adds an entry for a pair that has none yet. */
  add(a: number, b: number, to: number): void {
    if (++this.#count * 2 > this.#mask) this.#grow();
    this.#insertPair(a, b, to);
  }

  #insertPair(a: number, b: number, to: number): void {
    let slot = hash(a, b) & this.#mask;
    while (this.#slots[slot * SLOT_SIZE] !== EMPTY_KEY) slot = (slot + 1) & this.#mask;
    this.#slots[slot * SLOT_SIZE] = a;
    this.#slots[slot * SLOT_SIZE + 1] = b;
    this.#slots[slot * SLOT_SIZE + 2] = to;
  }

  #grow(): void {
    const old = this.#slots;
    this.#slots = new Int32Array(old.length * 4).fill(EMPTY_KEY);
    this.#mask = (this.#mask + 1) * 4 - 1;
    for (let at = 0; at < old.length; at += SLOT_SIZE)
      if (old[at] !== EMPTY_KEY) this.#insertPair(old[at]!, old[at + 1]!, old[at + 2]!);
  }
}

function hash(a: number, b: number): number {
  const mixed = Math.imul(Math.imul(a, 0x9e3779b1) ^ (b + 1), 0x85ebca77);
  return mixed ^ (mixed >>> 15);
}
