/**
 * Computes the search's choices at a *deadline*: the return of an operation that is not yet linearized.
 *
 * Operations are linearized just in time (Lowe, "Testing for linearizability", 2017): only at a deadline, in a batch
 * that ends with the returning operation. Anything that would follow that operation can wait. Only batches that a
 * shortest linearization may need are tried:
 *
 * - An operation that is legal in every state is not tried if its effect would be overwritten unobserved. It can be
 *   placed just before the overwriting write instead (`Position.maybeDone`), or omitted if its outcome is unknown. So
 *   the operations from one write to the next must include a pending operation that becomes legal, a compare-and-set
 *   (cas), or the returning operation if that depends on the state. Other choices are pruned (`#isUsefulState`).
 *
 *       w?(1) w?(2) … w?(99) of unknown outcome; r → 7 returns     only w?(7) is tried
 *
 * - A failed cas is legal in every state but the one it expected. So while a failed cas is pending and not yet legal,
 *   any operation that changes the state may be needed. Writes of unknown outcome whose values no remaining operation
 *   observes (see `Horizon`) are then equivalent, and only one is tried.
 *
 * - If the returning operation is a write that may already have been overwritten, and no remaining operation observes
 *   its value, then applying the write now is usually no better than keeping the current state (`#canDeferUnobservedWrite`).
 *
 * - Of two pending operations of one class, the one that returns first can go first (`#hasEarlierTwin`).
 */
import { NO_STATE } from './classes.ts';
import { UNKNOWN_CAS, CAS, FAILED_CAS, OPAQUE, UPDATE, WRITE } from '../structures/kinds.ts';
import type { SearchProblem } from './compile.ts';
import { Lookahead } from './lookahead.ts';
import { hasSlot, lowestSlot } from './slots.ts';
import {
  FIRST_SLOT_CHOICE,
  CHOICE_ALREADY_LINEARIZED,
  CHOICE_LINEARIZE_NOW,
  type SearchPosition,
} from './position.ts';

const NO_INDEX = -1;

/**
 * Fixed priorities of search choices; lower is tried first. A choice that makes a pending operation legal ranks between
 * `PRIORITY_RETURNING_OPERATION` and `PRIORITY_NO_WAITER`: its priority is the event position of that operation's return.
 */
const PRIORITY_FIRST = -2;
const PRIORITY_RETURNING_OPERATION = -1;
const PRIORITY_NO_WAITER = 2 ** 30;
const PRIORITY_LAST = 2 ** 31 - 1;

export class Branches {
  readonly choices: Int32Array;
  count = 0;
  /** The rank of each choice. Lower ranks are tried first. */
  readonly #ranks: Int32Array;
  readonly #position: SearchPosition;
  readonly #problem: SearchProblem;
  readonly #lookahead: Lookahead;
  readonly #hasUpdateOperations: boolean;
  readonly #knownAttempts: boolean;
  readonly #skipsTwins: boolean;
  /**
   * The classes (groups with the same effect) of the operations of unknown outcome. `#writeClassByState` maps a state to the
   * class among them that writes that state.
   */
  readonly #unknownClasses: readonly number[];
  readonly #writeClassByState: Int32Array;
  /** The classes of cas operations of unknown outcome, indexed by the state they store and the state they expect. */
  readonly #casByNewState: ClassLists;
  readonly #casByExpectedState: ClassLists;
  /** The latest return of a failed cas whose expected state an operation of unknown outcome can produce. */
  #lastFailedCasReturn = -1;
  /** The states worth reaching before the returning operation is linearized. If `#isAnyStateUseful` is set, every state may be. */
  readonly #targets: Int32Array;
  #targetCount = 0;
  readonly #targetRoundByState: Int32Array;
  /**
   * For each state, the first return of an operation waiting for it. Valid only if `#waiterRoundByState` equals `#round`.
   */
  readonly #firstWaiterReturnByState: Int32Array;
  readonly #waiterRoundByState: Int32Array;
  #round = 0;
  #isAnyStateUseful = false;

