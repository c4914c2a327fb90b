/**
 * Checks that the system served requests again after all faults were healed. Examines the final reads, which the runner
 * retries until they succeed after its `final-reads` marker, and the outcome of its `final-write`.
 *
 * If a read never succeeds, the final state is unknown (an acknowledged write may have been lost unnoticed), so the
 * verdict is `unknown`, as it is if no write succeeds. In virtual time, no fault remains and no machine can be slow, so
 * the system is stuck and the verdict is `invalid`. The runner then records each node's `node.status`, followed by `stuck`.
 *
 * That does not hold if `stuck` has a `timingProblem`: with such options even a correct system may not answer in time.
 *
 * A service is read again after the marker `last-reads`, and those reads must succeed too.
 *
 * A cluster that has recovered may still have left a node behind (`catch-up.ts`, `unserving.ts`), or have made no progress for a while (`calm.ts`).
 * A key, a function or a lock may also stay broken (`lasting.ts`).
 *
 * `final-omissions.ts` applies the excuses. For example, a node may refuse writes after its disk has failed, as Redis does.
 *
 * Exception: if the plan expects a violation and no client operation ever succeeded, the verdict is `unknown`. Such a
 * plan is meant to find a wrong result, and the system more likely never started or did not understand the requests.
 *
 * `details`: `RecoveryDetails`.
 */
import { invalidResultFields } from '../anomalies.ts';
import { isClientOp, type Json, type Op } from '../../history/op.ts';
import {
  CHANCE,
  INVALID,
  SUSPECT,
  TOO_FEW_OPERATIONS,
  UNFINISHED,
  valid,
  type Conclusion,
} from '../conclusion.ts';
import type { CitedOperations } from '../traits.ts';
import { judgeLastingFailures, type LastingReport } from './lasting.ts';
import { LastSuccesses } from './last-successes.ts';
import type { Checker, CheckResult } from '../types.ts';
import { formatNsAsSeconds } from '../wording.ts';
import { judgeProgress, type CalmReport } from './calm.ts';
import { caveatsOfLag, type CatchUpReport, type LackOfProgress } from './catch-up.ts';
import { reportsAbsence, errorKind } from './error-kind.ts';
import { FaultLog } from './faults.ts';
import { findFailedProcedure } from './procedures.ts';
import { ErrorCounts } from './function-outcomes.ts';
import type { UnreadableKeysChecker } from './unreadable.ts';
import { kindWithFunction } from './crashes/crashing-function.ts';
import { withCaveats, type OwnCaveat } from '../caveats.ts';
import { FinalOmissions, type FinalChecks } from './final-omissions.ts';
import { caveatsOfUnservingNodes, judgeUnservingNodes, type UnservingReport } from './unserving.ts';
import { formatWait, type Waited } from './waited.ts';

/** A final write to a set that was acknowledged, but that no read returned. */
export type UnappliedWrite = {
  readonly element: Json;
  readonly waited: Waited;
  /** False if a slow machine, a fault, an ended node or a failed read may be the reason. */
  readonly isCertain: boolean;
};

export type RecoveryDetails = {
  readonly finalReads: number;
  /** Keys whose final read was never answered. */
  readonly unanswered: readonly string[];
  /** The time from the last heal until every answered read had succeeded once. */
  readonly seconds: number | null;
  /** The final write: its `f`, `key`, `outcome` and number of `attempts`. Absent if none is recorded. */
  readonly write?: Json;
  readonly unapplied?: UnappliedWrite;
  /** For a service: the time from the last heal until its data was last checked. */
  readonly waited?: Omit<Waited, 'idle'>;
  /** Set if a node did not catch up with its leader. */
  readonly catchUp?: CatchUpReport;
  /** Set if a node no longer served clients. */
  readonly unserving?: UnservingReport;
  /** Set if a closing question got a wrong answer. */
  readonly lasting?: LastingReport;
  /** Set if the cluster made no progress in its calm period. */
  readonly calm?: CalmReport;
  /** Set if the result is invalid: the last success, and the next failure. */
  readonly cited?: CitedOperations;
  /** Set if the system is stuck: the time limit in ms, and the status of each node. */
  readonly stuck: { readonly within: Json; readonly nodes: { readonly [node: string]: Json } } | null;
};

