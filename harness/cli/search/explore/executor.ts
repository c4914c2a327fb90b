/**
 * The interface for executing the seeds of an exploration, and its implementation on this machine.
 * `queue-executor.ts` implements it with remote workers.
 */
import type { SeedRunner } from '../../../campaign/explore.ts';
import { MAX_SEEDS_IN_FLIGHT } from '../../../campaign/seeds-in-flight.ts';
import { seedRunner } from '../../../campaign/workers/runners.ts';
import type { Plan } from '../../../plan/index.ts';
import { runPlan, type RunOutcome } from '../../../run/plan/run.ts';
import type { RunOptions } from '../../../run/plan/executor.ts';
import { replayCommandFor } from '../../../store/follow-up-commands.ts';
import type { Campaign } from './campaign.ts';
import type { VerboseOptions } from '../../../views/terminal/verbose.ts';

/** Shrinks a recorded failing run and prints the result. Resolves to false if nothing was printed. */
export type ShrinkRun = (
  folder: string,
  options: VerboseOptions & {
    /** The finding to preserve. */
    readonly signature: string | undefined;
    readonly resultsFolder: string;
    readonly signal: AbortSignal;
    readonly write: (line: string) => void;
  },
) => Promise<boolean>;

export interface Executor {
  readonly runner: SeedRunner;
  /** Runs extra plans that are not part of the campaign, such as those of `--reach`. */
  readonly trial: SeedRunner;
  /** The number of seeds to keep in flight. */
  readonly jobs: number;
  /** How many seeds may start before the result of an earlier seed is used to choose new variations. */
  readonly maxSeedsInFlight: number;
  /** Returns the number of threads that were used, for the report. */
  readonly threads: () => number;
  /**
   * Prints the explanation of a new kind of failure immediately. Present only if that does not slow down other seeds.
   */
  readonly explain?: (plan: Plan) => void;
  /** Reruns a plan and saves it as a run folder. */
  readonly record: (plan: Plan, options: RunOptions) => Promise<RunOutcome>;
  readonly shrink: ShrinkRun | undefined;
  /** Describes the connected workers, for the progress line. */
  readonly workerStatus: () => string | undefined;
  /** Aborts the seeds that are still waiting for a worker. Called when the time limit is reached. */
  readonly abortQueuedSeeds?: () => void;
  /** Aborted, with the error as its reason, if the executor fails. */
  readonly failureSignal: AbortSignal;
  /** `isOver` is true if the campaign finished and will not be resumed. */
  close(isOver: boolean): Promise<void>;
}

export function localExecutor(
  { trial, limit, fallback }: Campaign,
  { jobs, out }: { readonly jobs: number; readonly out: string },
  shrink: ShrinkRun | undefined,
  interruption: AbortSignal,
): Executor {
  const threads = seedRunner(trial, {
    jobs,
    limit,
    fallback,
    interruption,
    resultsFolder: out,
    reproduce: (folder) => [replayCommandFor(folder)],
  });
  return {
    runner: threads,
    trial: threads,
    jobs,
    // A campaign of real processes runs few seeds, so let each result influence the choice of new seeds as early as
    // possible.
    maxSeedsInFlight: trial.cost === 'thread' ? MAX_SEEDS_IN_FLIGHT : 2 * jobs - 1,
    record: runPlan,
    shrink,
    threads: () => jobs,
    workerStatus: () => undefined,
    failureSignal: new AbortController().signal,
    close: () => threads.close(),
  };
}
