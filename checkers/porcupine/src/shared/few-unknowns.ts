/**
 * Looks for a linearization that has few operations of unknown outcome in a row. At a dead end, the full search tries every
 * sequence of them before it revises an earlier choice. This one tries none until it is stuck. It then goes back a little,
 * and allows one in a row up to that place, then from further back, then two, and so on.
 *
 * It skips linearizations, so its only verdict is `valid`, with a witness that is verified like any other.
 */
import type { AlgorithmResult, Progress, ResumableAlgorithm } from '../algorithm.ts';
import type { Budget } from '../budget.ts';
import type { JitAlgorithm } from '../jit/jit.ts';
import { Search, type SearchPath } from '../jit/search.ts';

/** The work without progress after which the first attempt at a place ends. Each further attempt gets twice as much. */
const PATIENCE = 3000;
/** The events that the first attempt goes back. This doubles too. */
const RETREAT = 2;

const SETUP_WORK = 200;

export class FewUnknownsSearch<S, I, O> implements ResumableAlgorithm {
  readonly #jit: JitAlgorithm<S, I, O>;
  readonly #budget: Budget;
  #furthest: { readonly path: SearchPath; readonly event: number } = { path: new Int32Array(), event: 0 };
  /** The attempts that have ended without getting further. */
  #failures = 0;
  #search: Search | undefined;
  #idleWork = 0;

  constructor(jit: JitAlgorithm<S, I, O>, budget: Budget) {
    this.#jit = jit;
    this.#budget = budget;
  }

  get explainedCount(): number {
    return this.#jit.completionsBefore(Math.max(this.#furthest.event, this.#search?.furthestEvent ?? 0));
  }

  get bytes(): number {
    return this.#search?.bytes ?? 0;
  }

  resume(work: number): AlgorithmResult | undefined {
    const budget = this.#budget;
    for (const end = budget.work + work; budget.work < end;) {
      const search = (this.#search ??= this.#startAttempt());
      const { explainedCount } = this;
      const before = budget.work;
      const isValid = search.run(PATIENCE);
      if (isValid) return this.#jit.linearizationOf(search.choices);

      this.#idleWork = this.explainedCount > explainedCount ? 0 : this.#idleWork + budget.work - before;
      const isFurther = search.furthestEvent > this.#furthest.event;
      if (isValid === undefined && this.#idleWork < PATIENCE * 2 ** (isFurther ? 0 : this.#failures))
        continue;

      if (isFurther) this.#furthest = { path: search.longestPath, event: search.furthestEvent };
      this.#failures = isFurther ? 0 : this.#failures + 1;
      this.#search = undefined;
    }
    return undefined;
  }

  #startAttempt(): Search {
    const { path, event: stuckAt } = this.#furthest;
    const limit = 1 + (this.#failures >> 1);
    this.#idleWork = 0;
    this.#budget.spend(SETUP_WORK + ((path.length + (this.#jit.problem.states.size >> 4)) >> 2));
    return new Search(this.#jit.problem, this.#budget, {
      start: { path, event: stuckAt - RETREAT * 2 ** this.#failures },
      maxUnknownsAt: (event) => (event <= stuckAt ? limit : 0),
    });
  }

  progress(): Progress {
    return this.#jit.progressOf(this.#furthest.path, this.#furthest.event);
  }
}
