/** The calm period at the end of an experiment, in which a cluster without faults must make progress. */
import { caveatEntry } from '../../../../checkers/caveats.ts';
import { SETTLE_MS } from '../../../../checkers/run/fault-excuses.ts';
import { cutsOffPeers } from '../../../../nemesis/faults/index.ts';
import { isProgram } from '../../../../systems/program.ts';
import { hosts } from '../../../hosts/registry.ts';
import type { CalmKind, Plan } from '../../../plan/plan.ts';
import { watchCalmPeriod, type CalmCluster } from '../convergence/calm.ts';
import { remainingMembers } from '../convergence/members.ts';
import { absencesOf, caveatsOfCalmPeriod } from './final-caveats.ts';
import { areAllUp, untilAborted, type FinalPhase } from './final-context.ts';
import { retryLimit } from './final-limits.ts';
import { runFinalWrite } from './final-write.ts';

/**
 * Runs a calm period after the faults, and records a lack of progress. An idle one precedes the final reads. A loaded one comes last,
 * because its writes are not in the history. `pace` is the time until the first operation succeeded, in ms.
 * Resolves with whether it has recorded anything.
 */
export async function runCalmPeriod(
  plan: Plan,
  kind: CalmKind,
  phase: FinalPhase,
  pace: number | undefined,
): Promise<boolean> {
  const { faults, writes, load, history, timeline, signal } = phase;
  const cluster = calmCluster(plan, phase);
  const recordCaveats = (): void => {
    for (const caveat of isProgram(phase.system) ? caveatsOfCalmPeriod(plan, absencesOf(phase)) : [])
      history.record(caveatEntry(caveat));
  };
  recordCaveats();
  if (pace === undefined || cluster === undefined) return false;

  const hasHalfOpen = faults.some(
    ({ effect }) => cutsOffPeers(effect) || (effect.fault === 'power-loss' && effect.silent === true),
  );
  const watching = watchCalmPeriod({
    ...cluster,
    write:
      kind === 'loaded' ? () => runFinalWrite({ ...writes, load, timeline, limit: 0, signal }) : undefined,
    pace,
    minPatience: minPatienceOf(plan, kind, hasHalfOpen),
    timeline,
    signal,
  });
  const report = await untilAborted(watching, signal, timeline);
  recordCaveats();
  if (report === undefined || !areAllUp(phase.host)) return false;
  history.record({
    process: 'runner',
    type: 'info',
    f: 'calm',
    value: { ...report, isRealTime: !hosts[plan.host].isVirtual },
  });
  return true;
}

/** Returns the least time for which a calm period waits for progress, in ms. */
export function minPatienceOf(plan: Plan, kind: CalmKind, hasHalfOpen: boolean): number {
  // The system's pace does not show its rare timers, such as TCP's keepalive or the one that sends a lost snapshot again.
  const awaitsTimers = hasHalfOpen || (kind === 'idle' && plan.settle === undefined);
  // A node's delay between retries may have grown throughout the faults, so wait at least twice the plan's time.
  return Math.max(2 * plan.time, awaitsTimers ? retryLimit(plan) : (plan.settle ?? SETTLE_MS));
}

/** Returns undefined unless the system is a program with several nodes that must make progress. */
export function calmCluster(
  plan: Plan,
  phase: Pick<FinalPhase, 'system' | 'host' | 'excuses'>,
): CalmCluster | undefined {
  const { system, host, excuses } = phase;
  if (!isProgram(system) || !areAllUp(host)) return undefined;
  const members = remainingMembers(plan, host, excuses());
  if (members.length < 2) return undefined;
  return {
    members,
    leaderRole: system.leaderRole,
    poll: async () =>
      new Map(await Promise.all(members.map(async ({ node }) => [node, await host.status(node)] as const))),
  };
}
