/** What the verdict of a run says about where its failure is: the operations of the proof, and the time. */
import { traitsOfCheck } from '../../../checkers/catalogue.ts';
import { detailsOf, violationDetailsOf } from '../../../checkers/details.ts';
import type { ElementDetails } from '../../../checkers/objects/set-full.ts';
import { isClientOp, type Op } from '../../../history/op.ts';
import { evidenceOf } from '../../judge/explain/evidence.ts';
import { signatureOf } from '../../judge/findings/finding.ts';
import { narrowToKind } from '../../judge/findings/narrow.ts';
import { roundStartsOf } from '../../run/plan/experiment/round-starts.ts';
import type { TrialRun } from '../../run/plan/trial/trial.ts';
import { isGuarantee } from '../../../checkers/sessions/guarantees.ts';

export type CheckedHistory = Pick<TrialRun, 'checks' | 'history' | 'loggedTimes'>;

/** `kind` tells the findings of one check apart. */
export interface SoughtFinding {
  readonly checker: string;
  readonly kind?: string;
}

export interface CitedOperation {
  readonly invocation: Op;
  /** Undefined if the run ended first. */
  readonly completion: Op | undefined;
}

const checksFor = ({ checks }: CheckedHistory, { checker, kind }: SoughtFinding): CheckedHistory['checks'] =>
  checks.filter((check) => check.checker === checker).map((check) => narrowToKind(check, kind) ?? check);
const evidenceFor = (run: CheckedHistory, finding: SoughtFinding) =>
  evidenceOf(checksFor(run, finding), undefined);

/** Returns the client operations that a finding cites, or that wrote an element which it cites, in order of invocation. */
export function proofOperations(run: CheckedHistory, finding: SoughtFinding): readonly CitedOperation[] {
  const { indexes, values } = evidenceFor(run, finding);
  const open = new Map<Op['process'], Op>();
  const cited = new Map<Op, Op | undefined>();
  for (const op of run.history.filter(isClientOp)) {
    if (op.type === 'invoke') open.set(op.process, op);
    const invocation = open.get(op.process) ?? op;
    const hasValue = op === invocation && values.length > 0 && values.includes(JSON.stringify(op.value));
    if (hasValue || indexes.includes(op.index) || cited.has(invocation))
      cited.set(invocation, op === invocation ? undefined : op);
  }
  return [...cited]
    .map(([invocation, completion]) => ({ invocation, completion }))
    .sort((a, b) => a.invocation.index - b.invocation.index);
}

/** Returns the time by which the history shows the failure, in ns. Most checks need all of it. */
export function failureTimeOf(run: CheckedHistory, finding: SoughtFinding): number {
  const { checker, kind } = finding;
  const end = run.history.at(-1)?.time ?? 0;
  const { ended = [] } = violationDetailsOf(checksFor(run, finding), 'nodes') ?? {};
  const exit = ended.findLast(({ isCrash, failedRestart }) => isCrash ?? failedRestart)?.time;
  const logged = kind === undefined ? undefined : run.loggedTimes?.[signatureOf({ checker, kind })];
  if (exit !== undefined || logged !== undefined) return Math.min(end, Math.max(exit ?? 0, logged ?? 0));
  if (checker === 'invariants') {
    // A run that goes on after a violation may break other invariants much later.
    const invariant = violationDetailsOf(run.checks, checker)?.invariants.find(({ name }) => name === kind);
    if (invariant?.broken) return invariant.broken.time;
    const { indexes } = evidenceFor(run, finding);
    return run.history.findLast(({ index }) => indexes.includes(index))?.time ?? end;
  }
  const proof = checker === 'linearizable' || isGuarantee(checker) ? proofOperations(run, finding) : [];
  return proof.length === 0
    ? end
    : Math.max(...proof.map(({ invocation, completion = invocation }) => completion.time));
}

/**
 * Returns the time of the first wrong result of a finding, in ns. That can precede `failureTimeOf`: only the last read proves
 * that an element is lost, but an earlier one already lacks it.
 */
export function onsetOf(run: CheckedHistory, finding: SoughtFinding): number {
  const provenAt = failureTimeOf(run, finding);
  if (traitsOfCheck(finding.checker).judgesEndState) return provenAt;
  const sets = detailsOf(checksFor(run, finding), 'set-full')?.objects ?? [];
  const elementTimes = sets.flatMap(({ key, details }) =>
    details === null
      ? []
      : [
          ...details.lost.first.map((element) => firstAbsenceOf(element, key, run.history)),
          ...[...details.phantom.first, ...details.refused.first, ...details.early.first].map(
            ({ known }) => known?.time ?? Infinity,
          ),
        ],
  );
  // A lost element is cited by the write that added it, which was no wrong result.
  const cited = evidenceFor(run, finding).values.length > 0 ? [] : proofOperations(run, finding);
  const citedTimes = cited.map(({ invocation, completion = invocation }) => completion.time);
  return Math.min(provenAt, ...elementTimes, cited.length === 0 ? Infinity : Math.max(...citedTimes));
}

/** Returns the round in which the finding first showed, counted from 1. */
export function failingRoundOf(run: CheckedHistory, finding: SoughtFinding): number {
  const onset = onsetOf(run, finding) / 1e6;
  return Math.max(1, roundStartsOf(run.history).filter((start) => start <= onset).length);
}

/** Returns the end of the first successful read that began after the element was last known to be present. */
function firstAbsenceOf({ known, lastPresent }: ElementDetails, key: string, history: readonly Op[]): number {
  const presentUntil = Math.max(known?.index ?? 0, lastPresent?.index ?? 0);
  const readers = new Set<Op['process']>();
  for (const op of history) {
    if (op.index <= presentUntil || op.f !== 'read' || (op.key ?? '') !== key) continue;
    if (op.type === 'invoke') readers.add(op.process);
    else if (op.type === 'ok' && readers.has(op.process)) return op.time;
  }
  return Infinity;
}
