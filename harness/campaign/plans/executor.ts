/**
 * The interface for executing the seeds of an exploration, and its implementation with processes on this machine.
 * `thread-executor.ts` implements it for simulations, and `queue-executor.ts` with remote workers.
 */
import type { Plan } from '../../plan/index.ts';
import type { Trial } from '../../run/plan/trial/index.ts';
import { replayCommandFor } from '../../store/follow-up-commands.ts';
import { localExecutor, type Executor } from '../executor.ts';
import type { JudgedSeed } from '../outcome.ts';
import { MAX_SEEDS_IN_FLIGHT } from '../seeds-in-flight.ts';
import { createSeedProcessPool } from '../workers/processes.ts';
import { recordSeed, type RecordOptions } from './record.ts';
import type { Exploration, ExplorationListener, ExplorationSettings } from './exploration.ts';

/** The number of seeds on real processes that the workers of a queue run at the same time. */
const MAX_QUEUED_PROCESS_SEEDS = 32;

/**
 * Shrinks a recorded run so that it keeps a finding, and prints the result. Resolves to false if nothing was printed.
 * `tolerated` has the findings that would not have failed the seed. It is undefined if they cannot be listed.
 */
export type ShrinkRun = (
  folder: string,
  signature: string | undefined,
  signal: AbortSignal,
  tolerated: readonly string[] | undefined,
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
  readonly record: RecordOptions['run'];
  /** Returns a remark for the progress line. */
  readonly status?: () => string | undefined;
  readonly shrink: ShrinkRun | undefined;
}

export function processExecutor(
  { limit, fallback }: Exploration,
  { jobs, out, onNote }: Pick<ExplorationSettings, 'jobs' | 'out'> & Pick<ExplorationListener, 'onNote'>,
  shrink: ShrinkRun | undefined,
  interruption: AbortSignal,
): PlanExecutor {
  const pool = createSeedProcessPool({
    jobs,
    limit,
    fallback,
    interruption,
    onNote,
    resultsFolder: out,
    reproduce: (folder) => [replayCommandFor(folder)],
  });
  const record: PlanExecutor['record'] = (plan, planFile, signal) =>
    recordSeed(plan, planFile, { resultsFolder: out, signal });
  return { ...localExecutor(pool, jobs), record, shrink, status: pool.status, close: () => pool.close() };
}
