/**
 * Checks a recorded history: streams each op to every checker and combines their verdicts. Uses only the recorded data
 * and the given options.
 */
import { CHANCE } from '../../checkers/conclusion.ts';
import { detailsOf, violationDetailsOf } from '../../checkers/details.ts';
import { dirname } from 'node:path';
import type { Guard } from '../../checkers/leases/guard.ts';
import { AnswersChecker } from '../../checkers/run/answers.ts';
import type { Delivery } from '../../checkers/streams/stream.ts';
import type { RequestedLevel } from '../../checkers/transactions/levels.ts';
import { AvailabilityChecker } from '../../checkers/run/availability.ts';
import { checkersByName, type CheckerName } from '../../checkers/catalogue.ts';
import { CheckerSet } from '../../checkers/compose.ts';
import type { SystemInvariants } from '../../checkers/invariants/invariants.ts';
import type { LinearizableOptions } from '../../checkers/linearizable/linearizable.ts';
import type { LongHistoryOptions } from '../../checkers/linearizable/long/long-linearizable.ts';
import { AssertionsChecker } from '../../checkers/run/assertions.ts';
import type { LogLines } from '../../checkers/run/crashes/log-lines.ts';
import { PANIC_PATTERN } from '../../checkers/run/crashes/log-pattern.ts';
import { adjustForEarlyEnd } from '../../checkers/run/early-end.ts';
import { GoalsChecker, type Goals } from '../../checkers/run/goals.ts';
import { NodeCrashChecker, type NodesOptions } from '../../checkers/run/crashes/nodes.ts';
import { NonVacuityChecker, type Requirements } from '../../checkers/run/non-vacuity.ts';
import { RecoveryChecker } from '../../checkers/run/recovery.ts';
import { UnreadableKeysChecker } from '../../checkers/run/unreadable.ts';
import { ReplicasChecker } from '../../checkers/run/replicas.ts';
import { StatsChecker } from '../../checkers/run/stats.ts';
import type { Limits } from '../../checkers/limits.ts';
import { NotChecked } from '../../checkers/not-checked.ts';
import { composeVerdicts, type Checker, type CheckResult } from '../../checkers/types.ts';
import { isUserModel } from '../../checkers/user-model/user-model.ts';
import { builtModule } from '../../platform/node/built.ts';
import { requireComparisons, RunCaveats, withMalformedResults } from './evidence.ts';
import {
  readCallErrors,
  readTracedCrashes,
  readRunLogs,
  readSdkOutputs,
  readWaitingThreads,
} from './logs.ts';
import { canSegment, LongHistory, isLikelyLongHistory } from './long-history.ts';
import { LONG_HISTORY_BYTES } from '../../history/long.ts';
import { threadPool } from '../../platform/node/thread-pool.ts';
import type { Workload } from '../../workloads/types.ts';
import { isClientOp, type Op } from '../../history/op.ts';
import type { FormatName, TornLine } from '../../history/reader.ts';
import type { RunVerdict } from '../store/verdict.ts';
import { readTranslatedOps, type TranslatedReadOptions } from './interpret/operations/read-translated.ts';
import { waitingFunctions } from '../../checkers/run/waiting-functions.ts';
import type { FinalChecks } from '../../checkers/run/final-omissions.ts';
import type { Caveat } from '../../checkers/caveats.ts';

const PARTITION_WORKER = builtModule(import.meta.url, '../../checkers/linearizable/partition-worker');

const NO_LOGS: Caveat = {
  check: 'log-pattern',
  cause: 'no-logs',
  reason: 'simulated seeds keep no logs',
  remedy: 'use `faultline run`',
};
const UNUSED_CHECK: Caveat = {
  check: 'workload',
  cause: 'not-judged',
  reason: "the workload's check() did not run",
  remedy: 'add `workload` to `checks`',
};

