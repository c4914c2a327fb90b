/**
 * Small byte arrays, cut from shared slabs. An array with a buffer of its own costs an allocation outside the heap and a
 * visit by the garbage collector, and a simulated run makes hundreds of them.
 */
const SLAB = 1 << 16;
const LARGEST = SLAB / 8;

let slab = new ArrayBuffer(SLAB);
let used = 0;

/** Zeroed, and never handed out twice. Its `buffer` may hold other arrays: don't transfer it. */
export function allocateBytes(length: number): Uint8Array {
  if (length > LARGEST) return new Uint8Array(length);
  if (used + length > SLAB) {
    slab = new ArrayBuffer(SLAB);
    used = 0;
  }
  const bytes = new Uint8Array(slab, used, length);
  used += length;
  return bytes;
}
