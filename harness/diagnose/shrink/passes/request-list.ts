/** Shrinks a list of requests. Each candidate runs all of its trials again, so no reference is ever missing. */
import { violationDetailsOf } from '../../../../checkers/details.ts';
import type { Plan } from '../../../plan/index.ts';
import type { ListItem } from '../../../plan/requests/fields.ts';
import { isWellFormedList, RequestList } from '../../../plan/requests/scenarios.ts';
import type { Pass } from '../failing.ts';
import { minimizeItems } from './fewer.ts';

const withList = (plan: Plan, requests: readonly ListItem[]): Plan => ({
  ...plan,
  workload: { ...plan.workload, requests: [...requests] },
});

/** Names the race that has failed, so that later runs skip all other scenarios. */
export const onlyTheScenario = (kind: string | undefined): Pass => ({
  name: 'one scenario',
  async shrink(from, attempt) {
    const { proofs = [] } = violationDetailsOf(from.run.checks, 'races') ?? {};
    const proof = proofs.find(({ scenario }) => scenario === kind) ?? proofs[0];
    const { scenarios } = new RequestList(from.plan);
    if (proof === undefined || proof.fault !== null || scenarios.length === 1) return from;

    const { before, race, after } = scenarios[proof.position]!.arrangement;
    const plan = { ...withList(from.plan, [...before, { race: [...race] }, ...after]), nemesis: [] };
    return (await attempt(plan)) ?? from;
  },
});

export const fewerRequests: Pass = {
  name: 'fewer requests',
  shrink(from, attempt) {
    const list = from.plan.workload.requests!;
    const attemptList: typeof attempt = (plan) =>
      isWellFormedList(plan.workload.requests!, list) ? attempt(plan) : Promise.resolve(undefined);
    return minimizeItems(from, list, attemptList, withList, { atLeast: 1 });
  },
};
