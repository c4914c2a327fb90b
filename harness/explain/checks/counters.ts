/** Explains a counter's value that the additions cannot produce. */
import { formatCount } from '../../../checkers/listed.ts';
import type { CounterDetails } from '../../../checkers/objects/counter-bounds.ts';
import type { FinalSumDetails } from '../../../checkers/objects/final-sum.ts';
import type { CheckResult } from '../../../checkers/types.ts';
import { mayTakeEffect, type ObservedOperation } from '../operation.ts';
import { describeOperation } from '../phrases.ts';
import { describeResponse } from './loss.ts';
import { capitalize, firstInvalidObject, type CheckExplanation, type ViolationExplainer } from './topic.ts';

const MAX_READS = 3;

/** Sums the additions that were acknowledged before op `from`, and those that may have taken effect by op `until`. */
class AdditionSums {
  readonly #fromIndex: number;
  readonly #untilIndex: number;
  readonly #certainAdds = { count: 0, sum: 0 };
  readonly #possibleAdds = { count: 0, up: 0, down: 0 };
  latest: ObservedOperation | undefined;

  constructor(from: number, until: number) {
    this.#fromIndex = from;
    this.#untilIndex = until;
  }

  add(act: ObservedOperation): void {
    if (act.f !== 'add' || !mayTakeEffect(act) || act.op > this.#untilIndex) return;
    const amount = Number(act.value);
    if (act.end < this.#fromIndex) {
      this.#certainAdds.count++;
      this.#certainAdds.sum += amount;
      this.latest = act;
    } else {
      this.#possibleAdds.count++;
      this.#possibleAdds[amount > 0 ? 'up' : 'down'] += Math.abs(amount);
    }
  }

  /** Describes the additions. `when` is the time phrase that follows the word "acknowledged" in the sentences. */
  sentences(when: string): readonly string[] {
    const [{ count, sum }, { count: others, up, down }] = [this.#certainAdds, this.#possibleAdds];
    return [
      this.latest === undefined
        ? `No addition was acknowledged ${when}.`
        : `The ${formatCount(count, 'addition')} acknowledged ${when} totaled ${sum}; the last was ${describeOperation(this.latest)}.`,
      others === 0
        ? 'No other addition can have taken effect.'
        : `The ${formatCount(others, 'other addition')} that may have taken effect could add at most ${up} and subtract at most ${down}.`,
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
    cited: [...(additions.latest ? [additions.latest] : []), ...reads],
  };
}

export function counterExplainer(check: CheckResult): ViolationExplainer {
  const { key, details } = firstInvalidObject<CounterDetails>(check);
  const { invoked, completed, lower, upper } = details.errors.first[0]!;
  const additions = new AdditionSums(invoked, completed);
  const range = lower === upper ? `exactly ${lower}` : `between ${lower} and ${upper}`;
  return {
    retain(act) {
      if ((act.key ?? '') === key) additions.add(act);
      return act.op === invoked ? act : undefined;
    },
    explain: (reads) =>
      explainCounterReads('impossible count', reads, additions, [
        ...additions.sentences('before the read began'),
        `The counter was therefore ${range} throughout the read.`,
      ]),
  };
}

export function finalSumExplainer({ details }: CheckResult): ViolationExplainer {
  const { wrong, nodes } = details as FinalSumDetails;
  const wanted = new Set(wrong.slice(0, MAX_READS).map((node) => nodes[node]!.index));
  const additions = new AdditionSums(Infinity, Infinity);
  return {
    retain(act) {
      additions.add(act);
      return wanted.has(act.end) ? act : undefined;
    },
    explain: (reads) =>
      explainCounterReads('wrong final sum', reads, additions, [
        ...additions.sentences('in the run'),
        'A final read must include every acknowledged addition, and each of the others entirely or not at all.',
      ]),
  };
}
