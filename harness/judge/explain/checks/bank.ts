/** Explains a read of all accounts whose total is wrong. */
import { worstObjectOf } from '../../../../checkers/details.ts';
import type { CheckResult } from '../../../../checkers/types.ts';
import { getOwnProperty } from '../../../../history/json.ts';
import { mayTakeEffect, type ObservedOperation } from '../operation.ts';
import { describeOperation } from '../phrases.ts';
import { displayValue } from '../value.ts';
import { plural } from '../../../../history/wording.ts';
import { describeResponse } from './loss.ts';
import { capitalize, type ViolationExplainer } from './topic.ts';

const sumBalances = ({ result }: ObservedOperation): number =>
  Object.values(result as Record<string, number>).reduce((sum, balance) => sum + balance, 0);

export function bankExplainer(check: CheckResult): ViolationExplainer {
  const { key, details } = worstObjectOf([check], 'bank')!;
  const wrongRead = details.errors.first[0]!;
  /** The last read that completed before the read with the wrong total, and the last read in the history. */
  let previous: ObservedOperation | undefined;
  let last: ObservedOperation | undefined;
  return {
    retain(operation) {
      if ((operation.key ?? '') !== key) return undefined;
      if (operation.f === 'transfer')
        return mayTakeEffect(operation) &&
          operation.op < wrongRead.completed &&
          operation.end > wrongRead.invoked
          ? operation
          : undefined;
      if (operation.outcome !== 'ok') return undefined;
      if (operation.end < wrongRead.completed) previous = operation;
      last = operation;
      return operation.op === wrongRead.invoked ? operation : undefined;
    },
    explain(operations) {
      const read = operations.find(({ op }) => op === wrongRead.invoked)!;
      const sentences = [
        `${capitalize(describeResponse(read))}, returned a total of ${wrongRead.total}: ${displayValue(read.result)}.`,
      ];
      if (previous === undefined) {
        sentences.push(
          'Transfers never change the total, but this first read differs from the initial total.',
        );
        return { pattern: 'total changed', sentences, citedOperations: [read] };
      }
      const total = sumBalances(previous);
      const difference = Math.abs(wrongRead.total - total);
      sentences.push(
        `Transfers never change the total, which was ${total} in ${describeResponse(previous)}.`,
      );
      const half = operations.findLast(({ value }) => getOwnProperty(value, 'amount') === difference);
      if (half !== undefined)
        sentences.push(
          `The difference is the amount of ${describeOperation(half)}, which had not been acknowledged when the read began.`,
        );
      if (last !== read) {
        const count = plural(details.errors.count, 'read');
        sentences.push(
          `The total is wrong in ${count}, and is ${sumBalances(last!)} in the last read (op ${last!.op}).`,
        );
      }
      return { pattern: 'total changed', sentences, citedOperations: [previous, read] };
    },
  };
}
