/** Explains results that no order of the operations allows: violations of sequential consistency, and wrong tokens. */
import { detailsOf } from '../../../../checkers/details.ts';
import type { ObservedOperation } from '../../../../checkers/observed.ts';
import { MAX_LINKED } from '../../../../checkers/sequential/conflict-links.ts';
import { describeOperation } from '../phrases.ts';
import { displayValue } from '../value.ts';
import { finderOf, outcomeSentence, type ViolationExplainer } from './topic.ts';

const keySuffix = ({ key }: ObservedOperation): string =>
  key === undefined ? '' : ` to key ${displayValue(key)}`;

export const sequentialExplainer: ViolationExplainer = (check, operations) => {
  const conflict = detailsOf([check], 'sequential')!.conflict?.toSorted((a, b) => a.invoke - b.invoke) ?? [];
  if (conflict.length === 0 || conflict.length > MAX_LINKED) return undefined;

  const find = finderOf(operations);
  const sentences = conflict.flatMap(({ invoke, process, after = -1, writer }, at) => {
    const operation = find(invoke);
    const { key, result } = operation;
    const earlier = conflict.slice(0, at).findLast((one) => one.process === process)?.invoke;
    const outcome = outcomeSentence(operation);
    const source = writer == null ? 'No operation' : `Only ${describeOperation(find(writer))}`;
    return [
      key === undefined ? outcome : `Key ${displayValue(key)}: ${outcome.replace(/^P/, 'p')}`,
      earlier !== undefined && `It comes after op ${earlier} of the same process.`,
      after >= (earlier ?? 0) && `It comes after ${describeOperation(find(after))}${keySuffix(find(after))}.`,
      writer !== undefined && `${source} wrote ${displayValue(result)}${keySuffix(operation)}.`,
    ].filter((text) => text !== false);
  });
  const results = conflict.length === 1 ? 'this result' : 'all of these results';
  const rule = `No order of the operations preserves the order of each process and produces ${results}.`;
  const citedOperations = conflict.map(({ invoke }) => find(invoke));
  return { pattern: 'no order explains it', sentences: [...sentences, rule], citedOperations };
};

/** The check takes each draw for the write of a register. */
export const drawsCheckExplainer: ViolationExplainer = (check, operations) => {
  const { blocked, reason } = detailsOf([check], 'draws')?.keys[0]?.counterexample ?? {};
  const newer = reason?.claims.find((claim) => claim.is === 'overwritten');
  if (newer === undefined) return undefined;

  const old = reason!.claims.find((claim) => claim.is === 'written earlier');
  const indices = [...(old ? [old.by] : []), newer.by, blocked!];
  const order = indices
    .slice(1)
    .map((op, at) => `Op ${op} was invoked after op ${indices[at]} had completed.`);
  const citedOperations = indices.map(finderOf(operations));
  const rule = 'A read must return the most recently drawn token.';
  return {
    pattern: 'wrong token',
    sentences: [...citedOperations.map(outcomeSentence), ...order, rule],
    citedOperations,
  };
};
