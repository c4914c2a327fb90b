/** Where the cases of a campaign run: on this machine, or on the workers of a queue. */
import type { Judged, Subject } from '../run/subject.ts';

export interface Executor<Case = never, Result extends Judged = Judged> extends Subject<Case, Result> {
  /** The number of cases to keep in flight. */
  readonly jobs: number;
  /** Returns the number of threads that were used, for the report. */
  readonly threads: () => number;
  /** Undefined if the cases run on this machine. */
  readonly queue?: {
    /** Describes the connected workers, for the progress line. */
    workerStatus(): string | undefined;
    /** Aborts the cases that are still waiting for a worker. */
    withdraw(): void;
    /** Aborted, with the error as its reason, if the queue fails. */
    readonly failureSignal: AbortSignal;
  };
  /** `isOver` is true if the campaign finished and will not be resumed. */
  close(isOver: boolean): Promise<void>;
}

/** Closing the executor leaves the subject open. */
export function localExecutor<Case, Result extends Judged>(
  subject: Subject<Case, Result>,
  jobs: number,
): Executor<Case, Result> {
  return {
    run: (testCase, signal) => subject.run(testCase, signal),
    jobs,
    threads: () => jobs,
    close: () => Promise.resolve(),
  };
}
