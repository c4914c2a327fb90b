/** Who runs the seeds of an exploration: threads here, or workers anywhere (`queue-crew.ts`). */
import type { SeedRunner } from '../explore/explore.ts';
import { seedThreads, THREAD_MEMORY } from '../explore/threads.ts';
import type { Plan } from '../plan/index.ts';
import { runPlan, type RunOutcome } from '../runner/run.ts';
import type { RunOptions } from '../runner/running.ts';

/** Makes a recorded failing run smaller; says so by `write`. */
export type ShrinkRun = (
  folder: string,
  options: { readonly out: string; readonly signal: AbortSignal; readonly write: (line: string) => void },
) => Promise<unknown>;

export interface Crew {
  readonly runner: SeedRunner;
  /** For plans that are none of the campaign's. */
  readonly trial: SeedRunner;
  /** How many seeds it wants at once. */
  readonly jobs: number;
  /** How many worked at once. */
  readonly threads: () => number;
  /** Tells of a kind of failure as soon as it is found, while the others go on; only where that slows down no seed. */
  readonly explain?: (plan: Plan) => void;
  /** Runs a plan again, to a folder. */
  readonly record: (plan: Plan, options: RunOptions) => Promise<RunOutcome>;
  readonly shrink: ShrinkRun | undefined;
  /** Of threads that are there now, for the line of progress. */
  readonly told: () => string | undefined;
  /** The time is over: seeds that still wait for a worker end as aborted. */
  readonly withdraw?: () => void;
  /** Aborted, with the reason, when it can't go on. */
  readonly broken: AbortSignal;
  /** `isOver`: it will not be resumed. */
  close(isOver: boolean): Promise<void>;
}

export function threadsHere(jobs: number, limit: number, shrink: ShrinkRun | undefined): Crew {
  const threads = seedThreads({ threads: jobs, limit, memory: THREAD_MEMORY });
  return {
    runner: threads,
    trial: threads,
    jobs,
    record: runPlan,
    shrink,
    threads: () => jobs,
    told: () => undefined,
    broken: new AbortController().signal,
    close: () => threads.close(),
  };
}
