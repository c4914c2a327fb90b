/**
 * Depth-first search of Wing & Gong ("Testing and verifying concurrent objects", 1993) with the memoization of Lowe
 * ("Testing for linearizability", 2017). Each step linearizes one operation that was called before the first remaining
 * return.
 *
 * `layout.ts` defines classes and groups of operations. The search has two modes, `early` and `late` (`general.ts`).
 *
 * Pruning never removes all linearizations. Suppose that a linearization exists and the search failed. Among the
 * entered configurations that have a path to the end, take those with the shortest path, and among those one that spent
 * the fewest operations of unknown outcome. The first step of its path leads to a configuration with a shorter path,
 * which was therefore not entered. So that step was pruned, but each pruning rule gives a contradiction:
 * - The memo covers the step's target. Then the covering configuration was entered and has an equally short path.
 * - Another open operation of the same class returns earlier (or, if of unknown outcome, was called earlier). Swap the
 *   two operations in the path and take the other one.
 * - The operation has an unknown outcome and changes nothing. Then the path is shorter without it.
 * - (`late` only) The previous step had an unknown outcome, and this step reaches the same state without it. Then the
 *   configuration before the previous step has an equally short path and spent fewer operations.
 */
import type { Budget } from '../budget.ts';
import type { Layout } from './layout.ts';
import { Memo } from './memo.ts';
import { RemainingOperations } from './remaining.ts';
import { EMPTY_SET, InternedBitSets } from './sets.ts';
import { NO_STATE, type TransitionCache } from './steps.ts';

/** When to try operations of unknown outcome: before completed operations, or after them and only if it matters. */
export type UnknownOutcomeStrategy = 'early' | 'late';

/**
 * Priorities for trying operations of known outcome: first those that keep the state, then the operation that must
 * return next, then those that make that operation legal, then the rest. Any order is correct; this one rules out the
 * fewest later choices.
 */
const RANK_SAME_STATE = 0;
const RANK_NEXT_TO_RETURN = 1;
const RANK_ENABLES_NEXT_RETURN = 2;
const RANK_OTHER = 3;

/** A return index after every real return. Marks an exhausted group. */
const GROUP_EXHAUSTED = 2 ** 31 - 1;

/**
 * Integers per stack frame: the linearized operation, then the values to restore on backtracking (the group, the return
 * index `firstReturnIndex`, the state, the set of used operations of unknown outcome, and the length of `#untriedOperations`).
 */
const FRAME_SIZE = 6;

export class Search<S, I, O> {
  readonly #layout: Layout;
  readonly #transitionCache: TransitionCache<S, I, O>;
  readonly #budget: Budget;
  readonly #reportMemory: () => void;
  readonly #internedBitSets: InternedBitSets;
  readonly unknownOutcomeStrategy: UnknownOutcomeStrategy;
  readonly #memo: Memo;
  readonly #remainingOperations: RemainingOperations;
  #state: number;
  #usedUnknowns = EMPTY_SET;
  /**
   * Stack of the completed operations not yet tried, for all search depths. `#nextGroup` is the next group of
   * interchangeable operations of unknown outcome to try.
   */
  #untriedOperations = new Int32Array(1 << 8);
  #pendingEnd = 0;
  #nextGroup = 0;
  /** For each group of interchangeable operations of unknown outcome, how many are linearized, in call order. */
  readonly #usedPerGroup: Int32Array;
  /** For each group, the index of the first return at or after the call of its next member. */
  readonly #nextAvailableAt: Int32Array;
  /** Buffers for `#pushChoices`: the candidate operations and their ranks. */
  readonly #candidates: Int32Array;
  readonly #ranks: Int32Array;
  #frames = new Int32Array(FRAME_SIZE << 8);
  #depth = 0;
  /**
   * The deepest dead end so far: the return that it reached, its path, and how many steps the current path shares with
   * that path.
   */
  #furthestReturn = -1;
  #longestPath: number[] = [];
  #sharedPrefixLength = 0;
  /** For each group of interchangeable operations of unknown outcome, how often the search linearized a member. */
  readonly #triesPerGroup: Float64Array;

