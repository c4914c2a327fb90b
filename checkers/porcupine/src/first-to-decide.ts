/** Runs algorithms in order until one decides, and records which one was used and why. */
import type { Algorithm, AlgorithmResult, Progress, HistoryOrUndecided } from './algorithm.ts';
import type { Budget } from './budget.ts';
import type { AlgorithmChoice } from './choose.ts';
import type { PartitionOperations, Model } from './model.ts';

export class FirstToDecide<S, I, O> implements Algorithm {
  readonly #choices: readonly AlgorithmChoice[];
  readonly #model: Model<S, I, O>;
  readonly #givenOperations: PartitionOperations<I, O>;
  readonly #budget: Budget;
  readonly #readHistory: (() => HistoryOrUndecided<S, I, O>) | undefined;
  #algorithm: Algorithm | undefined;
  /** The algorithm that decided the partition or, while none has, the last algorithm tried. */
  chosenAlgorithm: AlgorithmChoice;

  constructor(
    choices: readonly AlgorithmChoice[],
    model: Model<S, I, O>,
    givenOperations: PartitionOperations<I, O>,
    budget: Budget,
    read?: () => HistoryOrUndecided<S, I, O>,
  ) {
    this.#choices = choices;
    this.#model = model;
    this.#givenOperations = givenOperations;
    this.#budget = budget;
    this.#readHistory = read;
    this.chosenAlgorithm = choices[0]!;
  }

  run(): AlgorithmResult {
    const passed: string[] = [];
    for (const { name, make, why } of this.#choices) {
      this.chosenAlgorithm = { name, make, why: [...passed, why].join('; ') };
      this.#algorithm = make(this.#model, this.#givenOperations, this.#budget, this.#readHistory);
      const answer = this.#algorithm.run();
      const { decidedBy } = this.#algorithm;
      if (decidedBy)
        this.chosenAlgorithm = { name: decidedBy.name, make, why: [...passed, decidedBy.why].join('; ') };
      if (answer.kind !== 'undecided') return answer;
      passed.push(`${name}: ${answer.why}`);
    }
    return { kind: 'undecided', why: passed.join('; ') };
  }

  progress(): Progress {
    return this.#algorithm?.progress() ?? { explainedCount: 0, longestLinearization: [] };
  }
}
