/** Explains violations that one or two responses show on their own: clocks, ids and echoes. */
import { worstObjectOf } from '../../../../checkers/details.ts';
import type { CheckResult } from '../../../../checkers/types.ts';
import { isBefore, type ObservedOperation } from '../../../../checkers/observed.ts';
import { differsOnlyInType } from '../../../../checkers/identity.ts';
import { describeType, displayValue } from '../value.ts';
import { describeResponse } from './loss.ts';
import { capitalize, outcomeSentence, type ViolationExplainer } from './topic.ts';

/**
 * Returns a `ViolationExplainer` that passes the successful operations with the completion indices `ends` to `explain`, in order.
 */
function explainerForOperations(
  pattern: string,
  ends: readonly number[],
  explain: (operations: readonly ObservedOperation[]) => readonly string[],
): ViolationExplainer {
  return {
    explain(operations) {
      const citedOperations = ends.map((end) => operations.find((operation) => operation.end === end)!);
      return { pattern, sentences: explain(citedOperations), citedOperations };
    },
  };
}

export function ticksCheckExplainer(check: CheckResult): ViolationExplainer {
  const { before, told, after, then } = worstObjectOf([check], 'ticks')!.details.backwards.first[0]!;
  return explainerForOperations('time went back', [before, after], (operations) => [
    ...operations.map(outcomeSentence),
    `Op ${operations[1]!.op} was invoked after op ${operations[0]!.op} had completed, but returned a time that is earlier by ${told - then}.`,
  ]);
}

export function uniqueIdsExplainer(check: CheckResult): ViolationExplainer {
  const { id, times, to } = worstObjectOf([check], 'unique-ids')!.details.duplicated.first[0]!;
  return explainerForOperations('duplicate id', [to[0]!.index, to[1]!.index], (operations) => {
    const [first, second] = operations as [ObservedOperation, ObservedOperation];
    return [
      ...operations.map(outcomeSentence),
      isBefore(first, second)
        ? `Op ${second.op} was invoked after op ${first.op} had completed.`
        : `Op ${first.op} and op ${second.op} were concurrent.`,
      `Every id must be unique, but ${displayValue(id)} was returned ${times} times.`,
    ];
  });
}

export function echoExplainer(check: CheckResult): ViolationExplainer {
  const { index, said, answered: got } = worstObjectOf([check], 'echo')!.details.wrong.first[0]!;
  return explainerForOperations('wrong echo', [index], ([operation]) => [
    `${capitalize(describeResponse(operation!))}, returned ${displayValue(got)} instead of its argument.`,
    ...(differsOnlyInType(said, got)
      ? [`The argument was ${describeType(said)}, and the result is ${describeType(got)}.`]
      : []),
  ]);
}