interface RecoveryOptions {
  readonly finalChecks?: FinalChecks | undefined;
  readonly isViolationExpected?: boolean;
  /** The run's check for unreadable data. A system that answers with an error for lost data is not stuck. */
  readonly unreadableKeysChecker?: Pick<UnreadableKeysChecker, 'keys'>;
  /** Names the functions in which the nodes of a stuck system wait. A second name is an alias. */
  readonly stuckIn?: (() => readonly (string | undefined)[]) | undefined;
}

export class RecoveryChecker implements Checker {
  readonly #isViolationExpected: boolean;
  readonly #unreadableKeysChecker: Pick<UnreadableKeysChecker, 'keys'> | undefined;
  readonly #stuckIn: RecoveryOptions['stuckIn'];
  readonly #finalChecks: FinalChecks;

  /** The nodes on which each function has succeeded. */
  readonly #servers = new Map<string, Set<string | undefined>>();
  #unserving: UnservingReport | undefined;
  #lasting: LastingReport | undefined;
  #startTime: number | undefined;
  #lastOk: number | undefined;
  /** Set once the last reads of a service are due, to whether its time is virtual. */
  #lastReads: Pick<Waited, 'isVirtual'> | undefined;
  /** When the last read began, or the rules were last evaluated. */
  #lastCheckTime = 0;
  /** Whether each final read succeeded, keyed by function, key and requested node. */
  readonly #reads = new Map<string, { readonly key: string; isAnswered: boolean; last?: Op }>();
  /** The final read that each process is running. */
  readonly #pendingReads = new Map<number, string>();
  readonly #nodes: { [node: string]: Json } = {};
  readonly #faults = new FaultLog();
  readonly #readErrors = new ErrorCounts();
  /** The last success of each function, and the errors of that function on the same node since. */
  readonly #lastSuccesses = new Map<string, { readonly op: Op; errors?: ErrorCounts }>();
  readonly #turns = new LastSuccesses();
  #finalWrite: Op | undefined;
  #unapplied: UnappliedWrite | undefined;
  readonly #calmReports: CalmReport[] = [];
  readonly #caveats: OwnCaveat[] = [];
  #catchUp: CatchUpReport | undefined;
  #recoveryTimeoutOp: Op | undefined;

  constructor({
    isViolationExpected = false,
    unreadableKeysChecker,
    stuckIn,
    finalChecks = {},
  }: RecoveryOptions = {}) {
    this.#finalChecks = finalChecks;
    this.#stuckIn = stuckIn;
    this.#unreadableKeysChecker = unreadableKeysChecker;
    this.#isViolationExpected = isViolationExpected;
  }

