/**
 * Allocates small byte arrays from shared slabs. An array with its own buffer costs an off-heap allocation and garbage
 * collector work, and a simulated run creates hundreds of arrays.
 */
const SLAB_BYTES = 1 << 16;
const MAX_SLAB_ALLOCATION = SLAB_BYTES / 8;

let slab = new ArrayBuffer(SLAB_BYTES);
let usedBytes = 0;

/** Returns zeroed bytes that are never reused. The `buffer` may be shared with other arrays: do not transfer it. */
export function allocateBytes(length: number): Uint8Array {
  if (length > MAX_SLAB_ALLOCATION) return new Uint8Array(length);
  if (usedBytes + length > SLAB_BYTES) {
    slab = new ArrayBuffer(SLAB_BYTES);
    usedBytes = 0;
  }
  const bytes = new Uint8Array(slab, usedBytes, length);
  usedBytes += length;
  return bytes;
}
