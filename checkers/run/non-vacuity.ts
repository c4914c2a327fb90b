/**
 * Checks that a run could have shown a violation. A history without operations is linearizable and one without
 * faults says nothing about fault tolerance, so neither may pass. The result is `unknown` unless:
 *
 *  - at least `okOps` operations, and at least one, succeeded before the final reads;
 *  - every function that was invoked succeeded at least once, or without a plan, some read if any was tried;
 *    (a user's model does not say which functions read, so there it is some result, if any function kept failing);
 *  - without a plan, some write succeeded, if many were tried;
 *  - every nemesis entry (or one of them, with `lanes: 'some'`) had an active fault while the workload was running;
 *  - every active fault was observed to take effect and none failed to start. Skipped faults (no leader to target,
 *    for example) and idle faults (a slow disk that nothing used) do not count as active;
 *  - some node reached every required mark;
 *  - the host kept control of every node until the end.
 *
 * `details`: `NonVacuityDetails`.
 */
import { isDeepStrictEqual } from 'node:util';
import { isClientOp, CAS_MISMATCH_ERROR, type Op } from '../../history/op.ts';
import { diagnosisCaveat, withCaveats, type OwnCaveat } from '../caveats.ts';
import { formatWithCommas, plural } from '../../history/wording.ts';
import { CHANCE, TOO_FEW_OPERATIONS, valid } from '../conclusion.ts';
import { Diagnosis, quoteLoggedException } from './diagnosis.ts';
import { FailedWrites } from './failed-operations.ts';
import { FaultEffects, type FaultCounts, type FaultRequirements } from './fault-effects.ts';
import type { Fault } from './faults.ts';
import type { Checker, CheckResult } from '../types.ts';
import { ErrorCounts, FunctionOutcomes, type FailedFunction } from './function-outcomes.ts';
import type { LogLines } from './crashes/log-lines.ts';
import { caveatsOfUnseenNodes } from './operation-caveats.ts';
import { OperationTable, type OperationCount } from './operation-table.ts';
import { isReadOp } from './reads.ts';
import { parseMachineLoad, neverSucceededText, trafficText, type MachineLoad } from './traffic-text.ts';
import { errorKind, isProgrammingError } from './error-kind.ts';
import { getOwnProperty } from '../../history/json.ts';

/** A compare-and-set that always mismatches is reported only if it was invoked at least this often. */
const MIN_CAS_ATTEMPTS = 10;
/** A function that had failed this often while others succeeded was broken already. */
const MIN_EARLIER_FAILURES = 10;

/** In a history from elsewhere, a function that was tried fewer times may have failed by chance. */
const MIN_NAMED_ATTEMPTS = 3;

const OVERRUN_TEXT =
  'the nodes stayed busy after `maxSteps` had ended the workload, so the final operations were cut short; look for a loop that repeats a call without waiting, or for messages that multiply, or raise `maxSteps`';

const ROUNDS_REMEDY = 'remove that cause, or accept it with `require.faults: some`';

export interface Requirements extends FaultRequirements {
  readonly okOps: number;
  /** Marks that a node must have reached. */
  readonly marks?: readonly string[];
  /** The plan's workload settings. Absent for a history from another tool. */
  readonly workload?: PlannedWorkload;
}

export interface PlannedWorkload {
  /**
   * True if the plan lists its operations explicitly. The plan may then intend a mismatch, or a failure during a fault.
   */
  readonly isScripted: boolean;
  /** The most operations that the plan's rate and time allow. */
  readonly operations: number;
  /** The nodes that clients can choose from, if the system is an external program. */
  readonly nodes?: readonly string[];
}

export type NonVacuityDetails = {
  readonly okOps: number;
  readonly operations?: readonly OperationCount[];
  readonly faults: FaultCounts;
  /** The reasons why the run proves too little; empty if the result is valid. */
  readonly lacks: readonly string[];
  /** Set if the first reason may also be why operations failed and other checks are unknown. */
  readonly isCause?: true;
  /** What the statuses and logs show, if no operation succeeded, or none of one function. */
  readonly diagnosis?: readonly string[];
};

