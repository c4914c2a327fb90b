/** Detects the kinds of failure that appear while an exploration runs. */
import { milderCaseOf, type Failure, type FailureGroup, type Failures } from './failures.ts';

/**
 * Returns a function that calls `onKind` for the first seed of each group of the failures that it is given, and again
 * for a seed that is the group's first without a power loss, or without any restart.
 */
export function createFailureKindListener(
  onKind: (group: FailureGroup, failure: Failure) => void,
): (failures: Failures) => void {
  const seen = new Set<Failure>();
  let count = 0;
  return (failures) => {
    // This runs after every seed, so sort the groups only if a failure was added.
    if (failures.count === count) return;
    count = failures.count;
    for (const group of failures.groups) {
      for (const [place, failure] of group.failures.entries()) {
        if ((place > 0 && milderCaseOf(failure) === undefined) || seen.has(failure)) continue;
        seen.add(failure);
        onKind(group, failure);
      }
    }
  };
}
