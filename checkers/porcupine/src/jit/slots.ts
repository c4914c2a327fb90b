/** Bit sets of slots, with 32 slots per word. A slot is a number that no two concurrent operations share. */

export function hasSlot(slots: Int32Array, slot: number): boolean {
  return (slots[slot >> 5]! & (1 << (slot & 31))) !== 0;
}

/** Returns the lowest slot in `slots`, which is word number `word` of a set. */
export function lowestSlot(word: number, slots: number): number {
  return word * 32 + 31 - Math.clz32(slots & -slots);
}
