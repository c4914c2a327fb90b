/** Runs a plan on any host and returns its result. Searches use this interface; code that needs a lasting run folder calls `runPlan`. */
import type { RecordedFault } from '../../../../nemesis/index.ts';
import type { Op } from '../../../../history/op.ts';
import type { CoverageOptions, HeldThread, RunCoverage } from '../../../../tracer/index.ts';
import type { Plan } from '../../../plan/index.ts';
import type { PhaseClock } from '../phases.ts';
import type { RunOutcome } from '../run.ts';
import type { ReplaySettings, RunOptions } from '../executor.ts';
import type { RunVerdict } from '../../../store/verdict.ts';
import type { ProgramTraces } from './traces.ts';

export interface Trial {
  /** Whether a plan and its seeds determine the run. */
  readonly isDeterministic: boolean;
  /** `thread`: a run computes in memory for milliseconds. `processes`: a run starts processes and takes seconds. */
  readonly cost: 'thread' | 'processes';
  /** Runs a plan. Rejects if the run cannot take place, for example because a node does not start. */
  run(plan: Plan, options?: TrialOptions): Promise<TrialRun>;
}

export interface TrialOptions {
  /** Ends the run early. */
  readonly signal?: AbortSignal;
  /** Skips the work that does not affect the verdict, if that work is a noticeable part of the run. */
  readonly isQuick?: boolean;
  /** Gets the virtual clock of a simulation when it starts. */
  readonly onClock?: (now: () => number) => void;
  /** Gets the phases of a simulation. Those of processes are events. */
  readonly onPhase?: PhaseClock['enter'];
  /** Records the code that programs execute, if the host can. */
  readonly coverage?: CoverageOptions | undefined;
  readonly cutOff?: RunOptions['cutOff'];
  /** Gets the events of a run whose nodes are processes. */
  readonly onEvent?: RunOptions['onEvent'] | undefined;
  readonly replaySettings?: ReplaySettings;
  /** Keeps the run folder, if the trial writes one. The caller removes the folder. */
  readonly keepFolder?: Pick<RunOptions, 'resultsFolder' | 'reproduce' | 'keepsData'> & {
    /** Called with the folder before the run starts. */
    readonly onFolder?: (folder: string) => void;
  };
}

export interface TrialRun extends Pick<RunVerdict, 'verdict' | 'ops' | 'checks'> {
  readonly history: readonly Op[];
  /** The types of message that the nodes of a user's simulated system have sent. */
  readonly messages?: readonly string[] | undefined;
  /** The size of all that they have sent to each other. */
  readonly sentBytes?: number | undefined;
  /** The faults that were injected. */
  readonly schedule: readonly RecordedFault[];
  /** The threads that were held, if the plan has `holds`. */
  readonly held?: readonly HeldThread[] | undefined;
  /** The code that ran, if `TrialOptions.coverage` asked for it. */
  readonly code?: RunCoverage | undefined;
  /** How often each mark was reached, by any node. */
  readonly marks: { readonly [mark: string]: number };
  /** For a recorded run with `rounds`: when each mark was first reached, in ms. */
  readonly markTimes?: { readonly [mark: string]: number };
  /** For each finding that is a line of a node's log, a time by which it was printed, in ns. */
  readonly loggedTimes?: { readonly [signature: string]: number };
  /** Duration of the run on the host's clock, in ms. */
  readonly virtual: number;
  /** The tracer's steps before the first operation, and in all. Absent on other hosts. */
  readonly steps?: { readonly starting: number; readonly all: number } | undefined;
  /** Number of simulation events. */
  readonly events: number;
  /** Present for a simulated program. Those of other programs are in the run folder. */
  readonly traces?: ProgramTraces | undefined;
  /** The run folder and its verdict, if the folder was kept. */
  readonly recording?: RunOutcome;
}
