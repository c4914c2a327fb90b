/** Binary searches in sorted arrays of numbers. */

/** Returns the number of values less than `bound`. */
export function countBelow(ascending: ArrayLike<number>, bound: number): number {
  return countLeadingMatches(ascending, (value) => value < bound);
}

/** Returns the number of values less than or equal to `bound`. */
export function countUpTo(ascending: ArrayLike<number>, bound: number): number {
  return countLeadingMatches(ascending, (value) => value <= bound);
}

/** Returns the number of values that satisfy `holds`. Those values must all come first. */
function countLeadingMatches(ascending: ArrayLike<number>, holds: (value: number) => boolean): number {
  let low = 0;
  let high = ascending.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (holds(ascending[middle]!)) low = middle + 1;
    else high = middle;
  }
  return low;
}
