/** The plans with which `shrink` and `why` begin, because they may show a cluster's failure for a fraction of the cost. */
import { caveatsOf } from '../../../checkers/caveats.ts';
import { userErrorText } from '../../../platform/node/user-error.ts';
import type { Catalogue, Plan } from '../../plan/index.ts';
import { revalidate } from '../../plan/revalidate.ts';
import { roundAlone, withOnlyRounds } from '../../plan/rounds.ts';
import { hasSetup, whyCopyFails } from '../../run/plan/sandbox/copy-trial.ts';
import type { TrialRun } from '../../run/plan/trial/trial.ts';
import { failingRoundOf, type CheckedHistory, type SoughtFinding } from './proof.ts';

/** A copy must first be prepared and tried, which pays only if the start has this many of a run's steps. */
const COSTLY_START = { steps: 8000, share: 0.6 } as const;

/** Returns the failing round alone, and then with the round before it. Empty for a plan without `rounds`. */
export function failingRoundPlans(plan: Plan, run: CheckedHistory, finding: SoughtFinding): readonly Plan[] {
  if (plan.rounds === undefined) return [];
  const nth = failingRoundOf(run, finding);
  const alone = roundAlone(plan, nth);
  if (nth === 1) return [alone];

  const { rounds, nemesis } = withOnlyRounds(plan, [nth - 1]);
  const earlier = nemesis.filter(({ timing }) => timing.round !== undefined);
  return [
    alone,
    {
      ...alone,
      workload: { ...alone.workload, ops: plan.workload.ops },
      rounds,
      nemesis: [...alone.nemesis, ...earlier],
    },
  ];
}

/** Resolves with whether a run that started from nothing is worth repeating from a copy, and a trial of that copy has passed. */
export async function isCopyWorthwhile(
  plan: Plan,
  { steps }: Pick<TrialRun, 'steps'>,
  catalogue: Catalogue,
  run: (trial: Plan) => Promise<Pick<TrialRun, 'verdict' | 'checks'> | undefined>,
): Promise<boolean> {
  const isCostly =
    steps !== undefined && steps.starting >= Math.max(COSTLY_START.steps, COSTLY_START.share * steps.all);
  if (!isCostly || !hasSetup(plan) || (plan.fromCopy ?? plan.startup ?? plan.workload.requests) !== undefined)
    return false;
  if (revalidate({ ...plan, fromCopy: true }, catalogue).problem !== undefined) return false;

  const reason = await whyCopyFails(plan, async (trial) => {
    const result = await run(trial).catch((error: unknown) => {
      if (userErrorText(error) === undefined) throw error;
    });
    return { verdict: result?.verdict, caveats: caveatsOf(result?.checks ?? []) };
  });
  return reason === undefined;
}
