/**
 * Depth-first search through the configurations of a partition, from one *deadline* (the return of an operation that is
 * not yet linearized) to the next.
 *
 * At each return of an operation that is not linearized, `Branches` lists the choices. The search takes the first and
 * saves the rest. A configuration is skipped if a visited configuration *covers* it, that is, allows all the same
 * continuations (`Memo`). Together with the arguments in `Position` and `Branches`, this makes the search complete: it
 * fails only if no linearization exists. The search terminates, because each step advances in time or linearizes one
 * more of finitely many operations.
 *
 * A memo entry may cover another configuration while still on the current path. That is sound: if the covered
 * configuration has a run to the end, the covering configuration has a run that is no longer, and its shortest such run
 * never passes through the covered configuration.
 */
import type { Budget } from '../budget.ts';
import { Branches } from './branches.ts';
import type { SearchProblem } from './compile.ts';
import { Memo } from './memo.ts';
import { FIRST_SLOT_CHOICE, SearchPosition } from './position.ts';

/** The state number that stands in the memo for all states that no later operation observes. */
const UNOBSERVED_STATE = -1;
const FRAME_SIZE = 5;
const MAX_SAMPLES = 64;

/** A path of the search: one choice for each call of `Position.apply`. */
export type SearchPath = Int32Array;

export interface SearchOptions {
  /** The event at which the search collects the paths to its configurations. */
  readonly sampledEvent?: number | undefined;
  /** Continues from `position`, to which `path` has led, and never revises those choices. A failure then proves nothing. */
  readonly start?: { readonly path: SearchPath; readonly position: SearchPosition };
  /** Limits the operations of unknown outcome that take effect at one event. A failure then proves nothing. */
  readonly maxUnknownsAt?: (event: number) => number;
  /**
   * Counts the operations of unknown outcome without telling them apart, so that one may take effect several times in
   * place of others. A success then proves nothing. Requires `hasOpaqueOperations`, because lookahead tells them apart.
   */
  readonly poolsUnknowns?: boolean;
}

export class Search {
  readonly #problem: SearchProblem;
  readonly #budget: Budget;
  readonly #position: SearchPosition;
  readonly #branches: Branches;
  readonly #memo: Memo;
  readonly #choices = new Stack();
  /** Choices not yet tried, by frame. */
  readonly #untriedChoices = new Stack();
  /** Frame layout: event, state, spent, length of #choices, start in #pending, then `done` and `maybeDone`. */
  readonly #frames = new Stack();
  readonly #frameSize: number;
  /** The furthest event at which a search path failed. */
  #furthestEvent = -1;
  #revisedEvent = 0;
  /** A path that ended at `#furthestEvent`, and the number of choices that the current path shares with it. */
  #longestPath = new Stack();
  #sharedPrefixLength = 0;
  /** The event at which the search collects the paths to its configurations, or -1. */
  readonly #sampledEvent: number;
  readonly #maxUnknownsAt: SearchOptions['maxUnknownsAt'];
  readonly #samples: SearchPath[] = [];
  #hasMoreSamples = false;
  /** For each class, the number of times an operation of unknown outcome was linearized. */
  readonly attemptCounts: Float64Array;

  constructor(
    problem: SearchProblem,
    budget: Budget,
    { sampledEvent = -1, start, maxUnknownsAt, poolsUnknowns }: SearchOptions = {},
  ) {
    this.#problem = problem;
    this.#budget = budget;
    this.#sampledEvent = sampledEvent;
    this.#position = start?.position ?? new SearchPosition(problem, poolsUnknowns);
    this.#maxUnknownsAt = maxUnknownsAt;
    // A counterexample lists every configuration, also those that mirror another.
    this.#branches = new Branches(this.#position, sampledEvent < 0);
    this.#memo = new Memo(this.#position.wordCount, this.#position.multisetTable, budget);
    this.#frameSize = FRAME_SIZE + 2 * this.#position.wordCount;
    this.attemptCounts = new Float64Array(problem.classes.size);
    if (start) this.#choices.append(start.path);
  }

