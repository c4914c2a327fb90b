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
import { SearchPosition } from '../jit/position.ts';
import { Search, type SearchPath } from '../jit/search.ts';

/** The work without progress after which the first attempt at a place ends. Each further attempt gets twice as much. */
const PATIENCE = 3000;
/** The events that the first attempt goes back. This doubles too. */
const RETREAT = 2;

/** How many events before the start of an attempt its base is kept, so that the next attempts can go back that far. */
const BASE_DISTANCE = 2000;

const SETUP_WORK = 200;

export class FewUnknownsSearch<S, I, O> implements ResumableAlgorithm {
  readonly #jit: JitAlgorithm<S, I, O>;
  readonly #budget: Budget;
  #furthest: { readonly path: SearchPath; readonly event: number } = { path: new Int32Array(), event: 0 };
  /** A saved state of the search, after the first `length` choices of the furthest path. Each attempt starts from a copy, so it need not replay those choices. */
  #base: { readonly position: SearchPosition; length: number } | undefined;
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
    const { problem } = this.#jit;
    const start = stuckAt - RETREAT * 2 ** this.#failures;
    if (this.#base === undefined || this.#base.position.event > start)
      this.#base = { position: new SearchPosition(problem), length: 0 };

    const base = this.#base;
    const before = base.length;
    base.length += base.position.follow(path.subarray(base.length), start - BASE_DISTANCE);
    const position = base.position.clone();
    const length = base.length + position.follow(path.subarray(base.length), start);
    this.#budget.spend(SETUP_WORK + ((length - before + (problem.states.size >> 4)) >> 2));
    return new Search(problem, this.#budget, {
      start: { path: path.subarray(0, length), position },
      maxUnknownsAt: (event) => (event <= stuckAt ? limit : 0),
    });
  }

  progress(): Progress {
    return this.#jit.progressOf(this.#furthest.path, this.#furthest.event);
  }
}
