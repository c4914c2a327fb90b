/** Describes acknowledged writes that are gone: how many, who acknowledged them, and when. */
import { groupByNode, type AcknowledgedWrites } from '../../../../checkers/objects/element-proofs.ts';
import { detailsOf } from '../../../../checkers/details.ts';
import { formatNsAsSeconds } from '../../../../checkers/wording.ts';
import type { ObservedOperation } from '../../../../checkers/observed.ts';
import { formatCompletionTime, describeOperation } from '../phrases.ts';
import { displayValue } from '../value.ts';
import { plural, joinWithAnd } from '../../../../history/wording.ts';
import { capitalize, finderOf, type ViolationExplainer } from './topic.ts';

/** `texts` names the first few of the `total`. */
export function lossSentence(noun: string, texts: readonly string[], total: number): string {
  return `${plural(total, noun)} ${total === 1 ? 'is' : 'are'} lost: ${joinWithAnd(texts.slice(0, 3), 3, total)}.`;
}

/** `whole` is what the writes are a part of, unless they are all of the `total`. */
export function acknowledgementSentence(
  { count, first, last }: AcknowledgedWrites,
  find: (index: number) => ObservedOperation,
  total: number,
  whole = 'them',
): string {
  const earliest = find(first);
  const nodeSuffix = earliest.node === undefined ? '' : ` by ${earliest.node}`;
  if (count === 1)
    return `${capitalize(describeOperation(earliest))} was acknowledged${nodeSuffix}${formatCompletionTime(earliest)}.`;

  const { completed } = find(last);
  const [from, to] = completed ? [formatNsAsSeconds(earliest.completed!), formatNsAsSeconds(completed)] : [];
  const period = to === undefined ? '' : from === to ? ` at ${to}` : ` from ${from} to ${to}`;
  const subject = count === total ? 'They' : `${count} of ${whole}`;
  return `${subject} were acknowledged${nodeSuffix}${period}, starting with ${describeOperation(earliest)}.`;
}

/** Describes an operation and its response, such as `process 2's read (op 9), answered by n2 at 1.200 s`. */
export function describeResponse(read: ObservedOperation): string {
  const nodeAndTime = `${read.node === undefined ? '' : ` by ${read.node}`}${formatCompletionTime(read)}`;
  return `${describeOperation(read)}${nodeAndTime && `, answered${nodeAndTime}`}`;
}

export const lostAppends: ViolationExplainer = (check, operations) => {
  const { first, count } = detailsOf([check], 'durability')!.lost;
  const find = finderOf(operations);
  const texts = first.map(({ key, element }) => `${displayValue(element)} in ${key}`);
  const writes = groupByNode(
    first.map(({ op }) => ({ invocationIndex: op, completionIndex: find(op).end, node: find(op).node })),
  );
  const whole = count > first.length ? `the first ${first.length}` : 'them';
  const { key, element, read, reads } = first[0]!;
  const readsText =
    reads === 1 ? `the final read of ${key}` : `all ${reads} final reads of ${key}, the last of which is`;
  return {
    pattern: 'lost append',
    sentences: [
      lossSentence('acknowledged append', texts, count),
      ...writes.map((group) => acknowledgementSentence(group, find, count, whole)),
      `${displayValue(element)} is missing from ${readsText}${reads === 1 ? ',' : ''} ${describeResponse(find(read))}.`,
    ],
    citedOperations: operations,
    isLoss: true,
  };
};
