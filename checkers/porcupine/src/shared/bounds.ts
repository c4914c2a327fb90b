/**
 * Compares each result with the states that earlier operations found, using the model's bounds (`models/reasoning.ts`). Like a
 * window (`window.ts`), this starts at an anchor, and its only verdict is `invalid`. But it needs no search, so the number
 * of operations of unknown outcome hardly matters, and it yields a short proof.
 */
import {
  NO_PROGRESS,
  type AlgorithmResult,
  type BrokenBound,
  type Progress,
  type ResumableAlgorithm,
} from '../algorithm.ts';
import type { Budget } from '../budget.ts';
import { makeOutcomeUnknown } from '../counterexample/prefix.ts';
import { countBelow } from '../distinct/ascending.ts';
import { isUnknown } from '../jit/compile.ts';
import type { Model, Operation } from '../model.ts';
import { reasoningOf } from '../models/reasoning.ts';
import { isAnchor, stateAfterAnchor, WindowCutter } from './window.ts';

/** Which anchors are tried, counted back from the observer. The nearest may have overlapped the update that matters. */
const ANCHOR_DISTANCES = [1, 2, 4, 8];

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

      const bound = this.findBrokenBound(observer);
      if (bound === undefined) continue;
      const reason = { is: 'impossible result', observer: observer.id, bound } as const;
      return { kind: 'invalid', suspects: [bound.anchor.id, observer.id], reason };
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
      const bound = { anchor, updates: this.#cutter.updatesBetween(anchor, observer), observer };
      if (isBroken(this.#model, bound, this.#budget)) return bound;
    }
    return undefined;
  }
}

function isBroken<S, I, O>(
  model: Model<S, I, O>,
  { anchor, updates, observer }: BrokenBound<I, O>,
  budget: Budget,
): boolean {
  budget.spend(1 + updates.length);
  return !reasoningOf(model).mayObserve!(stateAfterAnchor(model, anchor), updates, observer);
}

/** Makes as many updates optional as possible, and returns the rest. */
export function neededUpdates<S, I, O>(
  model: Model<S, I, O>,
  bound: BrokenBound<I, O>,
  budget: Budget,
): readonly Operation<I, O>[] {
  const optional = bound.updates.filter(isUnknown);
  let needed = bound.updates.filter((update) => !isUnknown(update));

  for (let size = needed.length; size >= 1; size >>= 1) {
    for (let end = needed.length; end > 0; end -= size) {
      const rest = [...needed];
      const start = Math.max(0, end - size);
      const weakened = rest.splice(start, end - start).flatMap((one) => makeOutcomeUnknown(model, one));
      if (!isBroken(model, { ...bound, updates: [...optional, ...weakened, ...rest] }, budget)) continue;

      for (const update of weakened) optional.push(update);
      needed = rest;
    }
  }
  return needed;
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
