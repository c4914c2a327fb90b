/**
 * Looks for a violation in windows (`window.ts`), so its only verdict is `invalid`. The history is linearizable as far as
 * any search has come, so only windows that end later are tried. Half of the work goes to those around that place, where
 * a violation would have stopped the searches. The other half sweeps over the rest, in ever longer windows.
 */
import {
  NO_PROGRESS,
  refutedBy,
  type InvalidResult,
  type AlgorithmResult,
  type Progress,
  type ResumableAlgorithm,
} from '../algorithm.ts';
import type { Budget } from '../budget.ts';
import { countBelow, countUpTo } from '../distinct/ascending.ts';
import { compile, isUnknown } from '../jit/compile.ts';
import { Search } from '../jit/search.ts';
import { findUnsuppliedState } from '../jit/supply.ts';
import type { Model, Operation } from '../model.ts';
import { isWorthPooling } from './pooled.ts';
import { WindowCutter, type Window } from './window.ts';

/** The operations that start after the anchor, and the work for one window, in the first round. */
const FIRST_LENGTH = 8;
const FIRST_WORK = 500;
/** Building a window takes about this much work, and this much for each operation. */
const SETUP_WORK = 200;
const SETUP_WORK_PER_OPERATION = 4;
const WORK_PER_STEP = 2000;

/** Yields after each small amount of work. */
type Steps<Result> = Generator<undefined, Result, undefined>;

export class WindowSearch<S, I, O> implements ResumableAlgorithm {
  readonly explainedCount = 0;
  readonly #cutter: WindowCutter<S, I, O>;
  readonly #budget: Budget;
  readonly #deadEnd: () => number;
  readonly #calls: Float64Array;
  readonly #returns: Float64Array;
  readonly #anchorCalls: Float64Array;
  readonly #scans = [this.#searchAroundDeadEnd(), this.#sweep()];
  #search: Search | undefined;

  /** `deadEnd` returns how many completions are known to be linearizable. */
  constructor(
    model: Model<S, I, O>,
    operations: readonly Operation<I, O>[],
    budget: Budget,
    deadEnd: () => number,
  ) {
    const cutter = (this.#cutter = new WindowCutter(model, operations));
    this.#budget = budget;
    this.#deadEnd = deadEnd;
    this.#calls = Float64Array.from(cutter.completed, ({ call }) => call);
    this.#returns = Float64Array.from(cutter.completed, (operation) => operation.return).sort();
    this.#anchorCalls = Float64Array.from(cutter.anchors, ({ call }) => call);
  }

  get bytes(): number {
    return this.#search?.bytes ?? 0;
  }

  resume(work: number): AlgorithmResult | undefined {
    if (this.#cutter.anchors.length === 0) return { kind: 'undecided', why: 'no operation fixes the state' };
    for (const scan of this.#scans) {
      for (const end = this.#budget.work + work / this.#scans.length; this.#budget.work < end;) {
        this.#budget.tick();
        const { done, value } = scan.next();
        if (done) return value;
      }
    }
    return undefined;
  }

  progress(): Progress {
    return NO_PROGRESS;
  }

  *#searchAroundDeadEnd(): Steps<AlgorithmResult> {
    const { anchors } = this.#cutter;
    let place = -1;
    for (let round = 0; ; round++) {
      yield;
      if (place !== this.#deadEnd()) round = 0;
      place = this.#deadEnd();
      const last = countUpTo(this.#anchorCalls, this.#returnAt(place));
      for (
        let back = 1;
        back <= Math.min(last, FIRST_LENGTH * 2 ** round) && place === this.#deadEnd();
        back += 1 + (back >> 1)
      ) {
        const anchor = anchors[last - back]!;
        // Lookahead may stop a search before the violation.
        const end = Math.max(anchor.return, this.#returnAt(place + round * FIRST_LENGTH));
        const found = yield* this.#examine(anchor, end, FIRST_WORK * 4 ** (round + 1));
        if (found) return found;
      }
    }
  }

  *#sweep(): Steps<AlgorithmResult> {
    const { anchors } = this.#cutter;
    for (let round = 0; ; round++) {
      yield;
      const stride = Math.ceil(2 ** (round - 1));
      for (let at = 0; at < anchors.length; at += stride) {
        const anchor = anchors[at]!;
        const lastCall = this.#calls[countUpTo(this.#calls, anchor.return) + FIRST_LENGTH * 2 ** round];
        const last = countBelow(this.#returns, lastCall ?? Infinity);
        if (last < this.#deadEnd()) continue;
        const found = yield* this.#examine(anchor, this.#returnAt(last), FIRST_WORK * 4 ** round);
        if (found) return found;
      }
    }
  }

  #returnAt(position: number): number {
    return this.#returns[Math.min(position, this.#returns.length - 1)]!;
  }

  /** For an invalid window, the suspects end with its first completion that cannot be explained, if that is found. */
  *#examine(anchor: Operation<I, O>, end: number, work: number): Steps<InvalidResult | undefined> {
    if (!(yield* this.#isInvalid(this.#cutter.cut(anchor, end), work))) return undefined;

    // If the anchor's own result is wrong, the correct operations after it look wrong. A window that ends with it tells.
    const { anchors } = this.#cutter;
    const position = anchors.indexOf(anchor);
    for (let back = 1; back <= Math.min(position, FIRST_LENGTH); back++) {
      const earlier = anchors[position - back]!;
      if (earlier.return >= anchor.return) continue;
      const found = yield* this.#examine(earlier, anchor.return, work);
      if (found?.suspects.length) return found;
    }

    let suspects: readonly number[] = [];
    let low = countBelow(this.#returns, anchor.return);
    let high = countUpTo(this.#returns, end);
    while (low < high) {
      const middle = (low + high) >> 1;
      const window = this.#cutter.cut(anchor, this.#returnAt(middle), true);
      if (yield* this.#isInvalid(window, 4 * work)) {
        high = middle;
        suspects = window.operations.filter((operation) => !isUnknown(operation)).map(({ id }) => id);
      } else low = middle + 1;
    }
    return refutedBy('window', suspects);
  }

  /** Returns false if `work` is not enough to tell. */
  *#isInvalid({ model, operations }: Window<S, I, O>, work: number): Steps<boolean> {
    const budget = this.#budget;
    budget.spend(SETUP_WORK + SETUP_WORK_PER_OPERATION * operations.length);
    yield;
    const problem = compile(model, operations, budget);
    if (findUnsuppliedState(problem)) return true;

    for (const poolsUnknowns of isWorthPooling(problem) ? [true, false] : [false]) {
      const search = new Search(problem, budget, { poolsUnknowns });
      for (let left = work; left > 0; left -= WORK_PER_STEP) {
        this.#search = search;
        const isValid = search.run(Math.min(left, WORK_PER_STEP));
        if (isValid === false) return true;
        if (isValid) break;
        yield;
      }
    }
    return false;
  }
}
