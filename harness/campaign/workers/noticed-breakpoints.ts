/** Runs the seeds without breakpoints if the program notices them, as one does that checks its own code. */
import { canHoldThreads } from '../../plan/schema/holds-field.ts';
import type { Plan } from '../../plan/index.ts';
import type { SeedOutcome } from '../outcome.ts';
import { asFallback } from './fallback.ts';

type RunSeed = (plan: Plan, signal: AbortSignal) => Promise<SeedOutcome>;

const BREAKPOINTS_DETECTED_REASON = 'the program notices breakpoints, as when it reads its own code';

const isValid = (outcome: SeedOutcome): boolean => outcome.kind === 'judged' && outcome.verdict === 'valid';
const hasNodeFailed = (outcome: SeedOutcome): boolean =>
  outcome.kind === 'crashed' ||
  (outcome.kind === 'judged' &&
    [...outcome.findings, ...outcome.undecided].some(({ checker }) => checker === 'nodes'));

/**
 * Such a program fails in every seed that has breakpoints, so only the campaign's first failure of a node is examined.
 * `discard` removes what a run has left whose outcome is not used.
 */
export function withBreakpointFallback(run: RunSeed, discard: (outcome: SeedOutcome) => void): RunSeed {
  let isNoticed: Promise<boolean> | undefined;
  const withoutHolds = ({ holds: _, ...plan }: Plan, coverage: boolean): Plan => ({
    ...plan,
    explore: { ...plan.explore, coverage },
  });
  const passes = async (plan: Plan, signal: AbortSignal): Promise<boolean | undefined> => {
    const outcome = await run(plan, signal);
    discard(outcome);
    return outcome.kind === 'aborted' ? undefined : isValid(outcome) || !hasNodeFailed(outcome);
  };
  // The breakpoints of coverage hold no thread, so they change the result only if the program can see them.
  const examine = async (plan: Plan, signal: AbortSignal): Promise<boolean> =>
    (await passes(withoutHolds(plan, false), signal)) === true &&
    (await passes(withoutHolds(plan, true), signal)) === false;
  return async (plan, signal) => {
    if (!canHoldThreads(plan.host) || (!plan.holds && plan.explore?.coverage === false))
      return run(plan, signal);
    if (!(await isNoticed)) {
      const outcome = await run(plan, signal);
      if (!hasNodeFailed(outcome) || !(await (isNoticed ??= examine(plan, signal)))) return outcome;
      discard(outcome);
    }
    const outcome = await run(withoutHolds(plan, false), signal);
    return outcome.kind === 'judged'
      ? asFallback(outcome, plan, plan.host, BREAKPOINTS_DETECTED_REASON)
      : outcome;
  };
}
