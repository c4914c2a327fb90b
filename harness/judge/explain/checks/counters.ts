/** Explains a counter's value that the additions cannot produce. */
import type { AdditionSums } from '../../../../checkers/objects/addition-sums.ts';
import { detailsOf, worstObjectOf } from '../../../../checkers/details.ts';
import type { ObservedOperation } from '../../../../checkers/observed.ts';
import { describeOperation } from '../phrases.ts';
import { plural } from '../../../../history/wording.ts';
import { describeResponse } from './loss.ts';
import { capitalize, type CheckExplanation, type ViolationExplainer } from './topic.ts';

const MAX_READS = 3;

/** `timeText` is the time phrase that follows the word "acknowledged". */
function additionSentences(
  { initial, certain, possible }: AdditionSums,
  last: ObservedOperation | undefined,
  timeText: string,
): readonly string[] {
  return [
    ...(initial === 0 ? [] : [`The counter started at ${initial}.`]),
    last === undefined
      ? `No addition was acknowledged ${timeText}.`
      : `The ${plural(certain.count, 'addition')} acknowledged ${timeText} totaled ${certain.sum}; the last was ${describeOperation(last)}.`,
    possible.count === 0
      ? 'No other addition can have taken effect.'
      : `The ${plural(possible.count, 'other addition')} that may have taken effect could add at most ${possible.up} and subtract at most ${possible.down}.`,
  ];
}

function explainCounterReads(
  operations: readonly ObservedOperation[],
  pattern: string,
  additions: AdditionSums | undefined,
  timeText: string,
  conclusion: string,
): CheckExplanation {
  const last = operations.find(({ op }) => op === additions?.certain.last);
  const reads = operations.filter((operation) => operation !== last).slice(0, MAX_READS);
  return {
    pattern,
    sentences: [
      ...reads.map((read) => `${capitalize(describeResponse(read))}, returned ${Number(read.result)}.`),
      ...(additions === undefined ? [] : additionSentences(additions, last, timeText)),
      conclusion,
    ],
    citedOperations: last === undefined ? reads : [last, ...reads],
  };
}

export const counterExplainer: ViolationExplainer = (check, operations) => {
  const { errors, additions } = worstObjectOf([check], 'counter')!.details;
  const { lower, upper } = errors.first[0]!;
  const range = lower === upper ? `exactly ${lower}` : `between ${lower} and ${upper}`;
  const conclusion = `The counter was ${additions ? 'therefore ' : ''}${range} throughout the read.`;
  return explainCounterReads(operations, 'impossible count', additions, 'before the read began', conclusion);
};

export const finalSumExplainer: ViolationExplainer = (check, operations) => {
  return explainCounterReads(
    operations,
    'wrong final sum',
    detailsOf([check], 'final-sum')!.additions,
    'in the run',
    'A final read must include every acknowledged addition, and each of the others entirely or not at all.',
  );
};
