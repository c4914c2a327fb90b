/** Words the caveats of the final steps that could not be performed, or not for all nodes. */
import type { Caveat, Excuse } from '../../../../checkers/caveats.ts';
import type { ReplicaReport } from '../../../../checkers/run/replicas.ts';
import { resolveExecutionMode } from '../../../hosts/execution.ts';
import type { Plan } from '../../../plan/plan.ts';
import { hasReplicasWithStatus, isReplicated } from '../../../plan/system/replica-groups.ts';
import type { FinalPhase } from './final-context.ts';
import type { FinalStep, Offers } from './final-steps.ts';

const noFinalWrite = (reason: string, remedy: string): Excuse => ({
  stance: 'scope',
  cause: 'no-final-write',
  reason,
  remedy,
});
const FAILED_OPERATIONS = noFinalWrite('the final operations failed', 'remove the cause of their failure');
export const NO_WRITE = noFinalWrite(
  'the workload has no write that a working system must accept',
  'use a workload with such writes',
);
export const NO_SUCCESSFUL_WRITE = noFinalWrite(
  'no write had succeeded',
  'make the run write, or remove the cause of the failures',
);

/** Returns why nodes may be missing from a step: the excuses of the faults, and the nodes that have ended. */
export function absencesOf({ host, excuses }: Pick<FinalPhase, 'host' | 'excuses'>): readonly Excuse[] {
  const nodes = host.nodes.filter((node) => host.state(node) !== 'up');
  const down: Excuse = {
    stance: 'scope',
    cause: 'node-down',
    nodes,
    reason: 'a node had ended',
    remedy: 'remove the cause of its exit',
  };
  return [...excuses(), ...(nodes.length > 0 ? [down] : [])];
}

export function caveatsOfSkippedSteps(
  skipped: readonly FinalStep[],
  plan: Plan,
  offers: Offers,
): readonly Caveat[] {
  return [
    ...(skipped.includes('converge')
      ? caveatsOfConvergence(plan, offers, [FAILED_OPERATIONS], undefined)
      : []),
    ...(skipped.includes('compare copies')
      ? caveatsOfUncomparedNodes(plan, [FAILED_OPERATIONS], undefined)
      : []),
  ];
}

export function caveatsOfConvergence(
  plan: Plan,
  { copies }: Pick<Offers, 'copies'>,
  absences: readonly Excuse[],
  report: ReplicaReport | undefined,
): readonly Caveat[] {
  const general = hasReplicasWithStatus(plan) ? absences.filter(({ nodes }) => nodes === undefined) : [];
  return [
    ...general.map((excuse) => ({ check: 'recovery', part: 'catching up', ...excuse })),
    ...(copies === 'after write' ? caveatsOfUncomparedNodes(plan, absences, report) : []),
  ];
}

export function caveatsOfUncomparedNodes(
  plan: Plan,
  absences: readonly Excuse[],
  report: ReplicaReport | undefined,
): readonly Caveat[] {
  if (!isReplicated(plan)) return [];
  const general = absences.filter(({ nodes }) => nodes === undefined);
  if (general.length > 0) return general.map((excuse) => ({ check: 'replicas', ...excuse }));

  const listed = new Set(report?.nodes);
  // A node gets one excuse. A clock jump always leaves it out, while a damaged node is compared if it answers.
  const isJump = ({ cause }: Excuse): number => Number(cause === 'clock-jump');
  return absences
    .toSorted((a, b) => isJump(b) - isJump(a))
    .flatMap((excuse) => {
      const nodes = excuse.nodes!.filter((node) => !listed.has(node));
      for (const node of nodes) listed.add(node);
      return nodes.length === 0 ? [] : { check: 'replicas', ...excuse, nodes: report && nodes };
    });
}

export function caveatsOfCalmPeriod(plan: Plan, absences: readonly Excuse[]): readonly Caveat[] {
  return absences
    .filter(
      ({ cause }) => hasReplicasWithStatus(plan) && (cause === 'member-change' || cause === 'node-down'),
    )
    .map((excuse) => ({ check: 'recovery', part: 'calm periods', ...excuse, nodes: undefined }));
}

export function lateWorkCaveat(plan: Plan): Caveat {
  return {
    check: 'recovery',
    stance: 'scope',
    cause: 'late-work',
    reason: 'late work was not awaited, such as a job that runs again when its lease ends',
    remedy: resolveExecutionMode(plan).isVirtual
      ? '`settle: 3m` waits for it'
      : 'only a run in virtual time waits for it',
  };
}
