/**
 * Spreads the seeds of an exploration evenly over the variants. Random choices would leave some combinations out of a
 * campaign of a few dozen seeds.
 */

/** One choice per dimension, in the plan's order, each as `dimension=choice`. */
type VariantChoices = readonly string[];

export class VariantCounts {
  readonly #usedVariants = new Set<string>();
  /** The number of seeds whose variants begin with each prefix. */
  readonly #seedCountByPrefix = new Map<string, number>();

  add(variants: VariantChoices): void {
    for (const variant of variants) this.#usedVariants.add(variant);
    for (const prefix of prefixesOf(variants))
      this.#seedCountByPrefix.set(prefix, (this.#seedCountByPrefix.get(prefix) ?? 0) + 1);
  }

  /** Returns how many of the choices have had no seed. */
  countUnused(variants: VariantChoices): number {
    return variants.filter((variant) => !this.#usedVariants.has(variant)).length;
  }

  /**
   * Returns the items that are due next: those with the most unused choices, then with the least used choice of the first
   * dimension, then of the second dimension under that choice, and so on.
   */
  leastUsed<T extends { readonly variants: VariantChoices }>(items: readonly T[]): readonly T[] {
    const ranks = items.map(({ variants }) => [
      -this.countUnused(variants),
      ...prefixesOf(variants).map((prefix) => this.#seedCountByPrefix.get(prefix) ?? 0),
    ]);
    const best = ranks.reduce((a, b) => (compare(b, a) < 0 ? b : a));
    return items.filter((_, index) => compare(ranks[index]!, best) === 0);
  }
}

function prefixesOf(variants: VariantChoices): readonly string[] {
  return variants.map((_, index) => variants.slice(0, index + 1).join(' '));
}

/** Compares lexicographically, up to the length of the shorter list. */
function compare(a: readonly number[], b: readonly number[]): number {
  return a.map((value, index) => value - (b[index] ?? value)).find((difference) => difference !== 0) ?? 0;
}