  /** `reportMemory` is a callback that checks the memory limit, called when memory use may have grown. */
  constructor(
    layout: Layout,
    unknowns: UnknownOutcomeStrategy,
    steps: TransitionCache<S, I, O>,
    budget: Budget,
    reportMemory: () => void,
  ) {
    this.#layout = layout;
    this.unknownOutcomeStrategy = unknowns;
    this.#transitionCache = steps;
    this.#budget = budget;
    this.#reportMemory = reportMemory;
    this.#remainingOperations = new RemainingOperations(layout);
    this.#internedBitSets = new InternedBitSets(layout.unknownOperations.length);
    this.#memo = new Memo(this.#remainingOperations.linearizedSlots.length, this.#internedBitSets, budget);
    this.#state = steps.initialState;
    this.#usedPerGroup = new Int32Array(layout.groups.length);
    this.#nextAvailableAt = Int32Array.from(
      layout.groups,
      ({ members }) => layout.unknownOperations[members[0]!]!.firstReturnIndex,
    );
    this.#triesPerGroup = new Float64Array(layout.groups.length);
    this.#candidates = new Int32Array(layout.slots);
    this.#ranks = new Int32Array(layout.slots);
    if (layout.count > 0) this.#pushChoices();
  }

  /** The length, in completions, of the longest history prefix that the search has linearized. */
  get explainedCount(): number {
    return Math.max(this.#furthestReturn, this.#remainingOperations.firstReturnIndex);
  }

  /** Ids along the path that got furthest. After success, this is the linearization. */
  get longestLinearization(): number[] {
    return this.#remainingOperations.firstReturnIndex > this.#furthestReturn
      ? this.#idsOf(this.#currentChoices())
      : this.#idsOf(this.#longestPath);
  }

  /** Maps the id of each group's first operation to the number of times a member of the group was linearized. */
  get attemptCounts(): ReadonlyMap<number, number> {
    const { groups, unknownOperations } = this.#layout;
    const triedGroups = [...groups.keys()].filter((i) => this.#triesPerGroup[i]! > 0);
    return new Map(
      triedGroups.map((i) => [unknownOperations[groups[i]!.members[0]!]!.id, this.#triesPerGroup[i]!]),
    );
  }

  /** Approximate memory use, excluding `steps`. */
  get bytes(): number {
    const stacks = this.#frames.byteLength + this.#untriedOperations.byteLength;
    return this.#memo.bytes + this.#internedBitSets.bytes + stacks + this.#remainingOperations.bytes;
  }

  /**
   * Returns whether a linearization exists, or undefined if the search is unfinished after `maxWork` units of work. Call again to
   * resume. Throws `OutOfBudget`.
   */
  run(maxWork: number): boolean | undefined {
    const { count } = this.#layout;
    const end = this.#budget.work + maxWork;
    while (this.#remainingOperations.firstReturnIndex < count) {
      if (this.#budget.work >= end) return undefined;
      if (!this.#linearizeNext() && !this.#stepBack()) return false;
    }
    return true;
  }

  /** Pushes the completed operations that may come next onto the stack of choices, with the best on top. */
  #pushChoices(): void {
    const { callCounts, returns, classOf } = this.#layout;
    const due = returns[this.#remainingOperations.firstReturnIndex]!;
    const end = callCounts[this.#remainingOperations.firstReturnIndex]!;
    let found = 0;
    this.#nextGroup = 0;
    for (
      let at = this.#remainingOperations.firstOperation;
      at < end;
      at = this.#remainingOperations.operationAfter(at)
    ) {
      this.#budget.tick();
      const classNumber = classOf[at]!;
      const result = this.#transitionCache.nextState(this.#state, classNumber);
      if (
        result === NO_STATE ||
        this.#remainingOperations.hasSubstitute(at) ||
        this.#isLastStepRedundant(classNumber, result)
      )
        continue;
      this.#candidates[found] = at;
      this.#ranks[found++] = this.#rankOf(at, result, due);
    }
    if (this.#pendingEnd + found > this.#untriedOperations.length) this.#growPending(found);
    for (let rank = RANK_OTHER; rank >= 0; rank--) {
      for (let i = found - 1; i >= 0; i--)
        if (this.#ranks[i] === rank) this.#untriedOperations[this.#pendingEnd++] = this.#candidates[i]!;
    }
  }

  #rankOf(operation: number, result: number, due: number): number {
    if (result === this.#state) return RANK_SAME_STATE;
    if (operation === due) return RANK_NEXT_TO_RETURN;
    return this.#transitionCache.nextState(result, this.#layout.classOf[due]!) === NO_STATE
      ? RANK_OTHER
      : RANK_ENABLES_NEXT_RETURN;
  }

  /** Linearizes the next candidate operation. Returns false if no candidate is left. */
  #linearizeNext(): boolean {
    if (this.unknownOutcomeStrategy === 'early') return this.#nextUnknown() || this.#nextKnown();
    return this.#nextKnown() || this.#nextUnknown();
  }

  #nextKnown(): boolean {
    const start = this.#depth === 0 ? 0 : this.#frames[(this.#depth - 1) * FRAME_SIZE + 5]!;
    while (this.#pendingEnd > start) {
      const operation = this.#untriedOperations[--this.#pendingEnd]!;
      this.#pushFrame(operation);
      this.#state = this.#transitionCache.nextState(this.#state, this.#layout.classOf[operation]!);
      this.#remainingOperations.remove(operation);
      if (this.#isNewConfiguration()) return true;
    }
    return false;
  }

  #nextUnknown(): boolean {
    const { groups } = this.#layout;
    const { firstReturnIndex: k } = this.#remainingOperations;
    for (; this.#nextGroup < groups.length; this.#nextGroup++) {
      if (this.#nextAvailableAt[this.#nextGroup]! > k) {
        // Groups are sorted by their first call, so if this group has not been called yet, no later group has.
        if (this.#usedPerGroup[this.#nextGroup] === 0) return false;
        continue;
      }
      this.#budget.tick();
      const { classNumber, members } = groups[this.#nextGroup]!;
      const result = this.#transitionCache.nextState(this.#state, classNumber);
      if (result === NO_STATE || result === this.#state || this.#isLastStepRedundant(classNumber, result))
        continue;
      const operation = members[this.#usedPerGroup[this.#nextGroup]!]!;
      this.#pushFrame(~operation);
      this.#triesPerGroup[this.#nextGroup]!++;
      this.#adjustGroupUse(1);
      this.#state = result;
      this.#usedUnknowns = this.#internedBitSets.add(this.#usedUnknowns, operation);
      if (this.#isNewConfiguration()) return true;
    }
    return false;
  }

  /** Adjusts the number of linearized members of the current group by `delta`. */
  #adjustGroupUse(delta: 1 | -1): void {
    const { groups, unknownOperations } = this.#layout;
    const used = (this.#usedPerGroup[this.#nextGroup]! += delta);
    const next = groups[this.#nextGroup]!.members[used];
    this.#nextAvailableAt[this.#nextGroup] =
      next === undefined ? GROUP_EXHAUSTED : unknownOperations[next]!.firstReturnIndex;
  }

  #growPending(extraLength: number): void {
    const larger = new Int32Array(
      Math.max(this.#untriedOperations.length * 2, this.#pendingEnd + extraLength),
    );
    larger.set(this.#untriedOperations);
    this.#untriedOperations = larger;
  }

  /**
   * Returns whether the previous step is redundant: its outcome is unknown, and an operation of class `classNumber` reaches the
   * state `result` without it.
   */
  #isLastStepRedundant(classNumber: number, result: number): boolean {
    const top = (this.#depth - 1) * FRAME_SIZE;
    if (this.unknownOutcomeStrategy === 'early' || top < 0 || this.#frames[top]! >= 0) return false;
    return this.#transitionCache.nextState(this.#frames[top + 3]!, classNumber) === result;
  }

  /** Returns whether the current configuration is new. If not, undoes the last step. */
  #isNewConfiguration(): boolean {
    if (
      !this.#memo.checkAndMarkVisited(
        this.#remainingOperations.firstReturnIndex,
        this.#state,
        this.#usedUnknowns,
        this.#remainingOperations.linearizedSlots,
      )
    ) {
      if (this.#remainingOperations.firstReturnIndex < this.#layout.count) this.#pushChoices();
      if ((this.#memo.count & 1023) === 0) this.#reportMemory();
      return true;
    }
    this.#popFrame();
    return false;
  }

  #pushFrame(choice: number): void {
    if ((this.#depth + 1) * FRAME_SIZE > this.#frames.length) {
      const larger = new Int32Array(this.#frames.length * 2);
      larger.set(this.#frames);
      this.#frames = larger;
    }
    const frame = this.#depth++ * FRAME_SIZE;
    this.#frames[frame] = choice;
    this.#frames[frame + 1] = this.#nextGroup;
    this.#frames[frame + 2] = this.#remainingOperations.firstReturnIndex;
    this.#frames[frame + 3] = this.#state;
    this.#frames[frame + 4] = this.#usedUnknowns;
    this.#frames[frame + 5] = this.#pendingEnd;
  }

  /** Undoes the last step. */
  #popFrame(): number {
    const frame = --this.#depth * FRAME_SIZE;
    const choice = this.#frames[frame]!;
    this.#nextGroup = this.#frames[frame + 1]!;
    if (choice < 0) this.#adjustGroupUse(-1);
    else this.#remainingOperations.restore(choice, this.#frames[frame + 2]!);
    this.#state = this.#frames[frame + 3]!;
    this.#usedUnknowns = this.#frames[frame + 4]!;
    return choice;
  }

  /** Backtracks one step. Returns false if there is no step to undo. */
  #stepBack(): boolean {
    if (this.#remainingOperations.firstReturnIndex > this.#furthestReturn) {
      this.#furthestReturn = this.#remainingOperations.firstReturnIndex;
      this.#longestPath.length = this.#sharedPrefixLength;
      for (let i = this.#sharedPrefixLength; i < this.#depth; i++)
        this.#longestPath.push(this.#frames[i * FRAME_SIZE]!);
      this.#sharedPrefixLength = this.#depth;
    }
    if (this.#depth === 0) return false;
    this.#sharedPrefixLength = Math.min(this.#sharedPrefixLength, this.#depth - 1);
    const choice = this.#popFrame();
    if (choice < 0) this.#nextGroup++;
    return true;
  }

  #currentChoices(): number[] {
    return Array.from({ length: this.#depth }, (_, i) => this.#frames[i * FRAME_SIZE]!);
  }

  #idsOf(choices: readonly number[]): number[] {
    const { ids, unknownOperations } = this.#layout;
    return choices.map((choice) => (choice >= 0 ? ids[choice]! : unknownOperations[~choice]!.id));
  }
}
