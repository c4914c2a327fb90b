/** What the verdict of a run says about where its failure is: the operations of the proof, and the time. */
import { violationDetailsOf } from '../../../checkers/details.ts';
import { isClientOp, type Op } from '../../../history/op.ts';
import { evidenceOf } from '../../judge/explain/evidence.ts';
import { signatureOf } from '../../judge/findings/finding.ts';
import { narrowToKind } from '../../judge/findings/narrow.ts';
import type { TrialRun } from '../../run/plan/trial/trial.ts';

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
  const exit = violationDetailsOf(checksFor(run, finding), 'nodes')?.ended.at(-1)?.time;
  const logged = kind === undefined ? undefined : run.loggedTimes?.[signatureOf({ checker, kind })];
  if (exit !== undefined || logged !== undefined) return Math.min(end, Math.max(exit ?? 0, logged ?? 0));
  if (checker === 'invariants') {
    // A run that goes on after a violation may break other invariants much later.
    const invariant = violationDetailsOf(run.checks, checker)?.invariants.find(({ name }) => name === kind);
    if (invariant?.broken) return invariant.broken.time;
    const { indexes } = evidenceFor(run, finding);
    return run.history.findLast(({ index }) => indexes.includes(index))?.time ?? end;
  }
  const proof = checker === 'linearizable' ? proofOperations(run, finding) : [];
  return proof.length === 0
    ? end
    : Math.max(...proof.map(({ invocation, completion = invocation }) => completion.time));
}
