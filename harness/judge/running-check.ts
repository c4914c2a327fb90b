/** Streams the ops of a history to every checker, and combines their results. */
import { traitsOfCheck } from '../../checkers/catalogue.ts';
import { detailsOf, violationDetailsOf } from '../../checkers/details.ts';
import { CheckerSet } from '../../checkers/compose.ts';
import type { LongHistoryOptions } from '../../checkers/linearizable/long/long-linearizable.ts';
import { adjustForEarlyEnd } from '../../checkers/run/early-end.ts';
import { composeVerdicts, type CheckResult } from '../../checkers/types.ts';
import { requireComparisons, RunCaveats, withWrongAnswers, withScopeOnly } from './evidence.ts';
import { isClientOp, type Op } from '../../history/op.ts';
import type { RunVerdict } from '../store/verdict.ts';
import type { FinalChecks } from '../../checkers/run/final-omissions.ts';
import { applyStances, type Caveat } from '../../checkers/caveats.ts';

import { withoutFalseAlarms } from './false-alarms.ts';
import { checkersFor } from './checkers.ts';
import type { JudgeOptions } from './options.ts';
import { MISSING_WORK_KINDS } from '../../checkers/anomalies.ts';

export type PartialResultListener = (
  partial: Pick<RunVerdict, 'ops' | 'checks'> & { readonly pending: readonly string[] },
) => void;

/** Checks a history that is pushed op by op, in order. */
export class RunningCheck {
  readonly #checkers: CheckerSet;
  #ops = 0;
  /** Whether this is the history of a run that has not reached its final reads. */
  #endedEarly: boolean;
  readonly #caveats: RunCaveats;
  readonly #requestedChecks: readonly string[];
  readonly #waived: readonly Caveat['cause'][];
  readonly #isRun: boolean;
  readonly #finalChecks: FinalChecks;
  #onPartial: PartialResultListener | undefined;

  constructor(judgeOptions: Omit<JudgeOptions, 'readOptions'>, long?: LongHistoryOptions) {
    this.#isRun = this.#endedEarly = judgeOptions.require !== undefined;
    this.#finalChecks = judgeOptions.finalChecks ?? {};
    this.#requestedChecks = judgeOptions.checks;
    this.#caveats = new RunCaveats(judgeOptions.caveats ?? [], this.#finalChecks, this.#isRun);
    this.#waived = judgeOptions.waived ?? [];
    const onDecided = (result: CheckResult): void => {
      this.#checkers.setProvisional(result.checker, result);
      this.#reportPartial();
    };
    const checkers = checkersFor(
      judgeOptions,
      this.#caveats.operations,
      long,
      judgeOptions.supervisor && onDecided,
    );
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
    const answered = this.#isRun ? withWrongAnswers(results, this.#caveats.thrown) : results;
    const judged = afterGivingUp(withoutFalseAlarms(this.#caveats.addTo(answered)));
    // A run that has stopped at its violation had no time to check everything.
    const isCutShort = this.#endedEarly && results.some(({ verdict }) => verdict === 'invalid');
    const isWaived = ({ stance, cause }: Caveat): boolean =>
      stance === 'unchecked' && (isCutShort || this.#waived.includes(cause));
    const checks = (this.#endedEarly ? adjustForEarlyEnd(judged) : judged).map((result) =>
      withScopeOnly(result, isWaived),
    );
    // The cast is safe: the details are JSON, but zod gives them another type.
    return applyStances(checks) as RunVerdict['checks'];
  }
}

/** A system that a procedure has left to its operator may answer no final read. Other seeds can check what needs one. */
function afterGivingUp(checks: readonly CheckResult[]): readonly CheckResult[] {
  if (!checks.some(({ caveats }) => caveats?.some(({ cause }) => cause === 'gave-up'))) return checks;
  return checks.map((check) =>
    check.verdict === 'unknown' && check.lacksOperations ? { ...check, unknownClass: 'unchecked' } : check,
  );
}

/** Some checks are added to every run, and appear only if they had something to say. */
function isInapplicable(result: CheckResult, requested: readonly string[]): boolean {
  const { checker, verdict, details } = result;
  const rules = detailsOf([result], 'invariants');
  if (traitsOfCheck(checker).isDroppedUnlessInvalid && !requested.includes(checker))
    return verdict !== 'invalid';
  if (verdict !== 'valid') return false;
  return (
    (checker === 'replicas' && details === null) ||
    (rules?.unapplied !== undefined && rules.invariants.length === 0 && rules.hints === undefined)
  );
}

/**
 * Marks missing work or a stall that may follow from a node's crash, and moves the crash before it. The order matters, because
 * only the first invalid check is explained and shrunk.
 */
function withCrashBeforeConsequences(
  checks: readonly CheckResult[],
  { hasWorkers }: FinalChecks,
): readonly CheckResult[] {
  const crash = checks.find((check) => violationDetailsOf([check], 'nodes') !== undefined);
  if (crash === undefined) return checks;

  const isMissingWork = ({ checker, anomalies }: CheckResult): boolean =>
    checker === 'settled-state' || anomalies?.every(({ kind }) => MISSING_WORK_KINDS.includes(kind)) === true;
  const hasExited = detailsOf([crash], 'nodes')!.ended.length > 0;
  const isConsequence = (check: CheckResult): boolean =>
    check.verdict === 'invalid' &&
    (check.checker === 'recovery'
      ? hasExited || check.anomalies?.[0]?.stopsService === true
      : hasWorkers === true && hasExited && isMissingWork(check));

  const others = checks
    .filter((check) => check !== crash)
    .map((check) => (isConsequence(check) ? { ...check, followsCrash: true as const } : check));
  const first = others.findIndex(isConsequence);
  return first < 0 ? checks : others.toSpliced(first, 0, crash);
}
