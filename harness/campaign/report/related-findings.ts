/**
 * Guesses which findings of an exploration share a cause: a crash and a failed restart with the same message, one that never
 * occurred without another, and those that never occurred without a power loss. One seed is too little evidence for the last.
 */
import { kindWithoutFunction } from '../../../checkers/run/crashes/crashing-function.ts';
import { CRASH_PREFIX } from '../../../checkers/run/crashes/exits.ts';
import { signatureOf } from '../../judge/findings/finding.ts';
import { hasVerdict, milderCaseOf, type FailureGroup, type Relation } from './failures.ts';

/** Completes the sentence "This may share a cause with X:". */
export const RELATION_EVIDENCE: Record<Relation['reason'], string> = {
  'same crash': 'the node ended with the same message',
  'same seeds': 'it never occurred without that',
  'power loss': 'neither occurred without a power loss',
};

/** A frequent finding accompanies every rare one, so a coincidence counts only if it is less likely than this. */
const MAX_CHANCE = 0.1;

/** Relates each group to one that precedes it, if possible. `groups` are ordered by descending size. */
export function withRelations(groups: readonly FailureGroup[], seedCount: number): readonly FailureGroup[] {
  return groups.map((group) => {
    const { mayShareCauseWith: _, ...fields } = group;
    const relation = relatedFinding(group, groups, seedCount);
    return relation === undefined ? fields : { ...fields, mayShareCauseWith: relation };
  });
}

function relatedFinding(
  group: FailureGroup,
  groups: readonly FailureGroup[],
  seedCount: number,
): Relation | undefined {
  if (!hasVerdict(group.checker)) return undefined;
  const larger = groups.slice(0, groups.indexOf(group));
  const twin = larger.find((other) => endsWithCrashOf(group, other) || endsWithCrashOf(other, group));
  if (twin !== undefined) return { signature: signatureOf(twin), reason: 'same crash' };
  // Any finding that is at least as rare would have been as striking a companion.
  const chanceOfCompany = (maxCount: number): number =>
    larger.reduce((sum, { count }) => sum + (count <= maxCount ? (count / seedCount) ** group.count : 0), 0);
  const companion = larger.findLast(({ count, failures }) => {
    const seeds = new Set(failures.map(({ seed }) => seed));
    const isWithin = group.failures.filter(({ seed }) => seeds.has(seed)).length === group.count;
    return isWithin && (count === group.count || chanceOfCompany(count) <= MAX_CHANCE);
  });
  if (companion !== undefined) return { signature: signatureOf(companion), reason: 'same seeds' };
  const other = needsPowerLoss(group) ? larger.find(needsPowerLoss) : undefined;
  return other && { signature: signatureOf(other), reason: 'power loss' };
}

/** One crash has two signatures if it sometimes counts as a failed restart. */
function endsWithCrashOf(restart: FailureGroup, crash: FailureGroup): boolean {
  return (
    restart.checker === 'nodes' &&
    crash.checker === 'nodes' &&
    crash.kind.startsWith(CRASH_PREFIX) &&
    [restart.kind, kindWithoutFunction(restart.kind)].some((kind) =>
      kind.endsWith(`: ${crash.kind.slice(CRASH_PREFIX.length)}`),
    )
  );
}

function needsPowerLoss({ count, failures }: FailureGroup): boolean {
  return (
    count > 1 &&
    failures[0]?.restart === 'power-loss' &&
    failures.every((one) => milderCaseOf(one) === undefined)
  );
}
