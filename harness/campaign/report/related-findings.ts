/**
 * Guesses which findings of an exploration share a cause: one that never occurred without another, and those that never
 * occurred without a power loss. A finding of one seed is too little evidence for the latter.
 */
import { hasVerdict, milderCaseOf, type FailureGroup } from './failures.ts';

interface Relation {
  readonly other: FailureGroup;
  readonly reason: 'same seeds' | 'power loss';
}

/** A frequent finding accompanies every rare one, so a coincidence counts only if it is less likely than this. */
const MAX_CHANCE = 0.1;

/** Relates a group to one that precedes it in `groups`, which are ordered by descending size. */
export function relatedFinding(
  group: FailureGroup,
  groups: readonly FailureGroup[],
  seedCount: number,
): Relation | undefined {
  if (!hasVerdict(group.checker)) return undefined;
  const larger = groups.slice(0, groups.indexOf(group));
  const companion = larger.findLast(({ count, failures }) => {
    const seeds = new Set(failures.map(({ seed }) => seed));
    const isWithin = group.failures.filter(({ seed }) => seeds.has(seed)).length === group.count;
    return isWithin && (count === group.count || (count / seedCount) ** group.count <= MAX_CHANCE);
  });
  if (companion !== undefined) return { other: companion, reason: 'same seeds' };
  const other = needsPowerLoss(group) ? larger.find(needsPowerLoss) : undefined;
  return other && { other, reason: 'power loss' };
}

function needsPowerLoss({ count, failures }: FailureGroup): boolean {
  return (
    count > 1 &&
    failures[0]?.restart === 'power-loss' &&
    failures.every((one) => milderCaseOf(one) === undefined)
  );
}
