/** Removes the holds of threads. */
import type { Hold } from '../../../../tracer/index.ts';
import type { Plan } from '../../../plan/index.ts';
import type { FailingRun, Pass } from '../failing.ts';
import { fewestHolds } from '../fewest-holds.ts';

const recordedHolds = ({ run }: FailingRun): readonly Hold[] => run.held?.map(({ hold }) => hold) ?? [];

function replaceHolds({ holds, ...plan }: Plan, list: readonly Hold[]): Plan {
  return list.length === 0 ? plan : { ...plan, holds: { ...(typeof holds === 'object' && holds), list } };
}

/** Most failures do not need holds, and all later runs are faster without them. */
export const noHolds: Pass = {
  name: 'no holds',
  async shrink(from, attempt) {
    return (from.plan.holds ? await attempt(replaceHolds(from.plan, [])) : undefined) ?? from;
  },
};

export const fewerHolds: Pass = {
  name: 'fewer holds',
  async shrink(from, attempt) {
    const holds = recordedHolds(from);
    if (holds.length === 0) return from;
    const isListed = typeof from.plan.holds === 'object' && from.plan.holds.list?.length === holds.length;
    let best = isListed ? from : await attempt(replaceHolds(from.plan, holds));
    if (best === undefined) return from;
    const { plan } = best;
    let latest = best;
    await fewestHolds(holds, async (list) => {
      const failing = await attempt(replaceHolds(plan, list));
      if (failing === undefined) return undefined;
      latest = failing;
      if (list.length <= recordedHolds(best!).length) best = failing;
      return recordedHolds(failing);
    });
    // The search keeps the last candidate that failed, which may have been a longer list that led nowhere.
    return latest === best ? best : ((await attempt(best.plan)) ?? latest);
  },
};
