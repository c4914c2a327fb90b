/**
 * Looks for a violation that no choice among the operations of unknown outcome can explain. The full search must try each
 * subset of them. This one only counts them: any that was called may take effect again, as long as no more take effect
 * than were called. That allows every linearization and more, so its only verdict is `invalid`.
 */
import {
  NO_PROGRESS,
  refutedBy,
  type AlgorithmResult,
  type Progress,
  type ResumableAlgorithm,
} from '../algorithm.ts';
import type { Budget } from '../budget.ts';
import type { SearchProblem } from '../jit/compile.ts';
import { Search } from '../jit/search.ts';

/** With one kind of unknown operation, the search would be the full one. */
export function isWorthPooling({ hasOpaqueOperations, observedRanges }: SearchProblem): boolean {
  return hasOpaqueOperations && observedRanges.size > 1;
}

export class PooledSearch implements ResumableAlgorithm {
  readonly explainedCount = 0;
  readonly #search: Search;

  constructor(problem: SearchProblem, budget: Budget) {
    this.#search = new Search(problem, budget, { poolsUnknowns: true });
  }

  get bytes(): number {
    return this.#search.bytes;
  }

  resume(work: number): AlgorithmResult | undefined {
    const isPossible = this.#search.run(work);
    if (isPossible === undefined) return undefined;
    return isPossible
      ? { kind: 'undecided', why: 'enough outcomes are unknown' }
      : refutedBy('every order fails');
  }

  progress(): Progress {
    return NO_PROGRESS;
  }
}
