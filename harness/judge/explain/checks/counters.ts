/** Explains a counter's value that the additions cannot produce. */
import { detailsOf, worstObjectOf } from '../../../../checkers/details.ts';
import type { CheckResult } from '../../../../checkers/types.ts';
import { mayTakeEffect, type ObservedOperation } from '../operation.ts';
import { describeOperation } from '../phrases.ts';
import { plural } from '../../../../history/wording.ts';
import { describeResponse } from './loss.ts';
import { capitalize, type CheckExplanation, type ViolationExplainer } from './topic.ts';

const MAX_READS = 3;

/** Sums the additions that were acknowledged before op `from`, and those that may have taken effect by op `until`. */
class AdditionSums {
  readonly #fromIndex: number;
  readonly #untilIndex: number;
  readonly #certainAdds = { count: 0, sum: 0 };
  readonly #possibleAdds = { count: 0, up: 0, down: 0 };
  lastAcknowledgedAddition: ObservedOperation | undefined;

  constructor(from: number, untilIndex: number) {
    this.#fromIndex = from;
    this.#untilIndex = untilIndex;
  }

  add(operation: ObservedOperation): void {
    if (operation.f !== 'add' || !mayTakeEffect(operation) || operation.op > this.#untilIndex) return;
    const amount = Number(operation.value);
    if (operation.end < this.#fromIndex) {
      this.#certainAdds.count++;
      this.#certainAdds.sum += amount;
      this.lastAcknowledgedAddition = operation;
    } else {
      this.#possibleAdds.count++;
      this.#possibleAdds[amount > 0 ? 'up' : 'down'] += Math.abs(amount);
    }
  }

  /** Describes the additions. `timeText` is the time phrase that follows the word "acknowledged" in the sentences. */
  sentences(timeText: string): readonly string[] {
    const { count, sum } = this.#certainAdds;
    const { count: others, up, down } = this.#possibleAdds;
    return [
      this.lastAcknowledgedAddition === undefined
        ? `No addition was acknowledged ${timeText}.`
        : `The ${plural(count, 'addition')} acknowledged ${timeText} totaled ${sum}; the last was ${describeOperation(this.lastAcknowledgedAddition)}.`,
      others === 0
        ? 'No other addition can have taken effect.'
        : `The ${plural(others, 'other addition')} that may have taken effect could add at most ${up} and subtract at most ${down}.`,
    ];
  }
}

function explainCounterReads(
  pattern: string,
  reads: readonly ObservedOperation[],
  additions: AdditionSums,
  rest: readonly string[],
): CheckExplanation {
  return {
    pattern,
    sentences: [
      ...reads.map((read) => `${capitalize(describeResponse(read))}, returned ${Number(read.result)}.`),
      ...rest,
    ],
    citedOperations: [
      ...(additions.lastAcknowledgedAddition ? [additions.lastAcknowledgedAddition] : []),
      ...reads,
    ],
  };
}

export function counterExplainer(check: CheckResult): ViolationExplainer {
  const { key, details } = worstObjectOf([check], 'counter')!;
  const { invoked, completed, lower, upper } = details.errors.first[0]!;
  const additions = new AdditionSums(invoked, completed);
  const range = lower === upper ? `exactly ${lower}` : `between ${lower} and ${upper}`;
  return {
    retain(operation) {
      if ((operation.key ?? '') === key) additions.add(operation);
      return operation.op === invoked ? operation : undefined;
    },
    explain: (reads) =>
      explainCounterReads('impossible count', reads, additions, [
        ...additions.sentences('before the read began'),
        `The counter was therefore ${range} throughout the read.`,
      ]),
  };
}

export function finalSumExplainer(check: CheckResult): ViolationExplainer {
  const { wrong, nodes } = detailsOf([check], 'final-sum')!;
  const citedIndices = new Set(wrong.slice(0, MAX_READS).map((node) => nodes[node]!.index));
  const additions = new AdditionSums(Infinity, Infinity);
  return {
    retain(operation) {
      additions.add(operation);
      return citedIndices.has(operation.end) ? operation : undefined;
    },
    explain: (reads) =>
      explainCounterReads('wrong final sum', reads, additions, [
        ...additions.sentences('in the run'),
        'A final read must include every acknowledged addition, and each of the others entirely or not at all.',
      ]),
  };
}
