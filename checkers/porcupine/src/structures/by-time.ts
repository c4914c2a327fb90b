/**
 * Insertion sort for nearly sorted input, such as recorded operations. Works in one array without a comparator, and
 * falls back to the built-in sort if the input is far from sorted.
 */

/** Average number of moves per item above which the built-in sort is cheaper. */
const MAX_MOVES_PER_ITEM = 16;

/** Sorts `items` by `time[item]`. The sort is in place and stable. */
export function sortByTime(items: Int32Array, time: Float64Array): void {
  let steps = MAX_MOVES_PER_ITEM * items.length;
  for (let i = 1; i < items.length; i++) {
    const item = items[i]!;
    const at = time[item]!;
    let hole = i;
    while (hole > 0 && time[items[hole - 1]!]! > at) {
      items[hole] = items[hole - 1]!;
      hole--;
    }
    items[hole] = item;
    steps -= i - hole;
    if (steps < 0) {
      items.sort((a, b) => (time[a] === time[b] ? 0 : time[a]! - time[b]!));
      return;
    }
  }
}
