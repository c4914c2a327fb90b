/**
 * Compares each result with the states that earlier operations found, using the model's bounds (`models/reasoning.ts`). Like a
 * window (`window.ts`), this starts at an anchor, and its only verdict is `invalid`. But it needs no search, so the number
 * of operations of unknown outcome hardly matters, and it yields a short proof.
 */
import { NO_PROGRESS, type AlgorithmResult, type Progress, type ResumableAlgorithm } from '../algorithm.ts';
import type { Budget } from '../budget.ts';
import { makeOutcomeUnknown } from '../counterexample/prefix.ts';
import { countBelow } from '../distinct/ascending.ts';
import { isUnknown } from '../jit/compile.ts';
import type { Model, Operation } from '../model.ts';
import { reasoningOf } from '../models/reasoning.ts';
import { isAnchor, stateAfterAnchor, WindowCutter } from './window.ts';

/** Which anchors are tried, counted back from the observer. The nearest may have overlapped the update that matters. */
const ANCHOR_DISTANCES = [1, 2, 4, 8];

/** After `anchor` and `updates`, `observer` cannot get its result. */
interface BrokenBound<I, O> {
  readonly anchor: Operation<I, O>;
  readonly updates: readonly Operation<I, O>[];
  readonly observer: Operation<I, O>;
}

/** The model must have bounds. */
export class BoundsSearch<S, I, O> implements ResumableAlgorithm {
  readonly explainedCount = 0;
  readonly bytes = 0;
  readonly #model: Model<S, I, O>;
  readonly #budget: Budget;
  readonly #deadEnd: () => number;
  readonly #cutter: WindowCutter<S, I, O>;
  /** In the order of their returns, like `#anchors`. */
  readonly #observers: readonly Operation<I, O>[];
  readonly #anchors: readonly Operation<I, O>[];
  readonly #anchorReturns: Float64Array;
  #position = 0;

  /** `deadEnd` returns how many completions are known to be linearizable. Anchors called before `since` are not tried. */
  constructor(
    model: Model<S, I, O>,
    operations: readonly Operation<I, O>[],
    budget: Budget,
    deadEnd = (): number => 0,
    since?: number,
  ) {
    this.#model = model;
    this.#budget = budget;
    this.#deadEnd = deadEnd;
    this.#cutter = new WindowCutter(model, operations, since);
    this.#observers = [...this.#cutter.completed].sort((a, b) => a.return - b.return);
    this.#anchors = [...this.#cutter.anchors].sort((a, b) => a.return - b.return);
    this.#anchorReturns = Float64Array.from(this.#anchors, (anchor) => anchor.return);
  }

  resume(work: number): AlgorithmResult | undefined {
    this.#position = Math.max(this.#position, this.#deadEnd());
    for (const end = this.#budget.work + work; this.#budget.work < end;) {
      const observer = this.#observers[this.#position++];
      if (observer === undefined) return { kind: 'undecided', why: 'every result is within its bounds' };

      const broken = this.findBrokenBound(observer);
      if (broken) return { kind: 'invalid', suspects: [broken.anchor.id, observer.id] };
    }
    return undefined;
  }

  progress(): Progress {
    return NO_PROGRESS;
  }

  findBrokenBound(observer: Operation<I, O>): BrokenBound<I, O> | undefined {
    this.#budget.tick();
    // An update that is legal in every state observes nothing.
    if (this.#model.effect?.(observer.input, observer.output)?.kind === 'update') return undefined;

    const earlierCount = countBelow(this.#anchorReturns, observer.call);
    for (const distance of ANCHOR_DISTANCES.filter((one) => one <= earlierCount)) {
      const anchor = this.#anchors[earlierCount - distance]!;
      const updates = this.#cutter.updatesBetween(anchor, observer);
      if (!this.#mayObserve(anchor, updates, observer)) return { anchor, updates, observer };
    }
    return undefined;
  }

  /** Makes as many updates optional as possible, and returns the rest. */
  neededUpdates({ anchor, updates: all, observer }: BrokenBound<I, O>): readonly Operation<I, O>[] {
    const optional = all.filter(isUnknown);
    let needed = all.filter((update) => !isUnknown(update));

    for (let size = needed.length; size >= 1; size >>= 1) {
      for (let end = needed.length; end > 0; end -= size) {
        const rest = [...needed];
        const start = Math.max(0, end - size);
        const weakened = rest
          .splice(start, end - start)
          .flatMap((one) => makeOutcomeUnknown(this.#model, one));
        if (this.#mayObserve(anchor, [...optional, ...weakened, ...rest], observer)) continue;

        for (const update of weakened) optional.push(update);
        needed = rest;
      }
    }
    return needed;
  }

  #mayObserve(
    anchor: Operation<I, O>,
    updates: readonly Operation<I, O>[],
    observer: Operation<I, O>,
  ): boolean {
    this.#budget.spend(1 + updates.length);
    return reasoningOf(this.#model).mayObserve!(stateAfterAnchor(this.#model, anchor), updates, observer);
  }
}

/** Returns a time after which enough anchors were called to try `observer`. `operations` should be about in the order of time. */
export function startOfAnchors<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  observer: Operation<I, O>,
): number {
  let left = 2 * ANCHOR_DISTANCES.at(-1)!;
  const first = operations.findLast(
    (one) => one.return < observer.call && isAnchor(model, one) && --left === 0,
  );
  return first?.call ?? -Infinity;
}
