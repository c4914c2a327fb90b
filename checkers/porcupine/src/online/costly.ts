/**
 * Finds the operations of unknown outcome that make a key expensive to check: those that took effect in some possible
 * configurations but not in all.
 */
import type { Configuration } from './configuration.ts';
import type { UnknownClass } from './unknown.ts';

const MAX_COSTLY_OPERATIONS = 5;

/** Returns the ids of the operations of unknown outcome that enlarge the search most, in descending order. */
export function costliestOperationIds<S>(configurations: readonly Configuration<S>[]): readonly number[] {
  const counts = new Map<UnknownClass<S>, number>();
  for (const { usedUnknowns } of configurations)
    for (const one of new Set(usedUnknowns)) counts.set(one, (counts.get(one) ?? 0) + 1);
  return [...counts]
    .filter(([, count]) => count < configurations.length)
    .sort(([, a], [, b]) => b - a)
    .slice(0, MAX_COSTLY_OPERATIONS)
    .map(([{ exampleId }]) => exampleId);
}
