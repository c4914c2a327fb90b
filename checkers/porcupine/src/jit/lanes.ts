/** Bit sets of lanes, with 32 lanes per word. A lane is a slot number that no two concurrent operations share. */

export function has(lanes: Int32Array, lane: number): boolean {
  return (lanes[lane >> 5]! & (1 << (lane & 31))) !== 0;
}

/** Returns the lowest lane in `lanes`, which is word number `word` of a set. */
export function lowest(word: number, lanes: number): number {
  return word * 32 + 31 - Math.clz32(lanes & -lanes);
}
