/** Explains violations that one or two responses show on their own: clocks, ids and echoes. */
import { worstObjectOf } from '../../../../checkers/details.ts';
import { isBefore, type ObservedOperation } from '../../../../checkers/observed.ts';
import { differsOnlyInType } from '../../../../checkers/identity.ts';
import { describeType, displayValue } from '../value.ts';
import { describeResponse } from './loss.ts';
import { capitalize, outcomeSentence, type ViolationExplainer } from './topic.ts';

/** Finds the operations with the completion indices `ends`, in that order. */
const endingAt = (ends: readonly number[], operations: readonly ObservedOperation[]): ObservedOperation[] =>
  ends.map((end) => operations.find((operation) => operation.end === end)!);

export const ticksCheckExplainer: ViolationExplainer = (check, operations) => {
  const { before, told, after, then } = worstObjectOf([check], 'ticks')!.details.backwards.first[0]!;
  const citedOperations = endingAt([before, after], operations);
  const sentences = [
    ...citedOperations.map(outcomeSentence),
    `Op ${citedOperations[1]!.op} was invoked after op ${citedOperations[0]!.op} had completed, but returned a time that is earlier by ${told - then}.`,
  ];
  return { pattern: 'time went back', sentences, citedOperations };
};

export const uniqueIdsExplainer: ViolationExplainer = (check, operations) => {
  const { id, times, to } = worstObjectOf([check], 'unique-ids')!.details.duplicated.first[0]!;
  const citedOperations = endingAt([to[0]!.index, to[1]!.index], operations);
  const [first, second] = citedOperations as [ObservedOperation, ObservedOperation];
  const sentences = [
    ...citedOperations.map(outcomeSentence),
    isBefore(first, second)
      ? `Op ${second.op} was invoked after op ${first.op} had completed.`
      : `Op ${first.op} and op ${second.op} were concurrent.`,
    `Every id must be unique, but ${displayValue(id)} was returned ${times} times.`,
  ];
  return { pattern: 'duplicate id', sentences, citedOperations };
};

export const echoExplainer: ViolationExplainer = (check, operations) => {
  const { index, said, answered: got } = worstObjectOf([check], 'echo')!.details.wrong.first[0]!;
  const citedOperations = endingAt([index], operations);
  const sentences = [
    `${capitalize(describeResponse(citedOperations[0]!))}, returned ${displayValue(got)} instead of its argument.`,
    ...(differsOnlyInType(said, got)
      ? [`The argument was ${describeType(said)}, and the result is ${describeType(got)}.`]
      : []),
  ];
  return { pattern: 'wrong echo', sentences, citedOperations };
};