  constructor(position: SearchPosition, skipsTwins: boolean) {
    this.#skipsTwins = skipsTwins;
    const { problem } = position;
    const { classes, classOf, slotOf, slots, horizon, states } = problem;
    this.#position = position;
    this.#problem = problem;
    this.#hasUpdateOperations = classes.kind.includes(UPDATE);
    this.#lookahead = new Lookahead(position);
    this.#targetRoundByState = new Int32Array(
      this.#hasUpdateOperations || problem.hasOpaqueOperations ? 0 : states.size,
    );
    this.#targets = new Int32Array(this.#targetRoundByState.length);
    this.#firstWaiterReturnByState = new Int32Array(states.size);
    this.#waiterRoundByState = new Int32Array(states.size);
    this.#writeClassByState = new Int32Array(states.size).fill(NO_INDEX);
    this.#casByNewState = new ClassLists(states.size, classes.size);
    this.#casByExpectedState = new ClassLists(states.size, classes.size);
    this.choices = new Int32Array(2 + slots + classes.size);
    this.#ranks = new Int32Array(this.choices.length);
    this.#unknownClasses = [...problem.observedRanges.keys()];
    for (const classNumber of this.#unknownClasses) {
      const to = classes.to[classNumber]!;
      if (classes.kind[classNumber] === WRITE) this.#writeClassByState[to] = classNumber;
      this.#lastFailedCasReturn = Math.max(this.#lastFailedCasReturn, horizon.lastFailedCasForState(to));
    }
    let knownAttempts = false;
    if (classes.kind.includes(UNKNOWN_CAS)) {
      for (let i = 0; i < classOf.length && !knownAttempts; i++)
        knownAttempts = slotOf[i]! >= 0 && classes.kind[classOf[i]!] === UNKNOWN_CAS;
    }
    this.#knownAttempts = knownAttempts;
    // Iterate backward, so that each linked list, which starts with the class added last, is in ascending order.
    for (let classNumber = classes.size - 1; classNumber >= 0; classNumber--) {
      if (classes.kind[classNumber] !== UNKNOWN_CAS) continue;
      this.#casByNewState.add(classes.to[classNumber]!, classNumber);
      this.#casByExpectedState.add(classes.from[classNumber]!, classNumber);
    }
  }

  /**
   * Fills `choices` with what to linearize next at the current return, most promising first:
   * - a compare-and-set (cas) that expects the current state, since that state may not recur;
   * - the returning operation;
   * - operations leading to a state that a pending read or cas needs, ordered by the earliest return of those waiting;
   * - other operations;
   * - `CHOICE_ALREADY_LINEARIZED`, which counts the returning operation as linearized earlier and leaves the state unchanged.
   */
  collect(mayUseUnknown: boolean): void {
    this.count = 0;
    // The dead-end check is needed only if the current state cannot be produced again, which is rare.
    const comesAgain = this.#lookahead.canStateRecur();
    if (!comesAgain && this.#lookahead.isDeadEnd()) return;
    this.#gatherChoices(mayUseUnknown);
    let keptCount = 0;
    for (let i = 0; i < this.count; i++) {
      const choice = this.choices[i]!;
      if ((comesAgain && choice !== CHOICE_ALREADY_LINEARIZED) || this.#lookahead.permitsChoice(choice))
        this.choices[keptCount++] = choice;
    }
    this.count = keptCount;
  }

  #gatherChoices(mayUseUnknown: boolean): void {
    const position = this.#position;
    const { classes, classOf, slotOf } = this.#problem;
    const operation = position.returningOperation;
    const classNumber = classOf[operation]!;
    const kind = classes.kind[classNumber]!;
    const slot = slotOf[operation]!;
    const hidden = hasSlot(position.maybeLinearizedSlots, slot);
    const result = hasSlot(position.readOnlySlots, slot)
      ? NO_STATE
      : position.stateAfterChoice(CHOICE_LINEARIZE_NOW);
    if (hidden && !this.#addReturnChoices(kind, result)) return;
    if (!hidden && result !== NO_STATE) this.#add(CHOICE_LINEARIZE_NOW, PRIORITY_RETURNING_OPERATION);
    this.#findTargetStates(kind);
    if (!this.#isAnyStateUseful && !this.#hasUpdateOperations && this.#targetCount === 0) return;
    this.#addSlots(slot);
    if (!mayUseUnknown) return;
    if (this.#isAnyStateUseful || this.#hasUpdateOperations) this.#addAnyUnknown(kind);
    else this.#addUnknownProducers();
  }

  /**
   * Adds the choices for a returning operation that may count as linearized earlier. Returns false if no other choices
   * are needed.
   */
  #addReturnChoices(kind: number, result: number): boolean {
    const { horizon, hasOpaqueOperations } = this.#problem;
    const { state, event } = this.#position;
    if (kind !== WRITE || hasOpaqueOperations) {
      const seen = kind === UPDATE && horizon.lastObservingReturnOf(result) > event;
      if (seen && result !== state) this.#add(CHOICE_LINEARIZE_NOW, PRIORITY_RETURNING_OPERATION);
      this.#add(CHOICE_ALREADY_LINEARIZED, PRIORITY_LAST);
      if (!seen && result !== NO_STATE && result !== state)
        this.#add(CHOICE_LINEARIZE_NOW, PRIORITY_RETURNING_OPERATION);
      // A compare-and-set can count as linearized earlier only if it stores the state that it expects, so applying it
      // now is not a separate choice.
      return kind !== CAS;
    }
    const dead = horizon.lastObservingReturnOf(result) <= event;
    if (result === state || (dead && horizon.lastObservingReturnOf(state) <= event)) {
      // Apply the write now: it leads to the same or an equivalent state, and can overwrite more pending operations.
      this.#add(CHOICE_LINEARIZE_NOW, PRIORITY_RETURNING_OPERATION);
      return true;
    }
    this.#add(CHOICE_ALREADY_LINEARIZED, PRIORITY_LAST);
    if (dead && this.#canDeferUnobservedWrite()) return false;
    this.#add(CHOICE_LINEARIZE_NOW, PRIORITY_RETURNING_OPERATION);
    return true;
  }

  /**
   * Returns whether keeping the current state is at least as good as applying a write whose value no operation
   * observes. After such a write, only operations that are legal in every state can run until the next write. Those
   * operations can also run from the current state, each at its return, unless they might then produce a state that
   * makes a failed compare-and-set illegal.
   */
  #canDeferUnobservedWrite(): boolean {
    const { horizon, classes, classOf } = this.#problem;
    const position = this.#position;
    const { event } = position;
    if (horizon.latestFailedCas <= event) return true;
    if (this.#hasUpdateOperations || this.#knownAttempts || this.#lastFailedCasReturn > event) return false;
    if (horizon.lastFailedCasForState(position.state) > event) return false;
    for (let w = 0; w < position.wordCount; w++) {
      const open =
        (position.alwaysLegalSlots[w]! | position.conditionalSlots[w]!) & ~position.linearizedSlots[w]!;
      for (let left = open; left !== 0; left &= left - 1) {
        const operation = position.operationBySlot[lowestSlot(w, left)]!;
        if (operation === position.returningOperation) continue;
        if (horizon.lastFailedCasForState(classes.to[classOf[operation]!]!) > event) return false;
      }
    }
    return true;
  }

  /**
   * Finds the states worth reaching before the returning operation, because they can make a pending operation legal.
   */
  #findTargetStates(kind: number): void {
    const { hasOpaqueOperations, horizon, classes, classOf, returnedAt } = this.#problem;
    const position = this.#position;
    // The effect of an append-like operation or of a cas of unknown outcome depends on the previous state.
    const shapes = kind === UPDATE && horizon.latestFailedCas > position.event;
    this.#isAnyStateUseful = hasOpaqueOperations || kind === UNKNOWN_CAS || shapes;
    this.#round++;
    this.#targetCount = 0;
    if (hasOpaqueOperations) return;
    for (let w = 0; w < position.wordCount; w++) {
      for (
        let left =
          (position.readOnlySlots[w]! | position.conditionalSlots[w]!) & ~position.linearizedSlots[w]!;
        left !== 0;
        left &= left - 1
      ) {
        const operation = position.operationBySlot[lowestSlot(w, left)]!;
        const classNumber = classOf[operation]!;
        if (classes.kind[classNumber] === FAILED_CAS) this.#isAnyStateUseful = true;
        else {
          this.#addAwaitedState(classes.from[classNumber]!, returnedAt[operation]!);
          this.#addTargetState(classes.from[classNumber]!);
        }
      }
    }
    // If a cas of unknown outcome may be available and stores a state worth reaching, the state that it expects is
    // worth reaching too.
    const attempts = this.#casByNewState;
    for (let i = 0; i < this.#targetCount; i++) {
      for (
        let classNumber = attempts.firstClass(this.#targets[i]!);
        classNumber >= 0;
        classNumber = attempts.nextClass(classNumber)
      ) {
        const from = classes.from[classNumber]!;
        if (this.#targetRoundByState[from] === this.#round) continue;
        if (this.#knownAttempts || this.#hasAvailableUnknown(classNumber)) this.#addTargetState(from);
      }
    }
  }

  #addTargetState(state: number): void {
    if (this.#hasUpdateOperations || this.#targetRoundByState[state] === this.#round) return;
    this.#targetRoundByState[state] = this.#round;
    this.#targets[this.#targetCount++] = state;
  }

  #addAwaitedState(state: number, until: number): void {
    if (this.#waiterRoundByState[state] === this.#round && this.#firstWaiterReturnByState[state]! <= until)
      return;
    this.#waiterRoundByState[state] = this.#round;
    this.#firstWaiterReturnByState[state] = until;
  }

  /** Returns the rank of a choice leading to `state`. States that no operation waits for rank late. */
  #rankOf(state: number): number {
    return this.#waiterRoundByState[state] === this.#round
      ? this.#firstWaiterReturnByState[state]!
      : PRIORITY_NO_WAITER;
  }

  #isUsefulState(state: number, deadlineKind: number): boolean {
    if (this.#isAnyStateUseful) return true;
    if (!this.#hasUpdateOperations) return this.#targetRoundByState[state] === this.#round;
    const { horizon } = this.#problem;
    const { event } = this.#position;
    const last = horizon.lastObservingReturnOf(state);
    // A state is useful if a pending operation observes it, directly or after appends. If the returning operation is
    // like an append, a later operation that observes the state counts too.
    return (
      (last >= event && horizon.firstObservingCallOf(state) < event) ||
      (deadlineKind === UPDATE && last > event)
    );
  }

  #addSlots(deadlineSlot: number): void {
    const { classes, classOf } = this.#problem;
    const position = this.#position;
    const deadlineKind = classes.kind[classOf[position.returningOperation]!]!;
    for (let w = 0; w < position.wordCount; w++) {
      const open =
        (position.alwaysLegalSlots[w]! | position.conditionalSlots[w]!) & ~position.linearizedSlots[w]!;
      for (let left = open; left !== 0; left &= left - 1) {
        const slot = lowestSlot(w, left);
        if (slot === deadlineSlot) continue;
        const kind = classes.kind[classOf[position.operationBySlot[slot]!]!];
        const result = position.stateAfterChoice(FIRST_SLOT_CHOICE + slot);
        if (result === NO_STATE) continue;
        if ((kind === UPDATE || kind === OPAQUE) && this.#skipsTwins && this.#hasEarlierTwin(slot)) continue;
        if (result === position.state) {
          if (kind === WRITE && this.#isWorthOverwriting(slot, deadlineSlot))
            this.#add(FIRST_SLOT_CHOICE + slot, this.#rankOf(result));
        } else if (kind === CAS) this.#add(FIRST_SLOT_CHOICE + slot, PRIORITY_FIRST);
        else if (this.#isUsefulState(result, deadlineKind))
          this.#add(FIRST_SLOT_CHOICE + slot, this.#rankOf(result));
      }
    }
  }

  /**
   * Returns whether another open operation of the same class returns earlier. Swapping the two in a linearization keeps it
   * legal, unless only the other one may count as linearized already.
   */
  #hasEarlierTwin(slot: number): boolean {
    const { classOf, returnedAt } = this.#problem;
    const {
      wordCount,
      operationBySlot,
      alwaysLegalSlots,
      conditionalSlots,
      linearizedSlots,
      maybeLinearizedSlots,
    } = this.#position;
    const operation = operationBySlot[slot]!;
    const isMaybeLinearized = hasSlot(maybeLinearizedSlots, slot);
    for (let w = 0; w < wordCount; w++) {
      const excluded = linearizedSlots[w]! | (isMaybeLinearized ? 0 : maybeLinearizedSlots[w]!);
      for (
        let left = (alwaysLegalSlots[w]! | conditionalSlots[w]!) & ~excluded;
        left !== 0;
        left &= left - 1
      ) {
        const other = operationBySlot[lowestSlot(w, left)]!;
        if (classOf[other] === classOf[operation] && returnedAt[other]! < returnedAt[operation]!) return true;
      }
    }
    return false;
  }

  #addAnyUnknown(deadlineKind: number): void {
    const { classes, slots, hasOpaqueOperations, observedRanges } = this.#problem;
    const { event, state, calledCounts, usedCounts, poolsUnknowns } = this.#position;
    if (
      poolsUnknowns &&
      this.#unknownClasses.reduce((spare, one) => spare + calledCounts[one]! - usedCounts[one]!, 0) === 0
    )
      return;
    let deadWrite = false;
    let deadUpdate = false;
    let deadAttempt = false;
    for (const classNumber of this.#unknownClasses) {
      const kind = classes.kind[classNumber]!;
      if (
        calledCounts[classNumber] === (poolsUnknowns ? 0 : usedCounts[classNumber]) ||
        (kind === UNKNOWN_CAS && classes.from[classNumber] !== state)
      )
        continue;
      const choice = FIRST_SLOT_CHOICE + slots + classNumber;
      if (kind === WRITE && classes.to[classNumber] === state) {
        if (this.#isWorthOverwriting(-1, -1)) this.#add(choice, this.#rankOf(state));
        continue;
      }
      const { first, last } = observedRanges.get(classNumber)!;
      // This class leads only to states that no operation observes, so trying one such class of each kind is enough.
      const dead = !hasOpaqueOperations && last < event;
      if (
        dead &&
        (!this.#isAnyStateUseful || (kind === WRITE ? deadWrite : kind === UPDATE ? deadUpdate : deadAttempt))
      )
        continue;
      if (!this.#isAnyStateUseful && first > event && deadlineKind !== UPDATE) continue;
      const result = dead ? NO_STATE : this.#position.stateAfterChoice(choice);
      if (!dead && (result === NO_STATE || result === state || !this.#isUsefulState(result, deadlineKind)))
        continue;
      if (dead && kind === WRITE) deadWrite = true;
      else if (dead && kind === UPDATE) deadUpdate = true;
      else if (dead) deadAttempt = true;
      this.#add(choice, this.#rankOf(result));
    }
  }

  /**
   * Adds as choices the operations of unknown outcome that produce a needed state. Uses an index by state, because
   * there may be thousands of other such operations.
   */
  #addUnknownProducers(): void {
    const { classes, slots } = this.#problem;
    const { state } = this.#position;
    for (let i = 0; i < this.#targetCount; i++) {
      const target = this.#targets[i]!;
      const writer = this.#writeClassByState[target]!;
      if (
        writer >= 0 &&
        this.#hasAvailableUnknown(writer) &&
        (target !== state || this.#isWorthOverwriting(-1, -1))
      )
        this.#add(FIRST_SLOT_CHOICE + slots + writer, this.#rankOf(target));
    }
    const attempts = this.#casByExpectedState;
    for (
      let classNumber = attempts.firstClass(state);
      classNumber >= 0;
      classNumber = attempts.nextClass(classNumber)
    ) {
      const to = classes.to[classNumber]!;
      if (
        to !== state &&
        this.#targetRoundByState[to] === this.#round &&
        this.#hasAvailableUnknown(classNumber)
      )
        this.#add(FIRST_SLOT_CHOICE + slots + classNumber, this.#rankOf(to));
    }
  }

  /** Returns whether the class has an operation of unknown outcome that was called and has not been linearized. */
  #hasAvailableUnknown(classNumber: number): boolean {
    return this.#position.calledCounts[classNumber]! > this.#position.usedCounts[classNumber]!;
  }

  /**
   * Returns whether a write of the current state is worth trying. Such a write changes nothing, but other pending
   * operations can be linearized just before it and be overwritten. That helps only if there are such operations and an
   * operation that depends on the state, such as a compare-and-set or an append, can follow.
   */
  #isWorthOverwriting(slot: number, deadlineSlot: number): boolean {
    const position = this.#position;
    const { classes, classOf, hasOpaqueOperations, slotOf } = this.#problem;
    const excludedSlot = deadlineSlot < 0 ? slotOf[position.returningOperation]! : deadlineSlot;
    let hasMore = false;
    for (let w = 0; w < position.wordCount && !hasMore; w++) {
      const open =
        position.alwaysLegalSlots[w]! & ~position.linearizedSlots[w]! & ~position.maybeLinearizedSlots[w]!;
      for (let left = open; left !== 0 && !hasMore; left &= left - 1) {
        const other = lowestSlot(w, left);
        hasMore = other !== slot && other !== excludedSlot;
      }
    }
    if (!hasMore || hasOpaqueOperations || this.#hasUpdateOperations) return hasMore;
    for (let w = 0; w < position.wordCount; w++) {
      for (
        let left = position.conditionalSlots[w]! & ~position.linearizedSlots[w]!;
        left !== 0;
        left &= left - 1
      ) {
        if (classes.from[classOf[position.operationBySlot[lowestSlot(w, left)]!]!] === position.state)
          return true;
      }
    }
    const attempts = this.#casByExpectedState;
    for (
      let classNumber = attempts.firstClass(position.state);
      classNumber >= 0;
      classNumber = attempts.nextClass(classNumber)
    ) {
      if (this.#knownAttempts || this.#hasAvailableUnknown(classNumber)) return true;
    }
    return false;
  }

  #add(choice: number, rank: number): void {
    let at = this.count++;
    for (; at > 0 && this.#ranks[at - 1]! > rank; at--) {
      this.#ranks[at] = this.#ranks[at - 1]!;
      this.choices[at] = this.choices[at - 1]!;
    }
    this.#ranks[at] = rank;
    this.choices[at] = choice;
  }
}

/** Linked lists of classes by state, stored in two arrays to avoid allocating a list per state. */
class ClassLists {
  readonly #heads: Int32Array;
  readonly #successors: Int32Array;

  constructor(states: number, classes: number) {
    this.#heads = new Int32Array(states).fill(NO_INDEX);
    this.#successors = new Int32Array(classes).fill(NO_INDEX);
  }

  add(state: number, classNumber: number): void {
    this.#successors[classNumber] = this.#heads[state]!;
    this.#heads[state] = classNumber;
  }

  /** Returns the first class of a state, or a negative number if there is none. `nextClass` is negative at the end. */
  firstClass(state: number): number {
    return this.#heads[state] ?? NO_INDEX;
  }

  nextClass(classNumber: number): number {
    return this.#successors[classNumber]!;
  }
}