export interface JudgeOptions {
  /** The model defines correct results. `missing` returns the reason why a model could not be loaded. */
  readonly workload: Pick<Workload, 'model' | 'check'> & {
    readonly missing?: (check: CheckerName) => string;
  };
  /** The invariants of the system under test, or undefined if unknown. */
  readonly invariants?: SystemInvariants | undefined;
  readonly checks: readonly CheckerName[];
  /**
   * The minimum that the run must have exercised. With requirements, a run that was ended early is never valid.
   * Undefined for a third-party history.
   */
  readonly require: Requirements | undefined;
  readonly finalChecks?: FinalChecks;
  /** What the plan leaves unchecked. */
  readonly caveats?: readonly Caveat[];
  /** The verdict that the plan expects. Defaults to `valid`. */
  readonly expect?: 'valid' | 'invalid';
  /** Limits on messages, latency and availability. Undefined if they are not measured. */
  readonly goals?: Goals | undefined;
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
  /** Undefined if no logs are kept, as in an in-memory simulation. Logs are then not checked. */
  readonly logs?: () => Iterable<LogLines>;
  /** Returns the errors that a node's system calls failed with, if they were traced. */
  readonly callErrorsOf?: (node: string) => readonly string[] | undefined;
  /** Returns the stack of each node process that a signal crashed. Only runs on `lockstep` record these. */
  readonly tracedCrashes?: NodesOptions['tracedCrashes'];
  /** Names the functions in which the nodes of a stuck system wait. Only runs on `lockstep` record these. */
  readonly stuckIn?: () => string | undefined;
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
  /** Whether to also measure latency and availability under faults. Defaults to true. */
  readonly includesMeasurements?: boolean;
  /** Additional options for the `linearizable` check. */
  readonly linearizable?: Omit<LinearizableOptions, 'timeout' | 'startThreads'>;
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
  /**
   * A truncated last line left by a killed harness. The verdict covers the preceding prefix, which is sound because a
   * prefix of a linearizable history is linearizable.
   */
  readonly torn: TornLine | undefined;
  readonly format: FormatName;
  /** Descriptions of the normalizations applied to the file, such as sorting lines or renumbering clients. */
  readonly changes: readonly string[];
}

/** Checks a history file. Throws `HistoryFormatError` if the file is not a history. */
export async function judge(file: string, judgeOptions: JudgeOptions): Promise<JudgeResult> {
  const optionsWithLogs = {
    logs: () => readRunLogs(file),
    callErrorsOf: (node: string) => readCallErrors(file, node),
    tracedCrashes: () => readTracedCrashes(dirname(file)),
    stuckIn: () => waitingFunctions(readWaitingThreads(dirname(file)) ?? []),
    sdkOutputs: () => readSdkOutputs(file),
    ...judgeOptions,
  };
  // Do not check in segments if a witness is requested: it lists every operation, so it cannot be built in bounded
  // memory.
  const maySegment =
    canSegment(optionsWithLogs.checks, optionsWithLogs.workload.model) &&
    !optionsWithLogs.linearizable?.witness;
  if (maySegment && isLikelyLongHistory(file)) return judgeInSegments(file, optionsWithLogs);
  const judgement = new RunningCheck(optionsWithLogs);
  const notes = new HistoryReadNotices();
  let isLong = false;
  const format = await readTranslatedOps(file, (op) => judgement.push(op), {
    ...optionsWithLogs.readOptions,
    ...notes.listeners,
    onProgress: (bytes) => {
      isLong = maySegment && bytes > LONG_HISTORY_BYTES;
      return isLong || judgement.isStopped ? 'stop' : optionsWithLogs.readOptions?.onProgress?.(bytes);
    },
  });
  if (isLong) return judgeInSegments(file, optionsWithLogs);
  return finishJudgement(judgement, notes, format, optionsWithLogs);
}

async function judgeInSegments(file: string, judgeOptions: JudgeOptions): Promise<JudgeResult> {
  const { readOptions = {}, timeout, isTimeoutDefault = false } = judgeOptions;
  const deadline = judgeOptions.supervisor?.deadline ?? judgeOptions.limits?.deadline;
  const longHistory = new LongHistory(file, readOptions, timeout, isTimeoutDefault, deadline);
  const judgement = new RunningCheck(judgeOptions, longHistory);
  const notes = new HistoryReadNotices();
  let isLate = false;
  const format = await longHistory.rereadHistory(
    (op) => judgement.push(op),
    () => (isLate = longHistory.isTimedOut),
    notes.listeners,
  );
  const judgeResult = await finishJudgement(judgement, notes, format, isLate ? {} : judgeOptions);
  if (!isLate) return judgeResult;
  // The time limit ended reading early, so no check has seen the whole history.
  const seconds = longHistory.timeLimit() / 1000;
  const summary = `no verdict within ${seconds} s: ${judgeResult.ops} operations were read; allow more with faultline check --timeout`;
  const checks = [{ checker: 'linearizable', ...CHANCE, summary, details: null }];
  return { ...judgeResult, verdict: 'unknown', checks };
}

