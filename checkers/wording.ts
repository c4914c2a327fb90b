/** Phrases shared by the proofs of checkers and by explanations. */

/** Formats nanoseconds since the start of the run: `12.034 s`. */
export function formatNsAsSeconds(ns: number): string {
  return `${(ns / 1e9).toFixed(3)} s`;
}

/** `a, b and c`. With more than `limit` items: `a, b, c and 7 more`. `total` counts items that are not passed, too. */
export function joinWithAnd(items: readonly string[], limit = Infinity, total = items.length): string {
  const first = items.slice(0, limit);
  const all = total > first.length ? [...first, `${total - first.length} more`] : first;
  return all.length < 2 ? all.join('') : `${all.slice(0, -1).join(', ')} and ${all.at(-1)}`;
}

export function formatOccurrenceCount(count: number): string {
  return count === 1 ? 'once' : count === 2 ? 'twice' : `${count} times`;
}
