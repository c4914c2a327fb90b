/** What the judge is told about a history, and what it returns. */
import type { Guard } from '../../checkers/leases/guard.ts';
import type { Delivery } from '../../checkers/streams/stream.ts';
import type { RequestedLevel } from '../../checkers/transactions/levels.ts';
import { type CheckerName } from '../../checkers/catalogue.ts';
import type { SystemInvariants } from '../../checkers/invariants/invariants.ts';
import type { LinearizableOptions } from '../../checkers/linearizable/linearizable.ts';
import type { SetResultOptions } from '../../checkers/linearizable/set-results.ts';
import type { DeleteResultOptions } from '../../checkers/linearizable/delete-results.ts';
import type { LogLines } from '../../checkers/run/crashes/log-lines.ts';
import { type Goals } from '../../checkers/run/goals.ts';
import { type NodesOptions } from '../../checkers/run/crashes/nodes.ts';
import { type Requirements } from '../../checkers/run/non-vacuity.ts';
import type { OutageOptions } from '../../checkers/run/outages/report.ts';
import type { Limits } from '../../checkers/limits.ts';
import type { Workload } from '../../workloads/types.ts';
import type { FormatName, TornLine } from '../../history/reader.ts';
import type { Origins } from '../../history/origins.ts';
import type { RunVerdict } from '../store/verdict.ts';
import { type TranslatedReadOptions } from './interpret/operations/read-translated.ts';
import type { FinalChecks } from '../../checkers/run/final-omissions.ts';
import type { Caveat } from '../../checkers/caveats.ts';

export interface JudgeOptions {
  /** The model defines correct results. `missing` returns the reason why a model could not be loaded. */
  readonly workload: Pick<Workload, 'model' | 'check'> & {
    readonly missing?: (check: CheckerName) => string;
  };
  /** The invariants of the system under test, or undefined if unknown. */
  readonly invariants?: SystemInvariants | undefined;
  readonly checks: readonly CheckerName[];
  /** See `CheckerOptions.hasIndependentKeys`. */
  readonly hasIndependentKeys?: boolean;
  /**
   * The minimum that the run must have exercised. With requirements, a run that was ended early is never valid.
   * Undefined for a third-party history.
   */
  readonly require: Requirements | undefined;
  readonly finalChecks?: FinalChecks;
  /** What the plan leaves unchecked. */
  readonly caveats?: readonly Caveat[];
  /** The causes of `unchecked` caveats that a setting has accepted, and that are therefore only scope. */
  readonly waived?: readonly Caveat['cause'][];
  /** Whether the run went on past violations, so that each key is checked to its end. */
  readonly goesOn?: boolean;
  /** The verdict that the plan expects. Defaults to `valid`. */
  readonly expect?: 'valid' | 'invalid';
  /** Limits on messages, latency and availability. Undefined if they are not measured. */
  readonly goals?: Goals | undefined;
  /** The cluster whose outages are measured, and their limit. */
  readonly outages?: OutageOptions | undefined;
  /** The pattern that no line of a node's log may match; for the check `log-pattern`. */
  readonly logPattern?: string | undefined;
  /** The set checks allow losing an element that is younger than this at a crash or power loss, in ms. */
  readonly durableAfter?: number | undefined;
  /** For how long the checks of read-after-write let a read miss a write, in ms. */
  readonly staleness?: number | undefined;
  /** What change streams promise; for the check `watch`. */
  readonly delivery?: Delivery | undefined;
  /** How the resource behind a lock is protected; for the check `lease`. */
  readonly guard?: Guard | undefined;
  /** Undefined if no logs are kept, as in an in-memory simulation without `logPattern`. */
  readonly logs?: () => Iterable<LogLines>;
  /** Returns the errors that a node's system calls failed with, if they were traced. */
  readonly callErrorsOf?: (node: string) => readonly string[] | undefined;
  /** Returns the stack of each node process that a signal crashed. Only runs on `lockstep` record these. */
  readonly tracedCrashes?: NodesOptions['tracedCrashes'];
  /** Names the functions in which the nodes of a stuck system wait. Only runs on `lockstep` record these. */
  readonly stuckIn?: () => readonly (string | undefined)[];
  /** Set if the host refused a system call and a program failed because of that. Its crash report is then no finding. */
  readonly wasCallRefused?: boolean;
  /** Returns the files in which the program reported its own assertions. */
  readonly sdkOutputs?: () => readonly LogLines[];
  /** The isolation level that transactions should have. */
  readonly level?: RequestedLevel;
  /** The check timeout in ms. */
  readonly timeout: number;
  /** Set if the user chose no timeout. A history that is checked in segments then gets time in proportion to its size. */
  readonly isTimeoutDefault?: boolean;
  /** Limits that the user set. They apply to every checker, and include reading the history. */
  readonly limits?: Limits | undefined;
  /** Set instead of `limits` if another thread enforces the user's limits. */
  readonly supervisor?: Supervisor | undefined;
  /** Whether to also measure latency, and availability unless `outages` is given. Defaults to true. */
  readonly includesMeasurements?: boolean;
  /** Additional options for the `linearizable` check. */
  readonly linearizable?: Omit<LinearizableOptions, 'timeout' | 'startThreads'> &
    SetResultOptions &
    DeleteResultOptions;
  /** Options for reading and interpreting the history. */
  readonly readOptions?: Omit<TranslatedReadOptions, 'onTorn' | 'onChange'>;
}

/** The thread that terminates a check at its time or memory limit, and then reports the results received so far. */
export interface Supervisor {
  /** The time at which searches should stop by themselves, as a `performance.now()` value. */
  readonly deadline: number | undefined;
  readonly spareMemory: (() => number) | undefined;
  /** Called with the results so far, and the names of the checks that have none yet. */
  onPartial(judgeResult: Omit<JudgeResult, 'verdict'>, pending: readonly string[]): void;
}

export interface JudgeResult extends Pick<RunVerdict, 'verdict' | 'ops' | 'checks'> {
  /** A truncated last line. The verdict covers the lines before it. */
  readonly torn: TornLine | undefined;
  readonly format: FormatName;
  /** Descriptions of the normalizations applied to the file, such as sorting lines or renumbering clients. */
  readonly changes: readonly string[];
  /** For a file from elsewhere. */
  readonly origins?: Origins | undefined;
  /** See `FileFacts`. */
  readonly hasSeparateSums?: boolean | undefined;
}