async function finishJudgement(
  judgement: RunningCheck,
  { tornLine, changes }: HistoryReadNotices,
  format: FormatName,
  { supervisor }: Pick<JudgeOptions, 'supervisor'>,
): Promise<JudgeResult> {
  const file = { torn: tornLine, format, changes };
  const onPartial: PartialResultListener | undefined =
    supervisor && (({ pending, ...partial }) => supervisor.onPartial({ ...partial, ...file }, pending));
  return { ...(await judgement.finish(onPartial)), ...file };
}

type PartialResultListener = (
  partial: Pick<RunVerdict, 'ops' | 'checks'> & { readonly pending: readonly string[] },
) => void;

/** Collects what the reader reports about the file. */
class HistoryReadNotices {
  tornLine: TornLine | undefined;
  readonly changes: string[] = [];
  readonly listeners: Pick<TranslatedReadOptions, 'onTorn' | 'onChange'> = {
    onTorn: (line) => (this.tornLine = line),
    onChange: (change) => this.changes.push(change),
  };
}

/** Checks a history that is pushed op by op, in order. */
export class RunningCheck {
  readonly #checkers: CheckerSet;
  #ops = 0;
  /** Whether this is the history of a run that has not reached its final reads. */
  #endedEarly: boolean;
  readonly #caveats: RunCaveats;
  readonly #requestedChecks: readonly string[];
  readonly #isRun: boolean;
  readonly #finalChecks: FinalChecks;
  #onPartial: PartialResultListener | undefined;

  constructor(judgeOptions: Omit<JudgeOptions, 'readOptions'>, long?: LongHistoryOptions) {
    this.#isRun = this.#endedEarly = judgeOptions.require !== undefined;
    this.#finalChecks = judgeOptions.finalChecks ?? {};
    this.#requestedChecks = judgeOptions.checks;
    this.#caveats = new RunCaveats(plannedCaveats(judgeOptions), this.#finalChecks, this.#isRun);
    const onDecided = (result: CheckResult): void => {
      this.#checkers.setProvisional(result.checker, result);
      this.#reportPartial();
    };
    const checkers = checkersFor(judgeOptions, long, judgeOptions.supervisor && onDecided);
    this.#checkers = new CheckerSet(checkers, long ? undefined : judgeOptions.limits);
  }

  /** Whether a limit was reached, so that reading can stop. */
  get isStopped(): boolean {
    return this.#checkers.isStopped;
  }

  push(op: Op): void {
    if (isClientOp(op) && op.type === 'invoke') this.#ops++;
    else if (op.process === 'runner' && op.f === 'final-reads') this.#endedEarly = false;
    this.#caveats.push(op);
    this.#checkers.push(op);
  }

  /** Calls `onPartial` if a violation or the requested isolation level is known before all checks have finished. */
  async finish(onPartial?: PartialResultListener): Promise<Pick<RunVerdict, 'verdict' | 'ops' | 'checks'>> {
    this.#onPartial = onPartial;
    const results = await this.#checkers.finish(({ verdict }) => {
      if (verdict === 'invalid' && this.#checkers.partialResults.pending.length > 0) this.#reportPartial();
    });
    const checks = this.#visibleChecks(results);
    return { verdict: composeVerdicts(checks.map((check) => check.verdict)), ops: this.#ops, checks };
  }

