/** The passes for a plan with `rounds`. They come first, because any other try would run all rounds. */
import { withOnlyRounds } from '../../../plan/rounds.ts';
import { roundStartsOf } from '../../../run/plan/experiment/round-starts.ts';
import { failingRoundPlans } from '../../recording/cheaper-plans.ts';
import type { SoughtFinding } from '../../recording/proof.ts';
import type { Pass } from '../failing.ts';
import { firstFailingCandidate, minimizeItems } from './fewer.ts';

export const onlyTheFailingRound = (finding: SoughtFinding): Pass => ({
  name: 'only the failing round',
  retries: 2,
  async shrink(from, attempt) {
    const candidates = failingRoundPlans(from.plan, from.run, finding).filter(
      ({ rounds = [] }) => rounds.length < from.plan.rounds!.length,
    );
    return (await firstFailingCandidate(from, candidates, attempt)) ?? from;
  },
});

/** The rounds that the run did not reach go with the first success. */
export const fewerRounds: Pass = {
  name: 'fewer rounds',
  shrink(from, attempt) {
    const reached = (from.plan.rounds ?? []).slice(0, roundStartsOf(from.run.history).length);
    const numbers = reached.map((_, index) => index + 1);
    return minimizeItems(from, numbers, attempt, (_, kept) => withOnlyRounds(from.plan, kept), {
      isCoarse: true,
    });
  },
};
