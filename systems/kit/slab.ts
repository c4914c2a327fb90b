/**
 * Allocates small byte arrays from shared slabs. An array with its own buffer costs an off-heap allocation and garbage
 * collector work, and a simulated run creates hundreds of arrays.
 */
const SLAB = 1 << 16;
const LARGEST = SLAB / 8;

let slab = new ArrayBuffer(SLAB);
let used = 0;

/** Returns zeroed bytes that are never reused. The `buffer` may be shared with other arrays: do not transfer it. */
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
