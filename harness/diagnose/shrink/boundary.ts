/**
 * Bisects with experiments. Returns an index at which `isAfter` is false, and after which it is true. It must be false at `low` and true at `high`,
 * where it is not called. With `isNear`, small indices are tried first.
 */
export async function findBoundary(
  low: number,
  high: number,
  isAfter: (index: number) => Promise<boolean>,
  isNear = false,
): Promise<number> {
  for (let stride = isNear ? 1 : Infinity; high - low > 1; stride *= 4) {
    const middle = Math.min(low + stride, (low + high) >> 1);
    if (await isAfter(middle)) high = middle;
    else low = middle;
  }
  return low;
}
