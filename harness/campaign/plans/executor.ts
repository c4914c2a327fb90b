/**
 * The interface for executing the seeds of an exploration, and its implementation on this machine.
 * `queue-executor.ts` implements it with remote workers.
 */
import type { Plan } from '../../plan/index.ts';
import type { RunOptions } from '../../run/plan/executor.ts';
import { runPlan, type RunOutcome } from '../../run/plan/run.ts';
import type { Trial } from '../../run/plan/trial/index.ts';
import { replayCommandFor } from '../../store/follow-up-commands.ts';
import { localExecutor, type Executor } from '../executor.ts';
import type { JudgedSeed } from '../outcome.ts';
import { MAX_SEEDS_IN_FLIGHT } from '../seeds-in-flight.ts';
import { seedRunner } from '../workers/runners.ts';
import type { Exploration, ExplorationListener, ExplorationSettings } from './exploration.ts';

/** The number of seeds on real processes that the workers of a queue run at the same time. */
const MAX_QUEUED_PROCESS_SEEDS = 32;

/** Shrinks a recorded run so that it keeps a finding, and prints the result. Resolves to false if nothing was printed. */
export type ShrinkRun = (
  folder: string,
  signature: string | undefined,
  signal: AbortSignal,
) => Promise<boolean>;

/** Returns how many seeds may start before the result of an earlier seed is used to choose new variations. */
export function steeringLagOf({ cost }: Trial, { jobs, queue }: ExplorationSettings): number {
  if (cost === 'thread') return MAX_SEEDS_IN_FLIGHT;
  // A campaign of real processes runs few seeds, so each result should count as early as possible.
  return queue === undefined ? 2 * jobs - 1 : MAX_QUEUED_PROCESS_SEEDS;
}

export interface PlanExecutor extends Executor<Plan, JudgedSeed> {
  /**
   * Prints the explanation of a new kind of failure immediately. Present only if that does not slow down other seeds.
   */
  readonly explain?: (plan: Plan) => void;
  /** Reruns a plan and saves it as a run folder. */
  readonly record: (plan: Plan, options: RunOptions) => Promise<RunOutcome>;
  readonly shrink: ShrinkRun | undefined;
}

export function localPlanExecutor(
  { trial, limit, fallback }: Exploration,
  { jobs, out, onNote }: Pick<ExplorationSettings, 'jobs' | 'out'> & Pick<ExplorationListener, 'onNote'>,
  shrink: ShrinkRun | undefined,
  interruption: AbortSignal,
): PlanExecutor {
  const threads = seedRunner(trial, {
    jobs,
    limit,
    fallback,
    interruption,
    onNote,
    resultsFolder: out,
    reproduce: (folder) => [replayCommandFor(folder)],
  });
  return { ...localExecutor(threads, jobs), record: runPlan, shrink, close: () => threads.close() };
}
