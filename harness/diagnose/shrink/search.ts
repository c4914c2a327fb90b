/**
 * Greedy search for a smaller failing plan. Runs the passes in rounds until none makes progress, since one pass's
 * removal can enable another's.
 *
 * Any removal shifts later random choices, so a candidate can miss a failure that is still possible. When progress
 * stops, candidates are therefore retried with increasing numbers of other network seeds. A seed that fails is kept in
 * the plan. In real time, a retry is simply another run.
 *
 * The result is deterministic unless time runs out.
 */
import { createHash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import type { Plan } from '../../plan/index.ts';
import type { TrialRun } from '../../run/plan/trial/trial.ts';
import { userErrorText } from '../../../platform/node/user-error.ts';
import { measurePlanSize, type FailingRun, type Pass, type PlanSize } from './failing.ts';
import { crashesOf } from '../recording/same-failure.ts';

/** Number of extra network seeds per candidate in each stage. */
const EXTRA_SEEDS = [0, 2, 8, 24];

/** A pass that made progress. */
export interface ShrinkStep {
  readonly pass: string;
  readonly from: PlanSize;
  readonly to: PlanSize;
  /** Number of runs, and how many of them reproduced the violation. */
  readonly tried: number;
  readonly failed: number;
}

export interface Progress {
  readonly passName: string;
  readonly size: PlanSize;
  readonly attemptCount: number;
}

export interface SearchOptions {
  /** Runs a candidate plan. Returns undefined if the plan is invalid. */
  readonly run: (plan: Plan) => Promise<TrialRun | undefined>;
  readonly passes: readonly Pass[];
  /** Number of retries per candidate in each stage. Defaults to the stages of a simulation. */
  readonly retriesPerStage?: readonly number[];
  /** Called for each candidate that fails. */
  readonly onFailing?: (failing: FailingRun) => void;
  /** Whether there is time for another attempt. */
  readonly hasTimeLeft: () => boolean;
  readonly signal: AbortSignal;
  readonly onProgress: (progress: Progress) => void;
}

export interface SearchResult {
  readonly smallestRun: FailingRun;
  /**
   * The smallest failing plan whose operations are still generated at random rather than listed. Defaults to the
   * starting plan.
   */
  readonly smallestGeneratedRun: FailingRun;
  readonly steps: readonly ShrinkStep[];
  readonly attemptCount: number;
  /** True if no pass could remove more, false if the search was stopped early. */
  readonly isMinimal: boolean;
}

export async function search(
  start: FailingRun,
  shows: (run: TrialRun) => boolean,
  options: SearchOptions,
): Promise<SearchResult> {
  const { passes, retriesPerStage = EXTRA_SEEDS, signal, hasTimeLeft, onProgress } = options;
  /** Number of network seeds with which each candidate did not fail, by digest. */
  const missed = new Map<string, number>();
  /** The crashes of the original run. A candidate with any other crash fails for a different reason. */
  const crashes = crashesOf(start.run);
  const steps: ShrinkStep[] = [];
  let smallestRun = start;
  let smallestGeneratedRun = start;
  let attemptCount = 0;
  let failed = 0;
  let running = '';
  const isOver = (): boolean => signal.aborted || !hasTimeLeft();

  const attempt = async (candidate: Plan, redraws: number): Promise<FailingRun | undefined> => {
    const key = digest(candidate);
    for (let draw = missed.get(key) ?? 0; draw <= redraws && !isOver(); draw++) {
      const plan = draw === 0 ? candidate : withNetworkSeed(candidate, draw);
      if (draw > 0 && isDeepStrictEqual(plan.seeds, candidate.seeds)) continue;
      const run = await options.run(plan).catch((error: unknown) => {
        // Skip a candidate that the user's own code rejects, as `prepare` may do for one with default options.
        if (userErrorText(error) === undefined) throw error;
      });
      if (signal.aborted) return undefined;
      attemptCount++;
      const isFailing =
        run !== undefined && shows(run) && crashesOf(run).every((crash) => crashes.includes(crash));
      if (isFailing) {
        failed++;
        smallestRun = { plan, run };
        options.onFailing?.(smallestRun);
        if (plan.workload.operations === undefined) smallestGeneratedRun = smallestRun;
      } else missed.set(key, draw + 1);
      onProgress({ passName: running, size: measurePlanSize(smallestRun), attemptCount });
      if (isFailing) return smallestRun;
    }
    return undefined;
  };

  for (const redraws of retriesPerStage) {
    for (let hasProgressed = true; hasProgressed && !isOver();) {
      hasProgressed = false;
      for (const pass of passes) {
        if (isOver()) break;
        running = pass.name;
        const [before, triedBefore, failedBefore] = [smallestRun, attemptCount, failed];
        await pass.shrink(smallestRun, (candidate) =>
          attempt(candidate, Math.max(redraws, pass.retries ?? 0)),
        );
        if (smallestRun === before) continue;
        hasProgressed = true;
        steps.push({
          pass: pass.name,
          from: measurePlanSize(before),
          to: measurePlanSize(smallestRun),
          tried: attemptCount - triedBefore,
          failed: failed - failedBefore,
        });
      }
    }
  }
  return { smallestRun, smallestGeneratedRun, steps, attemptCount, isMinimal: !isOver() };
}

function withNetworkSeed(plan: Plan, draw: number): Plan {
  return { ...plan, seeds: { ...plan.seeds, network: draw } };
}

/** Hashes a plan without its network seed, since candidates that differ only in that seed are equivalent. */
function digest({ seeds, ...plan }: Plan): string {
  const { network: _, ...others } = seeds;
  return createHash('sha1')
    .update(JSON.stringify([plan, others]))
    .digest('base64');
}
