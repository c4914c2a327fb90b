/** How long the end of an experiment waits. */
import { checkersByName } from '../../../../checkers/catalogue.ts';
import { SETTLE_MS } from '../../../../checkers/run/fault-excuses.ts';
import { hosts } from '../../../hosts/registry.ts';
import type { Plan } from '../../../plan/plan.ts';
import { MAX_LIMITS } from '../convergence/patience.ts';

/** A program in virtual time gets at least this long before it counts as stuck, because its timeouts may be long. */
const STALL_MS = 60_000;
/** The copies are awaited before and after the final reads, each time with and without the nodes that are excused. */
const WAITS_FOR_COPIES = 4;

/** Returns how long a final operation that fails is retried at most, in ms. */
export function retryLimit({ host, settle = SETTLE_MS }: Plan): number {
  const { isVirtual, runs } = hosts[host];
  return isVirtual && runs === 'programs' ? Math.max(settle, STALL_MS) : settle;
}

/** Returns how long the experiment can take if every final operation uses all its time, ms. */
export function longestDuration(plan: Plan): number {
  const { time, workload } = plan;
  const { after, times } = extraReadRounds(plan);
  return (
    time +
    workload.opTimeout +
    after +
    (2 + times + WAITS_FOR_COPIES * MAX_LIMITS) * (retryLimit(plan) + 2 * workload.opTimeout)
  );
}

/** Returns the delay and the number of extra rounds of final reads that the plan's checks require. */
export function extraReadRounds({ checks }: Plan): { readonly after: number; readonly times: number } {
  const requestedRepeats = checks.flatMap((check) => checkersByName[check].finalReadRepeats ?? []);
  return {
    after: Math.max(0, ...requestedRepeats.map(({ after }) => after)),
    times: Math.max(0, ...requestedRepeats.map(({ times }) => times)),
  };
}
