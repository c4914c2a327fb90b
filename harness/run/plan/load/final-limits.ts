/** How long the end of an experiment waits. */
import { checkersByName } from '../../../../checkers/catalogue.ts';
import { SETTLE_MS } from '../../../../checkers/run/fault-excuses.ts';
import { resolveExecutionMode } from '../../../hosts/execution.ts';
import { hosts } from '../../../hosts/registry.ts';
import type { Plan } from '../../../plan/plan.ts';
import { totalTimeOf } from '../../../plan/rounds.ts';
import { isServicePlan } from '../../../plan/system/service.ts';
import { MAX_LIMITS, type WaitLimits } from '../convergence/patience.ts';

/** A program in virtual time gets at least this long before it counts as stuck, because its timeouts may be long. */
const STALL_MS = 60_000;
/** Job queues commonly notice a dead worker after a timeout and a periodic check of up to a minute each. */
export const REDELIVERY_MS = 180_000;
/** An upper bound on the number of steps that wait for nodes, each for up to `MAX_LIMITS` times the retry limit. */
const WAITS_FOR_NODES = 7;

/** A run that goes on past stale reads must tell one more of them from a lost write, which a single final read cannot. */
const STALE_READ_REPEATS = 3;
const REGISTERS: readonly string[] = ['kv', 'register'];

/** Returns how long a final operation that fails is retried at most, in ms. */
export function retryLimit(plan: Plan): number {
  const { settle = SETTLE_MS } = plan;
  return resolveExecutionMode(plan).isTraced ? Math.max(settle, STALL_MS) : settle;
}

/** Returns the limits of a wait for missing work, such as the jobs in a queue. */
export function backlogLimits(plan: Plan): WaitLimits {
  const { isVirtual } = hosts[plan.host];
  // A cluster delivers no jobs again, and its heartbeats make each idle minute cost as much as several runs.
  return {
    idle: isVirtual && isServicePlan(plan) ? REDELIVERY_MS : SETTLE_MS,
    total: plan.settle,
    isVirtual,
  };
}

/** Returns how long the experiment can take if every final operation uses all its time, ms. */
export function longestDuration(plan: Plan): number {
  const { rounds = [], workload } = plan;
  const { after, times } = extraReadRounds(plan);
  return (
    totalTimeOf(plan) +
    rounds.length * WAITS_FOR_NODES * MAX_LIMITS * (plan.settle ?? SETTLE_MS) +
    workload.opTimeout +
    after +
    REDELIVERY_MS +
    (3 + times + WAITS_FOR_NODES * MAX_LIMITS) * (retryLimit(plan) + 2 * workload.opTimeout)
  );
}

/** Returns the delay and the number of extra rounds of final reads that the plan's checks require. */
export function extraReadRounds(plan: Plan): { readonly after: number; readonly times: number } {
  const { checks, onViolation, workload } = plan;
  const mayReadStale =
    onViolation === 'continue' && checks.includes('linearizable') && REGISTERS.includes(workload.name);
  const requestedRepeats = [
    ...checks.flatMap((check) => checkersByName[check].finalReadRepeats ?? []),
    ...(mayReadStale ? [{ after: 0, times: STALE_READ_REPEATS }] : []),
  ];
  return {
    after: Math.max(0, ...requestedRepeats.map(({ after }) => after)),
    times: Math.max(0, ...requestedRepeats.map(({ times }) => times)),
  };
}