export class NonVacuityChecker implements Checker {
  readonly #requirements: Requirements;
  readonly #readLogs: () => Iterable<LogLines>;
  readonly #hasUserModel: boolean;
  /** With a user's model: the argument of each process's last invocation. */
  readonly #arguments = new Map<Op['process'], Op['value']>();
  readonly #diagnosis = new Diagnosis();
  readonly #faults: FaultEffects;
  readonly #reachedMarks = new Set<string>();
  readonly #functionOutcomes = new FunctionOutcomes();
  readonly #failedWrites = new FailedWrites();
  readonly #operations: OperationTable;
  /** Errors before the final reads, without compare-and-set mismatches. */
  readonly #errors = new ErrorCounts();
  #hasRead = false;
  #hasFinalWrite = false;
  #invoked = 0;
  #okOps = 0;
  #okFinalReads = 0;
  #endedEarly: number | undefined;
  /** Why the later rounds were left out, if they were. */
  readonly #skippedRounds: string[] = [];
  #hasOverrun = false;
  #isCutOff = false;
  #hasGivenUp = false;
  #lastOpTime = 0;
  /** Times of the first and the last client operation before the final reads. */
  #firstOpTime: number | undefined;
  #endTime = 0;
  #isInFinalReads = false;
  /** The functions that were broken when the first node ended. Undefined if none has. */
  #brokenBeforeExit: readonly string[] | undefined;
  #machineLoad: MachineLoad | undefined;
  /** Why the host lost control of a node. */
  #controlLossReason: string | undefined;
  /** Connections from other programs that were closed. */
  #foreignConnections = 0;

  constructor(
    require: Requirements,
    logs: () => Iterable<LogLines> = () => [],
    hasUserModel = false,
    operations = new OperationTable(),
  ) {
    this.#operations = operations;
    this.#hasUserModel = hasUserModel;
    this.#requirements = require;
    this.#faults = new FaultEffects(require);
    this.#readLogs = logs;
  }