  push(op: Op): void {
    if (isClientOp(op)) this.#turns.push(op);
    if (op.type !== 'invoke' && isClientOp(op)) this.#addOutcome(op);
    if (op.process === 'host' && op.f === 'node.status') this.#nodes[op.node ?? ''] = op.value ?? null;
    if (op.process === 'runner' && op.f === 'final-write') this.#finalWrite = op;
    if (op.process === 'runner' && op.f === 'write-not-applied') this.#unapplied = op.value as UnappliedWrite;
    if (op.process === 'runner' && op.f === 'catch-up') this.#catchUp = op.value as CatchUpReport;
    if (op.process === 'runner' && op.f === 'calm') this.#calmReports.push(op.value as CalmReport);
    if (op.process === 'runner' && op.f === 'not-ready')
      this.#caveats.push({
        stance: 'scope',
        cause: 'tolerated',
        part: 'readiness',
        reason: `${op.node} never became ready after its last restart: ${op.error}`,
      });
    if (op.process === 'runner' && op.f === 'not-serving') this.#unserving = op.value as UnservingReport;
    if (op.process === 'runner' && op.f === 'lasting') this.#lasting = op.value as LastingReport;
    if (!isClientOp(op)) this.#faults.push(op);
    if (op.process === 'runner' && op.f === 'stuck') this.#recoveryTimeoutOp = op;
    if (op.process === 'runner' && op.f === 'final-reads') this.#startTime = op.time;
    if (op.process === 'runner' && op.f === 'settled-state') this.#lastCheckTime = op.time;
    if (op.process === 'runner' && op.f === 'last-reads') {
      this.#lastReads = op.value as Pick<Waited, 'isVirtual'>;
      for (const read of this.#reads.values()) read.isAnswered = false;
    }
    // The final write to a service's set is in the history too.
    if (this.#startTime === undefined || typeof op.process !== 'number' || op.f === 'add') return;
    if (op.type === 'invoke') {
      this.#lastCheckTime = op.time;
      const key = op.key ?? formatTransactionKeys(op);
      const name = `${op.f} ${key} ${op.node ?? ''}`;
      this.#pendingReads.set(op.process, name);
      if (!this.#reads.has(name)) this.#reads.set(name, { key, isAnswered: false });
      return;
    }
    const read = this.#reads.get(this.#pendingReads.get(op.process) ?? '');
    if (op.type !== 'ok') this.#readErrors.add(op.error);
    if (read !== undefined) read.last = op;
    // Count only the first success of a repeated read.
    if (op.type !== 'ok' || read === undefined || read.isAnswered) return;
    read.isAnswered = true;
    if (this.#lastReads === undefined) this.#lastOk = op.time;
  }

  /** A node that is not ready is only a caveat, because a plan's `ready` may hold only for a first start. */
  finish(): CheckResult {
    const omissions = new FinalOmissions(this.#finalChecks, this.#faults.faults);
    const result = this.#withCitedOperations(this.#judge(omissions));
    const excuse = result.verdict === 'valid' ? undefined : omissions.excuseOfAll();
    if (excuse !== undefined) {
      const summary = `the system need not recover, because ${excuse}`;
      return withCaveats(
        { checker: 'recovery', ...valid(null), summary, details: result.details },
        omissions.all,
      );
    }

    const hasServed =
      [...this.#reads.values()].every(({ isAnswered }) => isAnswered) &&
      this.#describeFailedFinalWrite() === undefined;
    if (!hasServed && result.verdict === 'unknown') omissions.addUndecidedStall();

    const lagging = omissions.unexcusedLag(this.#catchUp?.lagging ?? []);
    return withCaveats(result, [
      ...caveatsOfLag(lagging),
      ...caveatsOfUnservingNodes(this.#unserving),
      ...this.#caveats,
      ...omissions.all,
    ]);
  }

  #withCitedOperations(result: CheckResult): CheckResult {
    if (result.verdict !== 'invalid') return result;

    const details = result.details as RecoveryDetails;
    const node = details.unserving?.nodes.find(({ mustServe }) => mustServe)?.node;
    const scope =
      node !== undefined
        ? { node }
        : details.stuck === null
          ? undefined
          : this.#describeFailedFinalWrite() === undefined
            ? { key: details.unanswered[0] }
            : { f: String(getJsonField(details.write, 'f')) };
    const cited = scope === undefined ? { failing: [], involved: [] } : this.#turns.citedFor(scope);
    return { ...result, details: { ...details, cited } };
  }

  #judge(omissions: FinalOmissions): CheckResult {
    const lagging = omissions.unexcusedLag(this.#catchUp?.lagging ?? []);
    const catchUp = lagging.length === 0 ? undefined : { ...this.#catchUp!, lagging };
    const calmReports = this.#calmReports.flatMap((report) => omissions.unexcusedCalm(report));
    const failedReads = [...this.#reads.values()].filter(({ isAnswered }) => !isAnswered);
    const unanswered = failedReads.map(({ key }) => key);
    const healTime = this.#faults.faults.reduce((last, { endTime = -1 }) => Math.max(last, endTime), -1);
    const seconds =
      this.#startTime === undefined || this.#lastOk === undefined
        ? null
        : (this.#lastOk - (healTime < 0 ? this.#startTime : healTime)) / 1e9;
    const timeLimit = getJsonField(this.#recoveryTimeoutOp?.value, 'within');
    const waited = this.#lastReads && {
      ...this.#lastReads,
      total: Math.round(Math.max(0, this.#lastCheckTime - this.#startTime!) / 1e6),
    };
    const details: RecoveryDetails = {
      finalReads: this.#reads.size,
      unanswered,
      seconds,
      ...(this.#finalWrite && { write: this.#finalWrite.value ?? null }),
      ...(this.#unapplied && { unapplied: this.#unapplied }),
      ...(waited && { waited }),
      ...(catchUp && { catchUp }),
      ...(this.#unserving && { unserving: this.#unserving }),
      ...(this.#lasting && { lasting: this.#lasting }),
      ...(calmReports[0] && { calm: calmReports[0] }),
      stuck: this.#recoveryTimeoutOp === undefined ? null : { within: timeLimit, nodes: this.#nodes },
    };
    const result = (conclusion: Conclusion, summary: string): CheckResult => ({
      checker: 'recovery',
      ...conclusion,
      summary,
      details,
    });
    if (this.#startTime === undefined)
      return result(TOO_FEW_OPERATIONS, 'the run ended before its final reads');
    const unfinished = findFailedProcedure(this.#faults.faults);
    if (unfinished !== undefined)
      return result(
        UNFINISHED,
        `the system need not recover, because the procedure ${unfinished.description} did not finish`,
      );
    const writeFailure = this.#describeFailedFinalWrite();
    const readsText = this.#reads.size === 0 ? '' : 'reads are answered, but ';
    const limit = `within ${Number(timeLimit) / 1000} s of virtual time after all faults were healed`;
    const timingProblem = getJsonField(this.#recoveryTimeoutOp?.value, 'timingProblem');
    if (typeof timingProblem === 'string')
      return result(CHANCE, `the final operations did not succeed ${limit}, but ${timingProblem}`);
    if (this.#recoveryTimeoutOp !== undefined && writeFailure !== undefined) {
      const summary = `writes stuck: ${readsText}no write succeeded ${limit}; ${writeFailure}`;
      return {
        ...result(INVALID, summary),
        anomalies: [{ ...this.#stuckKind('writes stuck'), summary, stopsService: true }],
      };
    }
    const onlyWrites = this.#finalChecks.hasStateRules === true && this.#finalWrite !== undefined;
    if (this.#reads.size === 0 && !onlyWrites) return result(TOO_FEW_OPERATIONS, 'there were no final reads');
    if (
      this.#recoveryTimeoutOp !== undefined &&
      this.#lastSuccesses.size === 0 &&
      this.#isViolationExpected
    ) {
      return result(
        SUSPECT,
        'no client request was ever answered, so the run cannot show whether the system recovers; check nodes/*/node.log for the cause, and run the plan without faults and bugs first',
      );
    }
    const lost = new Set(this.#unreadableKeysChecker?.keys().map(({ key }) => key));
    const isLost = (keys: string): boolean => lost.has(keys) || keys.split(' ').some((key) => lost.has(key));
    // A store that has lost its table also says so for the keys that were never written.
    const isLoss = failedReads.every(({ key, last = {} }) => isLost(key) || reportsAbsence(last));
    if (isLoss && unanswered.some(isLost))
      return result(
        UNFINISHED,
        `${unanswered.length} of ${this.#reads.size} final reads failed on unreadable data`,
      );
    if (this.#recoveryTimeoutOp !== undefined) {
      const summary = `stuck: ${unanswered.length} of ${this.#reads.size} final reads were not answered ${limit}`;
      const error = this.#readErrors.mostCommon()?.error;
      const cause = error === undefined ? '' : `; most common error: ${error}`;
      return {
        ...result(INVALID, summary),
        anomalies: [
          {
            ...this.#stuckKind('stuck'),
            summary: summary + cause,
            stopsService: true,
          },
        ],
      };
    }
    if (unanswered.length > 0) {
      // A service that has stopped gives no definite answers.
      const isAnswering = failedReads.some(({ last = {} }) => errorKind(last) === 'definite');
      return result(
        isAnswering ? SUSPECT : UNFINISHED,
        `${unanswered.length} of ${this.#reads.size} final reads were never answered after everything was healed`,
      );
    }
    const answered =
      this.#reads.size === 0
        ? 'the plan has no reads'
        : `${this.#reads.size === 1 ? 'the final read' : `all ${this.#reads.size} final reads`} answered within ${Math.max(0.01, seconds!).toFixed(2)} s${healTime < 0 ? '' : ' of the last heal'}`;
    const progress = worstOf([
      judgeProgress(calmReports, catchUp),
      judgeUnservingNodes(this.#unserving),
      judgeLastingFailures(this.#lasting),
    ]);
    if (
      this.#unapplied !== undefined &&
      progress?.verdict !== 'invalid' &&
      !omissions.excusesWrite([undefined])
    ) {
      const summary = `write not applied: the final add was acknowledged, but no read returned it within ${formatWait(this.#unapplied.waited)}`;
      return this.#unapplied.isCertain
        ? { ...result(INVALID, summary), anomalies: [{ kind: 'write not applied', summary }] }
        : result(UNFINISHED, `${summary}; the workers may have stopped, or need a longer \`settle\``);
    }
    const waitText = waited === undefined ? '' : `; waited ${formatWait(waited)} for late work`;
    if (writeFailure === undefined)
      return {
        ...result(
          valid(null),
          answered + (this.#finalWrite ? ', and a final write succeeded' : '') + waitText,
        ),
        ...progress,
      };
    const unwritable = `${readsText}no write succeeded after everything was healed; ${writeFailure}${this.#describeLastWriter()}`;
    const writers = this.#servers.get(String(getJsonField(this.#finalWrite?.value, 'f'))) ?? [];
    if (!omissions.excusesWrite([this.#finalWrite?.node, ...writers])) return result(UNFINISHED, unwritable);
    return withCaveats({ ...result(valid(null), answered), ...progress }, [
      { stance: 'scope', cause: 'tolerated', part: 'the final write', reason: unwritable },
    ]);
  }

  #addOutcome(op: Op): void {
    if (op.type === 'ok') {
      this.#servers.set(op.f, (this.#servers.get(op.f) ?? new Set<string | undefined>()).add(op.node));
      return void this.#lastSuccesses.set(op.f, { op });
    }
    const last = this.#lastSuccesses.get(op.f);
    if (last !== undefined && last.op.node === op.node) (last.errors ??= new ErrorCounts()).add(op.error);
  }

  /** The last attempt may have gone to a node that never takes writes, which says nothing about the one that did. */
  #describeLastWriter(): string {
    const f = String(getJsonField(this.#finalWrite?.value, 'f'));
    const { op, errors } = this.#lastSuccesses.get(f) ?? {};
    if (op?.node === undefined || op.node === this.#finalWrite?.node) return '';
    const error = errors?.mostCommon()?.error;
    const since = error === undefined ? '' : `, and its most common error since is: ${error}`;
    return `; ${op.node} accepted the last one at ${formatNsAsSeconds(op.time)}${since}`;
  }

  #stuckKind(kind: string): { readonly kind: string; readonly alias?: string } {
    const [name, other = name] = this.#stuckIn?.() ?? [];
    return {
      kind: kindWithFunction(kind, name),
      ...(other !== name && { alias: kindWithFunction(kind, other) }),
    };
  }

  /** Describes the last attempt of a final write that never succeeded. */
  #describeFailedFinalWrite(): string | undefined {
    const { value, node, error = 'no answer' } = this.#finalWrite ?? {};
    if (value === undefined || getJsonField(value, 'outcome') === 'ok') return undefined;
    return `the last ${String(getJsonField(value, 'f'))}${node === undefined ? '' : ` on ${node}`} ended with: ${error}`;
  }
}

/** Keeps every finding, so that a known one hides no other. */
function worstOf(lacks: readonly (LackOfProgress | undefined)[]): LackOfProgress | undefined {
  const invalid = lacks.filter((lack) => lack?.verdict === 'invalid');
  if (invalid.length > 1)
    return invalidResultFields(
      invalid.flatMap((lack) => lack?.anomalies ?? []),
      '; ',
    );
  return invalid[0] ?? lacks.find((lack) => lack !== undefined);
}

/** Returns the keys in a transaction's steps, separated by spaces. */
function formatTransactionKeys({ f, value }: Op): string {
  if (f !== 'txn' || !Array.isArray(value)) return '';
  return value.map((step: Json) => (Array.isArray(step) ? String(step[1]) : '')).join(' ');
}

function getJsonField(value: Json | undefined, name: string): Json {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return null;
  return (value as { readonly [name: string]: Json })[name] ?? null;
}