  #reportPartial(): void {
    const { pending, checks } = this.#checkers.partialResults;
    this.#onPartial?.({ ops: this.#ops, checks: this.#visibleChecks(checks), pending });
  }

  #visibleChecks(checkResults: readonly CheckResult[]): RunVerdict['checks'] {
    const results = withCrashBeforeConsequences(checkResults, this.#finalChecks)
      .filter((result) => !isInapplicable(result, this.#requestedChecks))
      .map((result) => requireComparisons(result, this.#requestedChecks.includes(result.checker)));
    const judged = this.#caveats.addTo(this.#isRun ? withMalformedResults(results) : results);
    // The cast is safe: the details are JSON, but zod gives them another type.
    return (this.#endedEarly ? adjustForEarlyEnd(judged) : judged) as RunVerdict['checks'];
  }
}

/** Some checks are added to every run, and appear only if they had something to say. */
function isInapplicable(result: CheckResult, requested: readonly string[]): boolean {
  const { checker, verdict, details } = result;
  const rules = detailsOf([result], 'invariants');
  if (checker === 'unreadable' || (checker === 'answers' && !requested.includes(checker)))
    return verdict !== 'invalid';
  if (verdict !== 'valid') return false;
  return (
    (checker === 'replicas' && details === null) ||
    (rules?.unapplied !== undefined && rules.invariants.length === 0)
  );
}

function plannedCaveats({
  checks,
  logs,
  workload,
  caveats = [],
}: Omit<JudgeOptions, 'readOptions'>): readonly Caveat[] {
  return [
    ...caveats,
    ...(checks.includes('log-pattern') && !logs ? [NO_LOGS] : []),
    ...(workload.check && !checks.includes('workload') ? [UNUSED_CHECK] : []),
  ];
}

/** The first invalid check is the one that is explained and shrunk. Missing work or a stall after a crash follows from that crash. */
function withCrashBeforeConsequences(
  checks: readonly CheckResult[],
  { hasWorkers, isUsersModule }: FinalChecks,
): readonly CheckResult[] {
  const crash = checks.find((check) => violationDetailsOf([check], 'nodes')?.ended.length);
  const { checker, anomalies } = checks.find(({ verdict }) => verdict === 'invalid') ?? {};
  if (crash === undefined || anomalies === undefined) return checks;

  const isMissingWork =
    checker === 'settled-state' || anomalies.every(({ kind }) => /^(lost |write not applied)/.test(kind));
  const isConsequence = (hasWorkers && isMissingWork) || (isUsersModule && checker === 'recovery');
  return isConsequence ? [crash, ...checks.filter((check) => check !== crash)] : checks;
}

/** Creates the checkers, in display order. */
function checkersFor(
  {
    workload,
    invariants,
    checks,
    require,
    goals,
    finalChecks,
    expect,
    logPattern,
    durableAfter,
    staleness,
    delivery,
    guard,
    logs,
    wasCallRefused,
    callErrorsOf,
    tracedCrashes,
    stuckIn,
    sdkOutputs,
    timeout,
    limits,
    supervisor,
    level,
    includesMeasurements = true,
    linearizable,
  }: Omit<JudgeOptions, 'readOptions'>,
  segmentation: LongHistoryOptions | undefined,
  onDecided: ((result: CheckResult) => void) | undefined,
): Record<string, Checker> {
  const assertions = sdkOutputs?.() ?? [];
  return {
    ...Object.fromEntries(
      checks
        .filter((check) => check !== 'log-pattern' || logs)
        .map((check) => [
          check,
          (checkersByName[check].functions === undefined || check === 'workload') && workload.missing
            ? new NotChecked(check, workload.missing(check))
            : checkersByName[check].make({
                ...linearizable,
                model: workload.model,
                check: workload.check,
                durableAfter,
                staleness,
                delivery,
                guard,
                invariants,
                logPattern,
                logs,
                timeout,
                deadline: segmentation ? undefined : (supervisor ?? limits)?.deadline,
                spareMemory: supervisor?.spareMemory,
                ...(check === 'transactions' && { onDecided }),
                segmentation,
                ...(level && { level }),
                startThreads: (threads, memory) => threadPool(PARTITION_WORKER, threads, memory),
              }),
        ]),
    ),
    ...(assertions.length > 0 && { assertions: new AssertionsChecker(assertions) }),
    'non-vacuity': new NonVacuityChecker(
      require ?? { okOps: 1, faults: 0 },
      logs,
      isUserModel(workload.model),
    ),
    ...(require && finalPhaseCheckers(expect === 'invalid', finalChecks, stuckIn)),
    ...(require && !checks.includes('replicas') && { replicas: new ReplicasChecker() }),
    ...(finalChecks?.hasProtocol && !checks.includes('answers') && { answers: new AnswersChecker() }),
    ...(goals && { goals: new GoalsChecker(goals) }),
    nodes: new NodeCrashChecker({
      logs: wasCallRefused === true ? undefined : logs,
      callErrorsOf,
      tracedCrashes,
      reportedPattern: checks.includes('log-pattern') ? new RegExp(logPattern ?? PANIC_PATTERN) : undefined,
    }),
    ...(includesMeasurements && { availability: new AvailabilityChecker(), stats: new StatsChecker() }),
  };
}

function finalPhaseCheckers(
  isViolationExpected: boolean,
  finalChecks: FinalChecks | undefined,
  stuckIn?: () => string | undefined,
): {
  recovery: RecoveryChecker;
  unreadable: UnreadableKeysChecker;
} {
  const unreadableKeysChecker = new UnreadableKeysChecker();
  return {
    recovery: new RecoveryChecker({ isViolationExpected, unreadableKeysChecker, stuckIn, finalChecks }),
    unreadable: unreadableKeysChecker,
  };
}
