/** Chooses the events of a failed simulation whose code is worth showing. */
import { operationsOfProof } from '../../../../checkers/proofs.ts';
import { isClientOp, type Op } from '../../../../history/op.ts';
import { readHistory } from '../../../../history/reader.ts';
import { evidenceOf, type Evidence } from '../../../judge/explain/evidence.ts';
import type { Explanation } from '../../../judge/explain/index.ts';
import { findingsOf } from '../../../judge/findings.ts';
import type { RunVerdict } from '../../../store/verdict.ts';

const MAX_OPERATIONS = 3;

export type SourceTarget =
  | { readonly kind: 'operation'; readonly invocation: Op; readonly isLost?: true }
  /** The turn that led to an entry of the host: a broken invariant or the end of a node. */
  | { readonly kind: 'entry'; readonly entry: Op }
  /** The first turn with code of the user's from this time on, in ns. */
  | { readonly kind: 'time'; readonly time: number; readonly node: string | undefined };

/** The first target is the closest to the failure. */
export function targetsOf(
  history: string,
  { checks, explanation }: Pick<RunVerdict, 'checks'> & { readonly explanation: Explanation | null },
): readonly SourceTarget[] {
  const [finding] = findingsOf({ checks, explanation });
  if (finding === undefined) return [];

  const { checker, kind } = finding;
  if (checker !== 'invariants' && checker !== 'nodes') {
    const own = checks.filter((check) => check.checker === checker);
    const { indexes, values } = evidenceOf(own, explanation);
    const { lost } = operationsOfProof(own[0]!);
    const targets = citedOperations(history, {
      indexes: lost === undefined ? indexes : indexes.toSpliced(1, 0, lost),
      values,
    });
    return targets.map((one) =>
      one.kind === 'operation' && one.invocation.index === lost ? { ...one, isLost: true } : one,
    );
  }

  for (const entry of readHistory(history)) {
    const isCause =
      checker === 'nodes'
        ? entry.f === 'node.exited'
        : entry.f === 'invariant' && Object(entry.value).name === kind;
    if (isCause && entry.process === 'host') return [{ kind: 'entry', entry }];
  }
  return [];
}

/** Returns the operations with one of the indexes, in their order, and then those that wrote one of the values. */
export function citedOperations(history: string, { indexes, values }: Evidence): readonly SourceTarget[] {
  const open = new Map<Op['process'], Op>();
  const ranks = new Map<Op, number>();
  for (const op of readHistory(history)) {
    if (!isClientOp(op)) continue;
    if (op.type === 'invoke') open.set(op.process, op);
    const invocation = open.get(op.process)!;
    const hasValue = op === invocation && JSON.stringify(op.value ?? null) === values[0];
    const rank = indexes.includes(op.index)
      ? indexes.indexOf(op.index)
      : hasValue
        ? indexes.length
        : undefined;
    if (rank !== undefined) ranks.set(invocation, Math.min(rank, ranks.get(invocation) ?? rank));
  }

  return [...ranks]
    .sort((one, other) => one[1] - other[1])
    .slice(0, MAX_OPERATIONS)
    .map(([invocation]) => ({ kind: 'operation', invocation }));
}
