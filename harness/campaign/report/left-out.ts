/** Counts the seeds that passed although a check was left out. */
import type { Omission } from '../../../checkers/omissions.ts';

export type CountedOmission = Omission & { readonly seeds: number };

/** Adds up the omissions that differ only in their nodes. */
export function sumOmissions(omissions: readonly CountedOmission[]): readonly CountedOmission[] {
  const sums = new Map<string, CountedOmission>();
  for (const omission of omissions) {
    const { check, part, reason, nodes, seeds } = omission;
    const key = JSON.stringify([check, part, reason, nodes === undefined]);
    const sum = sums.get(key);
    sums.set(key, {
      ...omission,
      ...(nodes && { nodes: [...new Set([...(sum?.nodes ?? []), ...nodes])].sort() }),
      seeds: (sum?.seeds ?? 0) + seeds,
    });
  }
  return [...sums.values()];
}

export function addOmissionsOfSeed(
  sums: readonly CountedOmission[],
  omissions: readonly Omission[],
): readonly CountedOmission[] {
  const once = (omission: Omission): CountedOmission => ({ ...omission, seeds: 1 });
  return sumOmissions([...sums, ...sumOmissions(omissions.map(once)).map(once)]);
}
