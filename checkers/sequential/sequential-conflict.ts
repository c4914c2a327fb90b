/**
 * Finds the reads that make a history sequentially inconsistent. Removing a read-only operation only permits more
 * orders, so there is a minimal set of read-only operations that has no valid order together with all updates. The set
 * is usually small and serves as the proof.
 */

/**
 * Returns a contradictory subset of `observations` from which no element can be removed. `contradict` must hold for the
 * full set and for every superset of a contradictory set. Calls it about log n times per kept element. If a call
 * returns undefined, the result is the smallest contradictory set that is known by then.
 */
export function smallestConflict<T>(
  observations: readonly T[],
  contradict: (keptItems: ReadonlySet<T>) => boolean | undefined,
): readonly T[] {
  const keptItems: T[] = [];
  let candidates = observations;
  for (;;) {
    const enough = contradict(new Set(keptItems));
    if (enough === undefined) return [...keptItems, ...candidates];
    if (enough || candidates.length === 0) return keptItems;
    // Binary search for the shortest contradictory prefix of the candidates. Its last element is needed.
    let low = 1;
    let high = candidates.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      const fewer = contradict(new Set([...keptItems, ...candidates.slice(0, middle)]));
      if (fewer === undefined) return [...keptItems, ...candidates.slice(0, high)];
      if (fewer) high = middle;
      else low = middle + 1;
    }
    keptItems.push(candidates[high - 1]!);
    candidates = candidates.slice(0, high - 1);
  }
}
