/** Returns a copy of `items` with room for twice as many. */
export function growInt32Array(items: Int32Array): Int32Array<ArrayBuffer> {
  const larger = new Int32Array(2 * items.length);
  larger.set(items);
  return larger;
}
