/**
 * The algorithm `general`: a search that works for any model and ignores the model's hints.
 *
 * If some outcomes are unknown, two searches alternate. The `early` search applies operations of unknown outcome as
 * soon as possible: most took effect soon or never, and an applied operation is no longer an alternative at every later
 * step. That search finds most linearizations immediately, but must try almost every subset of those operations to
 * prove that none exists. The `late` search applies such an operation only if it makes an immediate difference, so it
 * has fewer subsets to try. Either search can decide the history, but each is exponentially slower than the other on
 * some histories.
 */
import type { Algorithm, AlgorithmResult, Progress } from '../algorithm.ts';
import type { Budget } from '../budget.ts';
import type { PartitionOperations, Model, Operation } from '../model.ts';
import { buildSearchLayout } from './layout.ts';
import { Search, type UnknownOutcomeStrategy } from './search.ts';
import { TransitionCache } from './steps.ts';

/** Steps in the first turn (an amount per operation plus a fixed amount), and the growth factor per turn. */
const STEPS_PER_OPERATION = 8;
const BASE_STEPS = 1000;
const BUDGET_GROWTH = 2;
/** The `early` search gets this many times more steps, because most histories are valid. */
const EARLY_SEARCH_STEP_FACTOR = 2;

export function createGeneralAlgorithm<S, I, O>(
  model: Model<S, I, O>,
  { operations }: PartitionOperations<I, O>,
  budget: Budget,
): Algorithm {
  return new GeneralAlgorithm(model, operations, budget);
}

class GeneralAlgorithm<S, I, O> implements Algorithm {
  readonly #model: Model<S, I, O>;
  readonly #operations: readonly Operation<I, O>[];
  readonly #budget: Budget;
  #searches: readonly Search<S, I, O>[] = [];

  constructor(model: Model<S, I, O>, operations: readonly Operation<I, O>[], budget: Budget) {
    this.#model = model;
    this.#operations = operations;
    this.#budget = budget;
  }

  run(): AlgorithmResult {
    const steps = new TransitionCache(this.#model, this.#budget);
    const layout = buildSearchLayout(this.#operations, steps, this.#budget);
    const hold = (): void => {
      this.#budget.checkMemory(this.#searches.reduce((sum, { bytes }) => sum + bytes, steps.bytes));
    };
    const unknownOutcomeStrategies: readonly UnknownOutcomeStrategy[] =
      layout.unknownOperations.length > 0 ? ['early', 'late'] : ['late'];
    this.#searches = unknownOutcomeStrategies.map(
      (unknowns) => new Search(layout, unknowns, steps, this.#budget, hold),
    );
    for (let turn = BASE_STEPS + STEPS_PER_OPERATION * layout.count; ; turn *= BUDGET_GROWTH) {
      for (const search of this.#searches) {
        const found = search.run(
          search.unknownOutcomeStrategy === 'early' ? EARLY_SEARCH_STEP_FACTOR * turn : turn,
        );
        if (found === true) return { kind: 'valid', witness: search.longestLinearization };
        if (found === false) return { kind: 'invalid' };
      }
    }
  }

  progress(): Progress {
    const [furthest] = [...this.#searches].sort((a, b) => b.explainedCount - a.explainedCount);
    if (!furthest) return { explainedCount: 0, longestLinearization: [] };
    const attemptCounts = new Map<number, number>();
    for (const search of this.#searches)
      for (const [id, count] of search.attemptCounts)
        attemptCounts.set(id, (attemptCounts.get(id) ?? 0) + count);
    return {
      explainedCount: furthest.explainedCount,
      longestLinearization: furthest.longestLinearization,
      attemptCounts,
    };
  }
}
