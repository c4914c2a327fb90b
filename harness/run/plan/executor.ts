/** Options and result of a run's execution phase, common to all hosts. */
import type { RecordedFault } from '../../../nemesis/index.ts';
import type { ProgramVersion } from '../../../systems/program.ts';
import type { ClusterCopy } from '../../hosts/programs/nodes/cluster-copy.ts';
import type { CoverageOptions, ToolOptions } from '../../../tracer/index.ts';
import type { CheckedRun } from '../../judge/findings.ts';
import type { KnownSignatures } from '../../judge/findings/known.ts';
import type { Plan } from '../../plan/index.ts';
import type { RunFolder } from '../../store/run-folder.ts';
import type { RunVerdict } from '../../store/verdict.ts';
import type { LogSource, RunEvent } from './events.ts';
import type { Answer, Question } from './question.ts';
import type { LiveControl } from './live.ts';
import type { Kill } from '../../judge/story/facts.ts';
import type { SeenViolation } from '../../judge/online/online-protocol.ts';
import type { SqlTask } from '../sql/task.ts';
import type { Divergence } from '../../judge/findings/decision.ts';
import type { Secrets } from '../../secrets/secrets.ts';

export interface ReplaySettings {
  /** The folder of the run that this one repeats exactly. Programs get its environment and paths. */
  readonly recording?: string | undefined;
  /** Gives programs this machine's variables where they differ from the recorded ones, instead of stand-ins. */
  readonly usesOwnVariables?: boolean | undefined;
  /** Set if the run must not change the user's files. It sees them as they were before the run in the folder `of`. */
  readonly rerun?: { readonly of: string | undefined } | undefined;
}

/** Ends a run of programs once it can no longer answer the question for which it was made. Until then, the run is unchanged. */
export interface CutOff {
  /** In ms since the start of the run. */
  readonly at?: number | undefined;
  /** In ms since the start of the final reads. */
  readonly afterLoad?: number | undefined;
}

export interface RunOptions extends ReplaySettings {
  /** Parent directory of run folders. */
  readonly resultsFolder: string;
  /** Whether `<out>/latest` points to this run. Defaults to true. */
  readonly isLatest?: boolean;
  /** Ends the run early: it is cleaned up, and its verdict is `unknown`. */
  readonly signal: AbortSignal;
  readonly onEvent: (event: RunEvent) => void;
  /** The signatures of findings that do not fail the run. */
  readonly knownSignatures?: KnownSignatures | undefined;
  /** Finds the consequences of a finding, which do not fail the run either if that is known. */
  readonly findDivergence?:
    | ((run: CheckedRun & Pick<RunVerdict, 'checks'>, historyFile: string) => Promise<Divergence | undefined>)
    | undefined;
  /** Faults recorded in another run, replayed instead of the plan's faults. */
  readonly schedule?: readonly RecordedFault[];
  /** Records the code that programs execute, on host `lockstep`. The run stays the same; `readCoverage` has the result. */
  readonly coverage?: CoverageOptions | undefined;
  readonly cutOff?: CutOff | undefined;
  /** A command to run at a moment of a run of programs, which then ends. */
  readonly question?: Question | undefined;
  /** Also writes every event and random value of a simulation to the run folder. */
  readonly trace?: boolean;
  /**
   * Extra events and run control for a live observer such as the dashboard. Ignored by simulations, which finish too
   * quickly.
   */
  readonly liveControl?: LiveControl;
  /** Which output of Maelstrom nodes to report as `log` events. */
  readonly log?: readonly LogSource[];
  /** Runs Maelstrom nodes in lockstep without the tracer, to repeat a run that was recorded without the tracer. */
  readonly avoidsTracer?: boolean;
  /** An SQL task to perform on the running system instead of the experiment. */
  readonly task?: SqlTask | undefined;
  /** Set by the run itself: where its folder will be among the results. */
  readonly storedFolder?: string | undefined;
  /** Set by the run itself for a plan with `fromCopy`. */
  readonly copy?: ClusterCopy | undefined;
  /** Examine a run under the tracer. By default, it only takes dumps. */
  readonly tools?: ToolOptions | undefined;
  /** Whether the stacks are read from the run's dumps, which takes a process for each. Defaults to true. */
  readonly unwindsStacks?: boolean;
  /** Whether a run that is not valid keeps its nodes' data, which must then be searched for secrets. Defaults to true. */
  readonly keepsData?: boolean | undefined;
  /** Whether the explanation names lines of the user's source, which takes a replay under the debugger. Defaults to true. */
  readonly namesLines?: boolean;
  /** Called before the verdict is announced. Returns whether a second run has shown the failure, if there was one. */
  readonly confirm?: (folder: string, verdict: RunVerdict) => Promise<boolean | undefined>;
  /** The filter of the run's output. An executor adds the secrets that only it learns. */
  readonly secrets?: Secrets | undefined;
  /** Returns the commands that reproduce the run in `folder`. */
  readonly reproduce: (folder: string) => readonly string[];
}

/** Result of the execution phase, in addition to the history. */
export interface ExecutionResult {
  /** The user ended the run early. */
  readonly interrupted: boolean;
  /** The violation that an online check found, if any. */
  readonly seen: SeenViolation | undefined;
  /** Sentences for the explanation, on the calls of a simulated node that a fault has interrupted. */
  readonly interruptions?: readonly Kill[];
  /** The reason, if the host could not continue the run. */
  readonly abandoned?: string;
  /** A node whose server moved from localhost to its own address during the run. The clients tested the wrong server, so the run is void. */
  readonly movedServer?: string;
  /** The result of `RunOptions.question`. */
  readonly answer?: Answer | undefined;
  /** The result of `RunOptions.task`. */
  readonly result?: unknown;
}

/** A run whose history is recorded, but not yet judged. */
export interface RecordedRun {
  readonly folder: RunFolder;
  readonly startedAt: Date;
  readonly programs: readonly ProgramVersion[];
  readonly result: ExecutionResult;
}

/** Executes and records a run on one kind of host. */
export type RunExecutor = (plan: Plan, folder: RunFolder, options: RunOptions) => Promise<ExecutionResult>;