  push(op: Op): void {
    this.#lastOpTime = op.time;
    this.#operations.push(op);
    if (isClientOp(op)) {
      if (op.type === 'invoke') this.#invoked++;
      else if (op.type === 'ok') {
        this.#okOps++;
        if (this.#isInFinalReads) this.#okFinalReads++;
      } else if (!this.#isInFinalReads && op.error !== CAS_MISMATCH_ERROR) this.#errors.add(op.error);
      this.#functionOutcomes.push(op);
      if (!this.#requirements.workload) {
        this.#hasRead ||= this.#isResult(op);
        this.#failedWrites.push(op);
      }
      this.#firstOpTime ??= op.time;
      if (!this.#isInFinalReads) this.#endTime = op.time;
    } else {
      this.#faults.push(op);
      this.#diagnosis.push(op);
      if (op.process === 'runner' && op.f === 'ended-early') this.#endedEarly = op.time;
      if (op.process === 'runner' && op.f === 'rounds.ended' && typeof op.value === 'string')
        this.#skippedRounds.push(`the later rounds were left out, because ${op.value}`);
      if (op.process === 'runner' && op.f === 'step-limit') this.#hasOverrun = true;
      if (op.process === 'runner' && op.f === 'final-write')
        this.#hasFinalWrite = getOwnProperty(op.value, 'outcome') === 'ok';
      if (op.process === 'runner' && op.f === 'gave-up') this.#hasGivenUp = true;
      if (op.process === 'runner' && op.f === 'cut-off') this.#isCutOff = true;
      if (op.process === 'runner' && op.f === 'final-reads') this.#isInFinalReads = true;
      if (op.process === 'host' && (op.f === 'node.exited' || op.f === 'node.halted'))
        this.#brokenBeforeExit ??= this.#functionOutcomes
          .neverSucceeded()
          .filter(({ error }) => this.#okOps > 0 && (error?.count ?? 0) >= MIN_EARLIER_FAILURES)
          .map(({ name }) => name);
      if (op.process === 'host' && op.f === 'lost')
        this.#controlLossReason = op.error ?? 'lost control of a node';
      if (op.process === 'host' && op.f === 'machine') this.#machineLoad = parseMachineLoad(op);
      if (op.process === 'host' && op.f === 'strangers' && typeof op.value === 'number')
        this.#foreignConnections = op.value;
      if (op.process === 'host' && op.f === 'reached' && typeof op.value === 'string')
        this.#reachedMarks.add(op.value);
    }
  }

  #isResult(op: Op): boolean {
    const { type, process, value } = op;
    if (!this.#hasUserModel) return type === 'ok' && isReadOp(op);

    if (type === 'invoke') this.#arguments.set(process, value);
    return type === 'ok' && value !== undefined && !isDeepStrictEqual(value, this.#arguments.get(process));
  }

  /** Without a plan only reads decide the verdict, and a history with too few successes has a reason of its own. */
  #decidesVerdict({ isRead }: FailedFunction): boolean {
    const { workload, okOps } = this.#requirements;
    if (workload !== undefined) return true;
    return !this.#hasRead && this.#okOps >= Math.max(1, okOps) && (isRead || this.#hasUserModel);
  }

  finish(): CheckResult {
    const faults = this.#faults.finish();
    const failed = this.#functionOutcomes.neverSucceeded();
    const counted = failed.filter((f) => this.#decidesVerdict(f));
    const untested = counted.filter((f) => !this.#isFailureOnlyCaveat(f, faults.active));

    const causes = [
      ...(this.#controlLossReason === undefined ? [] : [this.#controlLossReason]),
      ...faults.unhealed,
      ...(this.#hasOverrun ? [OVERRUN_TEXT] : []),
    ];
    const mayMissFaults = this.#requirements.lanes === 'some';
    const lacks = [
      ...causes,
      ...this.#trafficProblems(untested),
      ...(this.#okOps > 0 && untested.length === 0 ? this.#failedWrites.problems : []),
      ...(mayMissFaults ? [] : this.#skippedRounds.map((reason) => `${reason}; ${ROUNDS_REMEDY}`)),
      ...faults.lacks,
      ...this.#missingMarks(),
    ];
    if (this.#hasGivenUp && causes.length === 0)
      lacks.unshift('the workload was ended early, because a fault could not be healed');
    if (this.#isCutOff && lacks.length === 0)
      lacks.push('the run was ended before its final operations had finished');

    const hasFailedAlways =
      this.#okOps === this.#okFinalReads ||
      (this.#isInFinalReads && untested.some(({ error }) => error?.error !== CAS_MISMATCH_ERROR));
    const diagnosis = hasFailedAlways
      ? this.#diagnosis.describeFindings(this.#readLogs, this.#errors, this.#okOps > 0)
      : [];
    const details: NonVacuityDetails = {
      okOps: this.#okOps,
      operations: this.#operations.rows,
      faults: faults.counts,
      lacks,
      ...(causes.length > 0 && { isCause: true }),
      ...(diagnosis.length > 0 && { diagnosis }),
    };
    const moreSuffix = lacks.length > 1 ? `, and ${lacks.length - 1} more` : '';
    const summary =
      lacks.length > 0
        ? `inconclusive run: ${lacks[0]}${moreSuffix}`
        : `${formatWithCommas(this.#okOps)} of ${plural(this.#invoked, 'operation')} ok${faults.summary}${this.#describeInterruptions()}`;

    const caveats: OwnCaveat[] = [
      ...diagnosis.map((reason) => diagnosisCaveat(reason)),
      ...(hasFailedAlways ? [] : this.#caveatOfException()),
      ...faults.caveats,
      ...(mayMissFaults ? this.#skippedRounds.map((reason) => diagnosisCaveat(reason)) : []),
      ...failed
        .filter(
          (f) => !untested.includes(f) && (counted.includes(f) || (lacks.length === 0 && isWorthNaming(f))),
        )
        .map((f): OwnCaveat => ({
          ...(counted.includes(f) || this.#isBesideResults(f)
            ? { stance: 'scope' }
            : { stance: 'unchecked', remedy: `if ${f.name} is meant to fail, remove it from the history` }),
          cause: 'not-exercised',
          part: f.name,
          reason: neverSucceededText(f),
        })),
      ...caveatsOfUnseenNodes(
        this.#operations,
        this.#isInFinalReads && this.#okOps > 0 ? (this.#requirements.workload?.nodes ?? []) : [],
      ),
    ];

    // A stop of the service does not explain a function that failed while the service worked.
    const isBroken = ({ name, last }: FailedFunction): boolean =>
      this.#hasFinalWrite ||
      errorKind(last ?? {}) === 'definite' ||
      this.#brokenBeforeExit?.includes(name) === true;
    const doubt =
      this.#controlLossReason !== undefined || untested.some(isBroken) ? CHANCE : TOO_FEW_OPERATIONS;
    return withCaveats(
      { checker: 'non-vacuity', ...(lacks.length > 0 ? doubt : valid(this.#okOps)), summary, details },
      caveats,
    );
  }

  /** Nobody has asked for each function of a history from elsewhere, so it is enough that other results were compared. */
  #isBesideResults({ name, last }: FailedFunction): boolean {
    return (
      this.#hasRead && (name === 'cas' || this.#failedWrites.hasWritten) && !isProgrammingError(last ?? {})
    );
  }

  /** If a node has ended, the check `nodes` shows its exception. */
  #caveatOfException(): readonly OwnCaveat[] {
    const hasErrors = [...this.#operations.unexcused.values()].some(({ kind }) => kind === 'error');
    const reason =
      hasErrors && this.#brokenBeforeExit === undefined ? quoteLoggedException(this.#readLogs) : undefined;
    return reason === undefined ? [] : [diagnosisCaveat(reason, 'logged exception')];
  }

  /**
   * Returns whether a function that never succeeded should cause only a caveat. A few cas mismatches can happen by
   * chance, and an operation that the plan lists may be meant to mismatch, or to fail after a fault.
   */
  #isFailureOnlyCaveat({ error, invoked, firstFailure }: FailedFunction, faults: readonly Fault[]): boolean {
    if (error?.error === CAS_MISMATCH_ERROR && invoked < MIN_CAS_ATTEMPTS) return true;
    if (this.#hasUserModel && !this.#requirements.workload) return invoked < MIN_EARLIER_FAILURES;
    if (this.#requirements.workload?.isScripted !== true || error === undefined) return false;
    return firstFailure === undefined || faults.some(({ from }) => from <= firstFailure);
  }

  /** Pauses, an early end and foreign connections, as a suffix for the summary. */
  #describeInterruptions(): string {
    const paused = this.#faults.pauses.pausedBetween(0, this.#lastOpTime);
    const seconds = (ns: number): string => `${(ns / 1e9).toFixed(1)} s`;
    return [
      paused > 0 ? `; the workload was paused for ${seconds(paused)}` : '',
      this.#endedEarly === undefined ? '' : `; ended early, at ${seconds(this.#endedEarly)}`,
      this.#foreignConnections === 0
        ? ''
        : `; connections from other programs closed: ${this.#foreignConnections}`,
    ].join('');
  }

  #trafficProblems(untestedFunctions: readonly FailedFunction[]): string[] {
    const { okOps, workload } = this.#requirements;
    const requiredCount = Math.max(1, okOps);
    const ok = this.#okOps - this.#okFinalReads;
    // If a violation or a signal stopped the run early, a function may simply not have had time to succeed.
    const isStopped = workload !== undefined && !this.#isInFinalReads;
    const functions = untestedFunctions
      .filter(({ error }) => !isStopped || error !== undefined)
      .map(neverSucceededText);
    const hint =
      workload?.nodes === undefined ? '' : '; see the logs in nodes/*/ and any clients.log in the run folder';
    const traffic = {
      ok,
      finalReads: this.#okFinalReads,
      requiredCount,
      nanoseconds: this.#endTime - (this.#firstOpTime ?? 0),
      plannedCount: workload?.operations ?? Infinity,
      errors: this.#errors,
      isStopped,
    };

    const isLoadPossible = functions.length === 0 && this.#brokenBeforeExit === undefined;
    const lacks = [
      ...functions,
      ...(ok >= requiredCount ? [] : [trafficText(traffic, isLoadPossible ? this.#machineLoad : undefined)]),
    ];
    return lacks.map((problem, i) =>
      i === 0 && (functions.length > 0 || ok === 0) ? `${problem}${hint}` : problem,
    );
  }

  #missingMarks(): string[] {
    const missing = (this.#requirements.marks ?? []).filter((mark) => !this.#reachedMarks.has(mark));
    return missing.map((mark) => `no node reached the required mark ${mark}`);
  }
}

function isWorthNaming({ invoked, error, last }: FailedFunction): boolean {
  const least = error?.error === CAS_MISMATCH_ERROR ? MIN_CAS_ATTEMPTS : MIN_NAMED_ATTEMPTS;
  return invoked >= least || isProgrammingError(last ?? {});
}
