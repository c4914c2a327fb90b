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
import {
  refutedBy,
  type Algorithm,
  type AlgorithmResult,
  type Progress,
  type ResumableAlgorithm,
} from '../algorithm.ts';
import type { Budget } from '../budget.ts';
import type { PartitionOperations, Model } from '../model.ts';
import { buildSearchLayout } from './layout.ts';
import { Search, type UnknownOutcomeStrategy } from './search.ts';
import { TransitionCache } from './steps.ts';

const WORK_PER_TURN = 100_000;
/** The `early` search gets more of the work, because most histories are valid. */
const EARLY_SHARE = 2 / 3;

export function createGeneralAlgorithm<S, I, O>(
  model: Model<S, I, O>,
  givenOperations: PartitionOperations<I, O>,
  budget: Budget,
): Algorithm {
  return new GeneralAlgorithm(model, givenOperations, budget);
}

export class GeneralAlgorithm<S, I, O> implements Algorithm, ResumableAlgorithm {
  readonly #model: Model<S, I, O>;
  readonly #givenOperations: PartitionOperations<I, O>;
  readonly #budget: Budget;
  #steps: TransitionCache<S, I, O> | undefined;
  #searches: readonly Search<S, I, O>[] = [];

  constructor(model: Model<S, I, O>, givenOperations: PartitionOperations<I, O>, budget: Budget) {
    this.#model = model;
    this.#givenOperations = givenOperations;
    this.#budget = budget;
  }

  get explainedCount(): number {
    return Math.max(0, ...this.#searches.map(({ explainedCount }) => explainedCount));
  }

  get bytes(): number {
    return this.#searches.reduce((sum, { bytes }) => sum + bytes, this.#steps?.bytes ?? 0);
  }

  run(): AlgorithmResult {
    for (;;) {
      const result = this.resume(WORK_PER_TURN);
      if (result) return result;
    }
  }

  resume(work: number): AlgorithmResult | undefined {
    if (!this.#steps) this.#start();
    for (const search of this.#searches) {
      const share = search.unknownOutcomeStrategy === 'early' ? EARLY_SHARE : 1 - EARLY_SHARE;
      const found = search.run(this.#searches.length === 1 ? work : share * work);
      if (found === true) return { kind: 'valid', witness: search.longestLinearization };
      if (found === false) return refutedBy('every order fails');
    }
    return undefined;
  }

  #start(): void {
    const steps = (this.#steps = new TransitionCache(this.#model, this.#budget));
    const layout = buildSearchLayout(this.#givenOperations.operations, steps, this.#budget);
    const strategies: readonly UnknownOutcomeStrategy[] =
      layout.unknownOperations.length > 0 ? ['early', 'late'] : ['late'];
    this.#searches = strategies.map(
      (strategy) =>
        new Search(layout, strategy, steps, this.#budget, () => this.#budget.checkMemory(this.bytes)),
    );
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
