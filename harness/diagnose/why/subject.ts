/** What `why` needs of a recorded failure: a plan's run, or a seed of `exec`. A *case* is the input of one run. */
import type { Branch } from '../../../nemesis/branching.ts';
import type { Finding } from '../../judge/findings/finding.ts';
import type { HeldThread } from '../../../tracer/index.ts';
import type { WhyEvent, WhyFactor, WhyFunctions } from '../../store/why.ts';

export interface BranchableCase {
  readonly branches?: readonly Branch[] | undefined;
}

export type EnteredFunction = WhyFunctions['only'][number];

export interface Observation {
  /** `undecided`: the run was unknown, could not start, or another finding may have hidden the sought one. */
  readonly outcome: 'failed' | 'passed' | 'undecided';
  /** The end of the run, in ms. */
  readonly end: number;
  /** Returns a value that is equal for two runs that were the same before `at`. */
  prefixUntil(at: number): string;
  readonly held: readonly HeldThread[];
  /** The most relevant first. Present if they were asked for, and the host can record them. */
  readonly functions?: readonly EnteredFunction[] | undefined;
}

export interface RunRequest {
  readonly signal: AbortSignal;
  readonly wantsFunctions?: boolean | undefined;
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

export interface Subject<Case extends BranchableCase> {
  readonly finding: Finding;
  readonly isDeterministic: boolean;
  /** Whether a run takes a fraction of a second, so that statements can rest on many. */
  readonly isCheap: boolean;
  /** The case of the recording. */
  readonly recordedCase: Case;
  /** The end of the recording, in ms. */
  readonly end: number;
  /** Whether the run ended as soon as its finding was seen. */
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
  run(candidate: Case, request: RunRequest): Promise<Observation>;
  /** Returns what the recording did in a span of time and shortly before, in order. */
  events(from: number, to: number): Promise<readonly WhyEvent[]>;
  /** Lets later runs use this machine's variables instead of stand-ins. */
  useOwnVariables(): Promise<void>;
  close(): Promise<void>;
}
