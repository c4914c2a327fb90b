/** What `why` needs of a recorded failure, beyond the `Recording`: the finding, and the factors that it may need. */
import type { Finding } from '../../judge/findings/finding.ts';
import type { BrokenInterval, ProofInterval, WhyFactor } from '../../store/why.ts';
import type {
  BranchableCase,
  Experiment,
  ExperimentRequest,
  FindingOutcome,
  Recording,
} from '../recording/recording.ts';

export interface Observation extends Pick<
  Experiment,
  'end' | 'prefixUntil' | 'held' | 'functions' | 'rareCode' | 'missedFaults'
> {
  readonly outcome: FindingOutcome;
  /** The time of the finding in a run that may have gone on past it, in ms. */
  readonly failedAt?: number | undefined;
}

export interface Failure<Case> {
  readonly case: Case;
  readonly observation: Observation;
}

/** Something that a failure may need. */
export interface Factor<Case> extends Pick<WhyFactor, 'kind' | 'id' | 'name' | 'at'> {
  remove(from: Case): Case;
}

/** Resolves with undefined if the case does not fail, or if the time is up. `branchTime` is the time of its first change. */
export type CandidateRunner<Case> = (
  candidate: Case,
  branchTime?: number,
) => Promise<Failure<Case> | undefined>;

export interface Reduction<Case> {
  /** A failure that has all of `keptFactors` and none of `removedFactors`. */
  readonly failure: Failure<Case>;
  readonly keptFactors: readonly Factor<Case>[];
  readonly removedFactors: readonly Omit<Factor<Case>, 'remove'>[];
}

/** Removes the factors of one kind from a failure, as far as it still fails. */
export type Reducer<Case> = (from: Failure<Case>, attempt: CandidateRunner<Case>) => Promise<Reduction<Case>>;

export interface Target<Case extends BranchableCase> extends Pick<
  Recording<Case>,
  'isDeterministic' | 'recordedCase' | 'events'
> {
  readonly finding: Finding;
  /** For a broken invariant of a program. `replay` then records the rare code in it. */
  readonly broken?: BrokenInterval | undefined;
  /** For a wrong result of a program. `replay` then records the code in it. */
  readonly proof?: ProofInterval | undefined;
  /** The time at which `run` ends a case that has not failed, in ms. */
  readonly cutOffTime?: number | undefined;
  /** Whether several cases can run at a time without disturbing each other. */
  readonly isConcurrent?: boolean;
  /** Whether a run takes a fraction of a second, so that statements can rest on many. */
  readonly isCheap: boolean;
  /** The end of the recording, in ms. */
  readonly end: number;
  /** Whether a finding ended the run early. False if the run has several findings and this one has no time of its own. */
  readonly hasStopped: boolean;
  /** The times at which faults started. */
  readonly faultTimes: readonly number[];
  readonly reducers: readonly Reducer<Case>[];
  readonly settings: readonly Factor<Case>[];
  /** Runs the recording again. Resolves with undefined unless that run is identical. */
  replay(signal: AbortSignal): Promise<Failure<Case> | undefined>;
  /** Returns the case with a load that ends some time after the failure, and that time, if this saves much. */
  shortenedCase?(): { readonly case: Case; readonly time: number } | undefined;
  /** Returns the case without the holds that it lists from `at` on. */
  withoutLaterHolds(failure: Failure<Case>, at: number): Case;
  run(candidate: Case, request: ExperimentRequest): Promise<Observation>;
}