  /**
   * The furthest event reached. The history before this event is linearizable. After a failed search, the history
   * including this event is not.
   */
  get furthestEvent(): number {
    return Math.max(this.#furthestEvent, this.#position.event);
  }

  /** How far the search has backtracked from `furthestEvent`: the earliest event at which it has since tried another choice. */
  get revisedEvent(): number {
    return this.#position.event > this.#furthestEvent ? this.#position.event : this.#revisedEvent;
  }

  /** A path to `furthestEvent`. */
  get longestPath(): SearchPath {
    return this.#position.event > this.#furthestEvent ? this.#choices.copy() : this.#longestPath.copy();
  }

  /** Up to `MAX_SAMPLES` paths to configurations at the sampled event. `hasMore` is true if there were more paths. */
  get samples(): { readonly paths: readonly SearchPath[]; readonly hasMore: boolean } {
    return { paths: this.#samples, hasMore: this.#hasMoreSamples };
  }

  /** The choices of the current path. After success, they describe the linearization. */
  get choices(): SearchPath {
    return this.#choices.copy();
  }

  /**
   * Returns whether a linearization exists, or undefined if that is still open after `maxWork` units of work. Call again
   * to resume. Throws `OutOfBudget`.
   */
  run(maxWork = Infinity): boolean | undefined {
    const { hasOpaqueOperations, slots, observedRanges } = this.#problem;
    // Without lookahead, each step looks at every operation that is open.
    const workPerStep = hasOpaqueOperations ? 1 + ((slots + observedRanges.size) >> 3) : 1;
    const end = this.#budget.work + maxWork;
    const position = this.#position;
    const branches = this.#branches;
    while (position.advance()) {
      if (this.#budget.work >= end) return undefined;
      this.#budget.spend(workPerStep);
      if (position.event === this.#sampledEvent) this.#samplePath();
      branches.collect(this.#mayUseUnknown());
      if (branches.count === 1) this.#applyChoice(branches.choices[0]!);
      else if (branches.count > 1 && !this.#wasVisited()) {
        this.#memoize();
        this.#applyChoice(branches.choices[0]!);
      } else if (!this.#stepBack()) return false;
    }
    return true;
  }

  #mayUseUnknown(): boolean {
    if (this.#maxUnknownsAt === undefined) return true;
    const { items, length } = this.#choices;
    let used = 0;
    for (let at = length - 1; at >= 0 && items[at]! >= FIRST_SLOT_CHOICE; at--)
      if (items[at]! >= FIRST_SLOT_CHOICE + this.#problem.slots) used++;
    return used < this.#maxUnknownsAt(this.#position.event);
  }

  #applyChoice(choice: number): void {
    const classNumber = choice - FIRST_SLOT_CHOICE - this.#problem.slots;
    if (classNumber >= 0) this.attemptCounts[classNumber]!++;
    this.#choices.push(choice);
    this.#position.apply(choice);
  }

  #wasVisited(): boolean {
    const {
      event,
      state,
      usedUnknownsSetId: spentUnknowns,
      linearizedSlots,
      maybeLinearizedSlots,
      readOnlySlots,
    } = this.#position;
    const { hasOpaqueOperations, horizon } = this.#problem;
    const memoState =
      !hasOpaqueOperations && horizon.lastObservingReturnOf(state) < event ? UNOBSERVED_STATE : state;
    return this.#memo.covers(
      event,
      memoState,
      spentUnknowns,
      linearizedSlots,
      maybeLinearizedSlots,
      readOnlySlots,
    );
  }

  #memoize(): void {
    const {
      event,
      state,
      usedUnknownsSetId: spentUnknowns,
      linearizedSlots,
      maybeLinearizedSlots,
    } = this.#position;
    const frames = this.#frames;
    frames.push(event);
    frames.push(state);
    frames.push(spentUnknowns);
    frames.push(this.#choices.length);
    frames.push(this.#untriedChoices.length);
    for (let w = 0; w < linearizedSlots.length; w++) frames.push(linearizedSlots[w]!);
    for (let w = 0; w < maybeLinearizedSlots.length; w++) frames.push(maybeLinearizedSlots[w]!);
    const { choices, count } = this.#branches;
    for (let i = count - 1; i > 0; i--) this.#untriedChoices.push(choices[i]!);
    if ((this.#memo.count & 1023) === 0) this.#budget.checkMemory(this.bytes);
  }

  /** Backtracks to the most recent untried choice and applies it. Returns false if there is none. */
  #stepBack(): boolean {
    this.#recordDeadEnd();
    if (this.#frames.length === 0) return false;
    const position = this.#position;
    const frame = this.#frames.length - this.#frameSize;
    const { items } = this.#frames;
    position.rewind(items[frame]!);
    this.#revisedEvent = Math.min(this.#revisedEvent, position.event);
    position.state = items[frame + 1]!;
    position.usedUnknownsSetId = items[frame + 2]!;
    while (this.#choices.length > items[frame + 3]!) position.releaseUnknown(this.#choices.pop());
    this.#sharedPrefixLength = Math.min(this.#sharedPrefixLength, this.#choices.length);
    const { wordCount } = position;
    for (let w = 0, sets = frame + FRAME_SIZE; w < wordCount; w++, sets++) {
      position.linearizedSlots[w] = items[sets]!;
      position.maybeLinearizedSlots[w] = items[sets + wordCount]!;
    }
    const choice = this.#untriedChoices.pop();
    if (this.#untriedChoices.length === items[frame + 4]!) this.#frames.length = frame;
    this.#applyChoice(choice);
    return true;
  }

  /** Records the current dead-end path if it got further than all earlier paths. */
  #recordDeadEnd(): void {
    const { event } = this.#position;
    if (event > this.#furthestEvent) {
      this.#furthestEvent = this.#revisedEvent = event;
      this.#longestPath.copyFrom(this.#choices, this.#sharedPrefixLength);
      this.#sharedPrefixLength = this.#choices.length;
    }
  }

  #samplePath(): void {
    if (this.#samples.length < MAX_SAMPLES) this.#samples.push(this.#choices.copy());
    else this.#hasMoreSamples = true;
  }

  get bytes(): number {
    return (
      this.#memo.bytes +
      this.#position.multisetTable.bytes +
      this.#problem.classes.bytes +
      this.#problem.states.bytes +
      this.#frames.bytes +
      this.#choices.bytes +
      this.#untriedChoices.bytes
    );
  }
}

/** A growing stack of 32-bit numbers. */
class Stack {
  items = new Int32Array(1 << 6);
  length = 0;

  get bytes(): number {
    return this.items.byteLength;
  }

  push(item: number): void {
    if (this.length === this.items.length) this.#grow(1);
    this.items[this.length++] = item;
  }

  append(items: Int32Array): void {
    if (this.length + items.length > this.items.length) this.#grow(items.length);
    this.items.set(items, this.length);
    this.length += items.length;
  }

  pop(): number {
    return this.items[--this.length]!;
  }

  /** Copies `other` into this stack, skipping the first `common` items, which are already equal. */
  copyFrom(other: Stack, common: number): void {
    this.length = common;
    this.append(other.items.subarray(common, other.length));
  }

  copy(): Int32Array {
    return this.items.slice(0, this.length);
  }

  #grow(extraLength: number): void {
    const larger = new Int32Array(Math.max(this.items.length * 2, this.length + extraLength));
    larger.set(this.items);
    this.items = larger;
  }
}
