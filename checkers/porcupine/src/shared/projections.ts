/**
 * Looks for a violation with the projections of a model (`models/reasoning.ts`), so its only verdict is `invalid`. It takes the
 * completion at which the searches have stopped, and checks ever longer windows (`window.ts`) that end there. The searches
 * also use the results of the operations that are in flight there, so from the second round on, those are tried too.
 * A part that the model only suspects is checked from the start of the history instead (`suspects.ts`).
 */
import {
  NO_PROGRESS,
  type AlgorithmResult,
  type Progress,
  type Refutation,
  type ResumableAlgorithm,
} from '../algorithm.ts';
import type { Budget } from '../budget.ts';
import { isUnknown } from '../jit/compile.ts';
import { JitAlgorithm } from '../jit/jit.ts';
import type { Model, Operation } from '../model.ts';
import { projectionsFor, reasoningOf } from '../models/reasoning.ts';
import { BoundsSearch } from './bounds.ts';
import { isPartInvalid, suspectsFor } from './suspects.ts';
import { WindowCutter } from './window.ts';

/** Each round at one place adds a window that is this many times as long, and multiplies the work for each window by as much. */
const GROWTH = 4;
const FIRST_LENGTH = 8;
const FIRST_WORK = 5000;

/** The operations that were running at some time from `since` to the return of `observer`. */
interface Stretch<I, O> {
  readonly recent: readonly Operation<I, O>[];
  readonly since: number;
  readonly observer: Operation<I, O>;
}

const invalidBy = (refutation: Refutation): AlgorithmResult => ({
  kind: 'invalid',
  suspects: [refutation.observer],
  refutation,
});

export class ProjectionSearch<S, I, O> implements ResumableAlgorithm {
  readonly explainedCount = 0;
  readonly bytes = 0;
  readonly #model: Model<S, I, O>;
  readonly #budget: Budget;
  readonly #deadEnd: () => number;
  readonly #longestLinearization: () => readonly number[];
  /** In the order of their returns, and so those of unknown outcome last. */
  readonly #operations: readonly Operation<I, O>[];
  #place = -1;
  #round = 0;

  /** `deadEnd` returns how many completions are known to be linearizable, and `longestLinearization` the ids of their order. */
  constructor(
    model: Model<S, I, O>,
    operations: readonly Operation<I, O>[],
    budget: Budget,
    deadEnd: () => number,
    longestLinearization: () => readonly number[],
  ) {
    this.#model = model;
    this.#budget = budget;
    this.#deadEnd = deadEnd;
    this.#longestLinearization = longestLinearization;
    this.#operations = operations.toSorted((a, b) => (a.return === b.return ? 0 : a.return - b.return));
  }

  resume(): AlgorithmResult | undefined {
    const place = this.#deadEnd();
    this.#round = place === this.#place ? this.#round + 1 : 0;
    this.#place = place;
    const first = this.#operations[place];
    if (first === undefined || isUnknown(first)) return { kind: 'undecided', why: 'no completion is left' };

    const inPart = this.#round === 0 ? this.#refuteInSuspectedPart(first) : undefined;
    if (inPart) return invalidBy(inPart);

    // Without a charge for the round itself, an operation that has no projection would take every turn.
    this.#budget.spend(FIRST_LENGTH * GROWTH ** this.#round);
    const observers =
      this.#round === 0
        ? [first]
        : this.#operations.slice(place).filter((one) => one.call <= first.return && !isUnknown(one));
    for (const observer of observers) {
      const refutation = this.#refute(observer, this.#round === (observer === first ? 0 : 1));
      if (refutation) return invalidBy(refutation);
    }
    return undefined;
  }

  #refuteInSuspectedPart(observer: Operation<I, O>): Refutation | undefined {
    const suspects = suspectsFor(this.#model, this.#operations, observer, this.#longestLinearization);
    if (suspects === undefined) return undefined;
    this.#budget.spend(suspects.prefix.length);
    const found = suspects.parts.find(
      ({ model }) => model.effect && isPartInvalid(model, suspects.prefix, this.#budget),
    );
    return found && { observer: observer.id, part: found.part };
  }

  /** Finds a projection that shows the result of `observer` to be impossible. `isNew` is true if no earlier round has tried that operation. */
  #refute(observer: Operation<I, O>, isNew: boolean): Refutation | undefined {
    const scale = GROWTH ** this.#round;
    const all = projectionsFor(this.#model, observer);
    const windowed = all.filter(({ refute }) => refute === undefined);
    for (let length = FIRST_LENGTH; length <= FIRST_LENGTH * scale; length *= GROWTH) {
      const since = this.#operations[this.#place - length]?.return ?? -Infinity;
      const recent = this.#operations.filter((one) => one.return >= since && one.call <= observer.return);
      this.#budget.spend(this.#operations.length >> 5);
      const found = windowed.find(({ model }) =>
        this.#isInvalid(model, { recent, since, observer }, FIRST_WORK * scale),
      );
      if (found) return { observer: observer.id, part: found.part };
    }

    // `refute` reads the whole history, so it runs only if the windows found nothing, and only once for each operation.
    if (!isNew || windowed.length === all.length) return undefined;
    this.#budget.spend(this.#operations.length);
    for (const { part, refute } of all) {
      const operations = refute?.(this.#operations, this.#budget);
      if (operations) return { observer: observer.id, part, operations };
    }
    return undefined;
  }

  progress(): Progress {
    return NO_PROGRESS;
  }

  /** Returns false if `work` is not enough to tell, or if none of the operations fixes the state. */
  #isInvalid(model: Model<unknown, I, O>, { recent, since, observer }: Stretch<I, O>, work: number): boolean {
    const budget = this.#budget;
    budget.spend(recent.length);
    if (
      reasoningOf(model).mayObserve &&
      new BoundsSearch(model, recent, budget, undefined, since).findBrokenBound(observer)
    )
      return true;

    const cutter = new WindowCutter(model, recent, since);
    const anchor = cutter.anchors.find((one) => one.return < observer.call);
    const window = anchor && cutter.cut(anchor, observer.return, true);
    return (
      window !== undefined &&
      new JitAlgorithm(window.model, window, budget, undefined).resume(work)?.kind === 'invalid'
    );
  }
}
