/** Counts and lists in English. They are here because both the checkers and the harness may import this folder. */

export function formatWithCommas(n: number): string {
  // The first call of `toLocaleString` takes tens of milliseconds.
  return Number.isSafeInteger(n) ? String(n).replace(/\B(?=(\d{3})+$)/g, ',') : n.toLocaleString('en-US');
}

/** Formats a count with its noun: `1 op`, `2 ops`. */
export function plural(n: number, noun: string, suffix = 's'): string {
  return `${formatWithCommas(n)} ${noun}${n === 1 ? '' : suffix}`;
}

/** `a, b and c`. With more than `limit` items: `a, b, c and 7 more`. `total` counts items that are not passed, too. */
export function joinWithAnd(items: readonly string[], limit = Infinity, total = items.length): string {
  const first = items.slice(0, limit);
  const all = total > first.length ? [...first, `${total - first.length} more`] : first;
  return all.length < 2 ? all.join('') : `${all.slice(0, -1).join(', ')} and ${all.at(-1)}`;
}
