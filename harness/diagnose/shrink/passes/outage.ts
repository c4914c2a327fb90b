/**
 * The passes for an outage. They leave the load alone: between two isolated writes that fail, even a correct system would
 * seem to serve nothing.
 */
import { detailsOf } from '../../../../checkers/details.ts';
import { nodeNames } from '../../../plan/index.ts';
import { mapPlanTimes, replaceSchedule, rotateNodes } from '../change.ts';
import { explicitPlan } from '../explicit.ts';
import { toPlanTime, type Pass } from '../failing.ts';
import { firstFailingCandidate } from './fewer.ts';

/** The times in ms at which the first fault may start, once a leader has been elected. */
const EARLY_STARTS = [2000, 5000];

/** Lists the faults. One that the early end of the run has cut short lasts again as it was meant to. */
export const listedFaults: Pass = {
  name: 'faults listed one by one',
  async shrink(from, attempt) {
    const { plan } = from;
    if ((plan.schedule ?? plan.rounds) !== undefined) return from;
    const { schedule = [], time: end } = explicitPlan(from);
    const whole = schedule.map((fault) => (fault.until >= end - 1 ? { ...fault, until: plan.time } : fault));
    return (await attempt({ ...plan, nemesis: [], schedule: whole })) ?? from;
  },
};

/** Tries the faults that lasted through the outage alone. Another node may lead without the others, so they are also moved. */
export const onlyLastingFaults: Pass = {
  name: 'only the faults that lasted',
  async shrink(from, attempt) {
    const { plan, run } = from;
    const outage = detailsOf(run.checks, 'availability')?.writes?.outages[0];
    const middle = outage && toPlanTime(from, (outage.from + outage.until) / 2);
    const lasting = plan.schedule?.filter(({ at, until }) => at <= middle! && until > middle!) ?? [];
    if (lasting.length === 0 || lasting.length === plan.schedule!.length) return from;

    const nodes = nodeNames(plan);
    const candidates = nodes.map((_, shift) =>
      replaceSchedule(
        plan,
        lasting.map((fault) => rotateNodes(fault, nodes, shift)),
      ),
    );
    return (await firstFailingCandidate(from, candidates, attempt)) ?? from;
  },
};

export const earlierFaults: Pass = {
  name: 'earlier faults',
  async shrink(from, attempt) {
    const { plan } = from;
    const first = Math.min(...(plan.schedule ?? []).map(({ at }) => at));
    const candidates = EARLY_STARTS.filter((start) => first < Infinity && start < first - 1).map((start) =>
      mapPlanTimes(plan, (time) => Math.max(start, Math.round(time - first + start))),
    );
    return (await firstFailingCandidate(from, candidates, attempt)) ?? from;
  },
};

/** The early end makes the tries that pass cheap, so it goes last. */
export const noEarlyEnd: Pass = {
  name: 'no early end',
  turn: 'cosmetic',
  async shrink(from, attempt) {
    const { enoughAfter, ...plan } = from.plan;
    return enoughAfter === undefined ? from : ((await attempt(plan)) ?? from);
  },
};
