/**
 * Decides whether a run shows the finding that is being replayed, shrunk or explained. A plan that loses acknowledged writes must not
 * become one that reads unwritten values, which indicates a different bug.
 */
import { detailsOf } from '../../../checkers/details.ts';
import { kindWithoutFunction } from '../../../checkers/run/crashes/crashing-function.ts';
import { kindOfCrash } from '../../../checkers/run/crashes/exits.ts';
import {
  matchesAnySignature,
  signatureOf,
  withoutCause,
  type Finding,
} from '../../judge/findings/finding.ts';
import { uncheckedParts } from '../../judge/findings/unchecked-parts.ts';
import { findingsOf, type CheckedRun } from '../../judge/findings.ts';
import type { TrialRun } from '../../run/plan/trial/trial.ts';
import { isClientOp, type Op } from '../../../history/op.ts';
import type { FindingOutcome } from './recording.ts';
import { FaultLog, wasActive } from '../../../checkers/run/faults.ts';
import { VALUE_VIOLATION_KINDS } from '../../../checkers/anomalies.ts';

type Check = TrialRun['checks'][number];

/** Returns whether a finding says that the operations on one object fit no order. */
export const isWrongOrder = ({ checker, kind }: Pick<Finding, 'checker' | 'kind'>): boolean =>
  checker === 'linearizable' && !VALUE_VIOLATION_KINDS.includes(kind);

/** Returns the finding of a run that has the given signature, if any. */
export function findingBySignature(run: CheckedRun, signature: string): Finding | undefined {
  return findingsOf(run).find((finding) => matchesAnySignature(finding, new Set([signature])));
}

/**
 * Returns the finding of a run that corresponds to `targetFinding`, if any. One wrong order of operations can appear as a stale
 * read, a lost write or a failed compare-and-set, depending on which operation observes it first. These correspond to
 * each other, but an equal kind is preferred.
 */
export function matchingFinding(
  run: CheckedRun,
  targetFinding: Pick<Finding, 'checker' | 'kind'>,
): Finding | undefined {
  const checkerFindings = findingsOf(run).filter(({ checker }) => checker === targetFinding.checker);
  const targetKind = withoutCause(targetFinding.kind);
  return (
    checkerFindings.find((finding) =>
      matchesAnySignature(finding, new Set([`${targetFinding.checker}: ${targetKind}`])),
    ) ??
    // A crash on `lockstep` has its function in the signature, but the same crash in real time may not.
    checkerFindings.find(({ kind }) => withoutCause(kind) === kindWithoutFunction(targetKind)) ??
    // With fewer clients or faults, other threads wait beside those that keep the system stuck.
    checkerFindings.find(
      ({ checker, kind }) =>
        checker === 'recovery' && kindWithoutFunction(withoutCause(kind)) === kindWithoutFunction(targetKind),
    ) ??
    (isWrongOrder(targetFinding) ? checkerFindings.find(isWrongOrder) : undefined)
  );
}

/**
 * A run passes only if it went to its end, did some work, and the check of the finding had nothing to object. That check may
 * still report the `companions`, which the recorded run had too, if they cannot hide the finding.
 */
export function planOutcome(
  run: Pick<TrialRun, 'checks' | 'history'>,
  finding: Finding,
  companions: readonly Finding[] = [],
): FindingOutcome {
  if (matchingFinding(run, finding) !== undefined) return 'failed';
  const allowed = new Set(companions.map(signatureOf));
  const hasOnlyCompanions = (check: Check): boolean =>
    check.verdict === 'invalid' &&
    reportsEveryKind(check) &&
    findingsOf({ checks: [check] }).every((one) => allowed.has(signatureOf(one)));
  const isClean = run.checks
    .filter(({ checker }) => [finding.checker, 'lockstep'].includes(checker))
    .every((check) => check.verdict === 'valid' || hasOnlyCompanions(check));
  const hasWorked = run.history.some((op) => isClientOp(op) && op.type === 'ok');
  const isCutShort = !hasReachedFinalReads(run.history) && findingsOf(run).length > 0;
  return isClean && hasWorked && !isCutShort ? 'passed' : 'undecided';
}

/** Returns whether an invalid check would also have reported any other kind of violation. */
function reportsEveryKind(check: Check): boolean {
  switch (check.checker) {
    case 'assertions':
    case 'invariants':
      return true;
    case 'log-pattern':
      return uncheckedParts([check]).length === 0;
    case 'nodes':
      // A node that has exited cannot crash in another way.
      return crashesOf({ checks: [check] }).length === 0;
    case 'linearizable': {
      const { keys, rechecked = [] } = detailsOf([check], 'linearizable')!;
      return [...keys, ...rechecked].filter(({ verdict }) => verdict === 'valid').length === keys.length;
    }
    default:
      return false;
  }
}

export function missedFaultsOf(history: readonly Op[]): readonly string[] {
  const log = new FaultLog();
  for (const op of history) log.push(op);
  const byLane = new Map(log.faults.map(({ lane, name }) => [lane, name]));
  for (const { lane } of log.faults.filter(wasActive)) byLane.delete(lane);
  return [...byLane.values()];
}

export const hasReachedFinalReads = (history: readonly Op[]): boolean =>
  history.some(({ process, f }) => process === 'runner' && f === 'final-reads');

/** Returns the kinds of the exits of nodes that no fault excuses. */
export function crashesOf({ checks }: Pick<TrialRun, 'checks'>): readonly string[] {
  return (detailsOf(checks, 'nodes')?.ended ?? []).filter(({ because }) => because === null).map(kindOfCrash);
}

export function violationText({ checker, kind }: Pick<Finding, 'checker' | 'kind'>): string {
  return `${checker} (${kind})`;
}
