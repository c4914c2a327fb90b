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
  type ImpossibleResult,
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

type Found = Pick<ImpossibleResult, 'part' | 'operations' | 'bound'>;

const invalidBy = ({ id }: Operation, found: Found): AlgorithmResult => ({
  kind: 'invalid',
  suspects: [id],
  reason: { is: 'impossible result', observer: id, ...found },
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
    if (inPart) return invalidBy(first, inPart);

    // Without a charge for the round itself, an operation that has no projection would take every turn.
    this.#budget.spend(FIRST_LENGTH * GROWTH ** this.#round);
    const observers =
      this.#round === 0
        ? [first]
        : this.#operations.slice(place).filter((one) => one.call <= first.return && !isUnknown(one));
    for (const observer of observers) {
      const found = this.#refute(observer, this.#round === (observer === first ? 0 : 1));
      if (found) return invalidBy(observer, found);
    }
    return undefined;
  }

  #refuteInSuspectedPart(observer: Operation<I, O>): Found | undefined {
    const suspects = suspectsFor(this.#model, this.#operations, observer, this.#longestLinearization);
    if (suspects === undefined) return undefined;
    this.#budget.spend(suspects.prefix.length);
    const found = suspects.parts.find(
      ({ model }) => model.effect && isPartInvalid(model, suspects.prefix, this.#budget),
    );
    return found && { part: found.part };
  }

  /** Finds a projection that shows the result of `observer` to be impossible. `isNew` is true if no earlier round has tried that operation. */
  #refute(observer: Operation<I, O>, isNew: boolean): Found | undefined {
    const scale = GROWTH ** this.#round;
    const all = projectionsFor(this.#model, observer);
    const windowed = all.filter(({ refute }) => refute === undefined);
    for (let length = FIRST_LENGTH; length <= FIRST_LENGTH * scale; length *= GROWTH) {
      const since = this.#operations[this.#place - length]?.return ?? -Infinity;
      const recent = this.#operations.filter((one) => one.return >= since && one.call <= observer.return);
      this.#budget.spend(this.#operations.length >> 5);
      for (const { model, part } of windowed) {
        const found = this.#refuteIn(model, { recent, since, observer }, FIRST_WORK * scale);
        if (found) return { ...found, part };
      }
    }

    // `refute` reads the whole history, so it runs only if the windows found nothing, and only once for each operation.
    if (!isNew || windowed.length === all.length) return undefined;
    this.#budget.spend(this.#operations.length);
    for (const { part, refute } of all) {
      const operations = refute?.(this.#operations, this.#budget);
      if (operations) return { part, operations };
    }
    return undefined;
  }

  progress(): Progress {
    return NO_PROGRESS;
  }

  /** Returns undefined if `work` is not enough to tell, or if none of the operations fixes the state. */
  #refuteIn(
    model: Model<unknown, I, O>,
    { recent, since, observer }: Stretch<I, O>,
    work: number,
  ): Found | undefined {
    const budget = this.#budget;
    budget.spend(recent.length);
    const bound =
      reasoningOf(model).mayObserve &&
      new BoundsSearch(model, recent, budget, undefined, since).findBrokenBound(observer);
    if (bound) return { bound };

    const cutter = new WindowCutter(model, recent, since);
    const anchor = cutter.anchors.find((one) => one.return < observer.call);
    const window = anchor && cutter.cut(anchor, observer.return, true);
    const answer = window && new JitAlgorithm(window.model, window, budget, undefined).resume(work);
    return answer?.kind === 'invalid' ? {} : undefined;
  }
}
