/**
 * A *recording* is a stored run of a plan, a command or one Go test. Every tool that runs it again does so through this
 * interface. A *case* is the input of one such run: the recording's own, or a variation of it.
 */
import type { Branch } from '../../../nemesis/branching.ts';
import type {
  Comparison,
  CoverageOptions,
  HeldThread,
  Hold,
  ToolOptions,
  TracerSummary,
} from '../../../tracer/index.ts';
import type { Finding } from '../../judge/findings/finding.ts';
import type { RunEvent } from '../../run/plan/events.ts';
import type { CutOff } from '../../run/plan/executor.ts';
import type { ChangedInput } from '../../store/inputs.ts';
import type { RareCode, WhyEvent, WhyFunctions } from '../../store/why.ts';
import { faultlineBuild } from '../../run/plan/environment.ts';

export interface BranchableCase {
  readonly branches?: readonly Branch[] | undefined;
}

export type EnteredFunction = WhyFunctions['only'][number];

/** `undecided`: the run was unknown, could not start, or another finding may have hidden the sought one. */
export type FindingOutcome = 'failed' | 'passed' | 'undecided';

export interface Rerun {
  /** Decides whether the run shows the same failure as `finding`. */
  outcomeOf(finding: Finding): FindingOutcome;
  readonly held: readonly HeldThread[];
}

/** A run that leaves no folder. */
export interface Experiment extends Rerun {
  /** The end of the run, in ms. */
  readonly end: number;
  /** Returns the time by which the run had shown the finding, in ms. If absent, that is the end of the run. */
  timeOf?(finding: Finding): number;
  /** The fault of each lane of a plan that never injected one, for example because its moment never came. */
  readonly missedFaults?: readonly string[];
  /** Whether the run was the recorded one. */
  isExact(): boolean;
  /** Where a seed that should have been the recorded one differed. */
  readonly comparison?: Comparison | undefined;
  /** Returns a value that is equal for two runs that were the same before `at`. */
  prefixUntil(at: number): string;
  /** The most relevant first. Present if they were asked for, and the host can record them. */
  readonly functions?: readonly EnteredFunction[] | undefined;
  /** The code that ran in the requested `interval` and rarely elsewhere. Undefined without an interval. */
  readonly rareCode?: readonly RareCode[] | undefined;
}

export interface ExperimentRequest {
  readonly signal: AbortSignal;
  readonly wantsFunctions?: boolean | undefined;
  /** Asks for the code that runs then. */
  readonly interval?: CoverageOptions['interval'];
  readonly cutOff?: CutOff | undefined;
}

export interface LineDifference {
  /** The number of the first line that differs, starting at 1. */
  readonly line: number;
  /** The recorded line, or null if the recorded history ended earlier. */
  readonly recorded: string | null;
  readonly now: string | null;
}

export interface RerunComparison {
  readonly isExact: boolean;
  /** Undefined unless both runs have a hash of their schedule. */
  readonly schedule: Comparison | undefined;
  /** Where the histories of a plan differ. */
  readonly difference?: LineDifference | null;
  /** Whether the recording lacks the tracer's summary, as after a full disk. */
  readonly isPartial?: boolean;
  readonly changed: readonly ChangedInput[];
}

/** A run that has become a recording itself. */
export interface RecordedRerun extends Rerun {
  readonly folder: string;
  compare(): Promise<RerunComparison>;
  /** Removes the folder, unless an earlier command made it. */
  discard(): void;
}

export interface RecordRequest {
  readonly signal: AbortSignal;
  /** The folder of results. */
  readonly out: string;
  /** Decides where the folder goes, and whether `latest` points to it. */
  readonly purpose: 'replay' | 'nearby' | 'shrunk';
  /** Receives the events of a plan's run. */
  readonly onEvent?: ((event: RunEvent) => void) | undefined;
}

export interface HoldListAccessors<Case> {
  /** Returns undefined if the case draws its holds. */
  listOf(of: Case): readonly Hold[] | undefined;
  withList(of: Case, list: readonly Hold[], options?: { readonly findsOrigins: true }): Case;
}

export interface Recording<Case extends BranchableCase = BranchableCase> {
  /** The real path. */
  readonly folder: string;
  readonly findings: readonly Finding[];
  /** The build of Faultline that made it, if that is known. */
  readonly build: string | undefined;
  readonly isDeterministic: boolean;
  /** Defined if it ran under the tracer. */
  readonly summary: TracerSummary | undefined;
  readonly recordedCase: Case;
  readonly holds: HoldListAccessors<Case>;
  /** Returns the time at which the failure was seen or the load ended, in ms. */
  failureTime(): number;
  /** Returns the programs and files whose contents are no longer the recorded ones. */
  changedInputs(): readonly ChangedInput[];
  experiment(candidate: Case, request: ExperimentRequest): Promise<Experiment>;
  record(candidate: Case, request: RecordRequest): Promise<RecordedRerun>;
  /** Replays under the tracer, and calls `use` with the folder of the replay, which is then removed. Needs a `summary`. */
  examine<Result>(
    tools: ToolOptions,
    signal: AbortSignal,
    use: (folder: string) => Result | Promise<Result>,
  ): Promise<Result>;
  /** Returns what the recording did in a span of time and shortly before, in order. */
  events(from: number, to: number): Promise<readonly WhyEvent[]>;
  /** Gives later runs this machine's environment variables instead of stand-ins. Returns false if that changes nothing. */
  useOwnVariables(): boolean;
  close(): Promise<void>;
}

export const isFromOtherBuild = ({ build }: Pick<Recording, 'build'>): boolean =>
  build !== undefined && build !== faultlineBuild();

/** Stand-ins for variables keep a run exact, unless a program reads one. It then needs this machine's values. */
export async function untilExact<Result>(
  recording: Pick<Recording, 'useOwnVariables'>,
  attempt: () => Promise<Result>,
  isExact: (result: Result) => boolean,
  onRetry?: () => void,
): Promise<Result> {
  const first = await attempt().then(
    (result) => ({ result }),
    // A program may refuse to start with a stand-in.
    (error: unknown) =>
      error instanceof Error && error.name === 'SetupError' ? { error } : Promise.reject(error as Error),
  );
  if ('result' in first && isExact(first.result)) return first.result;
  if (!recording.useOwnVariables()) return 'result' in first ? first.result : Promise.reject(first.error);
  onRetry?.();
  return attempt();
}
