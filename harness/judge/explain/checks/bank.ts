/** Explains a read of all accounts whose total is wrong. */
import { worstObjectOf } from '../../../../checkers/details.ts';
import { describeOperation } from '../phrases.ts';
import { displayValue } from '../value.ts';
import { plural } from '../../../../history/wording.ts';
import { describeResponse } from './loss.ts';
import { capitalize, finderOf, type ViolationExplainer } from './topic.ts';

export const bankExplainer: ViolationExplainer = (check, operations) => {
  const { errors, proof } = worstObjectOf([check], 'bank')!.details;
  const { invoked, total, nilAccount } = errors.first[0]!;
  const find = finderOf(operations);
  const read = find(invoked);
  if (nilAccount !== undefined) {
    const sentences = [
      `${capitalize(describeResponse(read))}, returned null as the balance of account ${nilAccount}: ${displayValue(read.result)}.`,
      'Transfers only change balances, so every account has a number at all times.',
    ];
    return { pattern: 'nil balance', sentences, citedOperations: [read] };
  }

  const seen = `${capitalize(describeResponse(read))}, returned a total of ${total}: ${displayValue(read.result)}.`;
  const rule = 'Transfers never change the total';
  if (proof === undefined)
    return { pattern: 'total changed', sentences: [seen, `${rule}.`], citedOperations: [read] };

  const { expected, previous, transfer, last } = proof;
  const before = previous === null ? undefined : find(previous);
  const sentences = [
    seen,
    `${rule}, which was ${expected} ${before ? `in ${describeResponse(before)}` : 'at first'}.`,
  ];
  if (transfer !== null)
    sentences.push(
      `The difference is the amount of ${describeOperation(find(transfer))}, which had not been acknowledged when the read began.`,
    );
  if (last.invoked !== invoked)
    sentences.push(
      `The total is wrong in ${plural(errors.count, 'read')}, and is ${last.total} in the last read (op ${last.invoked}).`,
    );
  return { pattern: 'total changed', sentences, citedOperations: before ? [before, read] : [read] };
};
