/** Detects the kinds of failure that appear while an exploration runs. */
import type { FailureGroup, Failures } from '../../explore/failures.ts';

/** Returns a function that calls `onKind` once for each group of the failures that it is given. */
export function newKinds(onKind: (group: FailureGroup) => void): (failures: Failures) => void {
  const seen = new Set<string>();
  let count = 0;
  return (failures) => {
    // This runs after every seed, so sort the groups only if a failure was added.
    if (failures.count === count) return;
    count = failures.count;
    for (const group of failures.groups) {
      const name = `${group.checker} ${group.kind}`;
      if (seen.has(name)) continue;
      seen.add(name);
      onKind(group);
    }
  };
}
