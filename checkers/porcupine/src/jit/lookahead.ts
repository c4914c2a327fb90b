/**
 * Detects dead ends of the linearizability search early: choices after which a later operation can never be linearized,
 * because the state that it needs can no longer be produced (`demand.ts`). Without this lookahead the search would fail
 * only at that operation's return, after trying everything in between.
 */
import { CAS, READ, UPDATE, WRITE } from '../structures/kinds.ts';
import type { SearchProblem } from './compile.ts';
import { lowestSlot } from './slots.ts';
import {
  FIRST_SLOT_CHOICE,
  CHOICE_ALREADY_LINEARIZED,
  CHOICE_LINEARIZE_NOW,
  type SearchPosition,
} from './position.ts';

const NO_INDEX = -1;

export class Lookahead {
  readonly #position: SearchPosition;
  readonly #problem: SearchProblem;
  /** For each state, the class that writes it with unknown outcome (if any), and the number of such writes. */
  readonly #unknownWriteClassByState: Int32Array;
  readonly #unknownWriteCountByState: Int32Array;

  constructor(position: SearchPosition) {
    this.#position = position;
    this.#problem = position.problem;
    const { classes, classOf, slotOf, states } = this.#problem;
    this.#unknownWriteClassByState = new Int32Array(states.size).fill(NO_INDEX);
    this.#unknownWriteCountByState = new Int32Array(states.size);
    for (let operation = 0; operation < classOf.length; operation++) {
      const classNumber = classOf[operation]!;
      if (slotOf[operation]! >= 0 || classes.kind[classNumber] !== WRITE) continue;
      const to = classes.to[classNumber]!;
      // All writes of the same state belong to one class.
      this.#unknownWriteClassByState[to] = classNumber;
      this.#unknownWriteCountByState[to]!++;
    }
  }

  /**
   * Returns whether some operation can produce the current state again after this event. If so, the search can safely
   * leave the state.
   */
  canStateRecur(): boolean {
    const { state, event } = this.#position;
    return this.#problem.hasOpaqueOperations || !this.#isUnreachableAfter(state, event);
  }

  /** Returns false if lookahead shows that the choice leads to a dead end. */
  permitsChoice(choice: number): boolean {
    const { hasOpaqueOperations, classes, classOf, slotOf, slots } = this.#problem;
    if (hasOpaqueOperations) return true;
    const position = this.#position;
    if (choice >= FIRST_SLOT_CHOICE + slots)
      return this.#mayLeaveState(choice, classes.kind[choice - FIRST_SLOT_CHOICE - slots]!, -1);
    const slot =
      choice < FIRST_SLOT_CHOICE ? slotOf[position.returningOperation]! : choice - FIRST_SLOT_CHOICE;
    const classNumber = classOf[position.operationBySlot[slot]!]!;
    if (choice !== CHOICE_ALREADY_LINEARIZED)
      return this.#mayLeaveState(choice, classes.kind[classNumber]!, slot);
    return classes.kind[classNumber] !== WRITE || this.#mayHaveTakenEffectEarlier(classes.to[classNumber]!);
  }

  /**
   * Returns whether the current configuration is a dead end. If a future operation needs the current state and the
   * state cannot recur, the state must persist until that operation's call, so every operation that returns before the
   * call must already be linearized. If the future operation needs a state derived by operations such as append, only
   * those operations may change the state until the call, and reads can see only their results.
   */
  isDeadEnd(): boolean {
    const { hasOpaqueOperations, demand, returnedAt, classes, classOf } = this.#problem;
    if (hasOpaqueOperations) return false;
    const position = this.#position;
    const { state, event } = position;
    const due = demand.lastNeedingCall(state);
    if (due <= event || !this.#isUnreachableAfter(state, event - 1)) return false;
    const called = demand.lastObservingCall(state);
    for (let w = 0; w < position.wordCount; w++) {
      const open = position.readOnlySlots[w]! | position.alwaysLegalSlots[w]! | position.conditionalSlots[w]!;
      for (
        let left = open & ~position.linearizedSlots[w]! & ~position.maybeLinearizedSlots[w]!;
        left !== 0;
        left &= left - 1
      ) {
        const operation = position.operationBySlot[lowestSlot(w, left)]!;
        if (returnedAt[operation]! >= due) continue;
        if (returnedAt[operation]! < called) return true;
        const kind = classes.kind[classOf[operation]!]!;
        // A write or a cas would replace the needed state. A cas of unknown outcome may have failed instead.
        if (kind === WRITE || kind === CAS) return true;
        if (kind === READ && !this.#leadsTo(state, classes.from[classOf[operation]!]!)) return true;
      }
    }
    return false;
  }

  #mayLeaveState(choice: number, kind: number, slot: number): boolean {
    const { demand, horizon } = this.#problem;
    const { state, event } = this.#position;
    // Count the returning operation as a possible producer of the state, unless this choice linearizes it. With appends
    // it counts even then, because it may store a state from which appends lead to this state.
    const until = choice !== CHOICE_LINEARIZE_NOW || horizon.hasTraceableUpdates ? event - 1 : event;
    if (!this.#isUnreachableAfter(state, until)) return true;
    const result = this.#position.stateAfterChoice(choice);
    if (result === state) return true;
    const due = demand.lastNeedingCall(state);
    // An append-like operation is harmless if the same future operation also needs its result. Calls have unique
    // positions, so equal positions identify the same operation.
    if (due > event && !(kind === UPDATE && demand.lastNeedingCall(result) === due)) return false;
    return !this.#isRequiredByPending(state, slot);
  }

  /**
   * Returns whether the returning operation, a write of state `to`, may have taken effect earlier and been overwritten
   * unobserved.
   */
  #mayHaveTakenEffectEarlier(to: number): boolean {
    const { demand } = this.#problem;
    const { state, event } = this.#position;
    if (!this.#isUnreachableAfter(to, event)) return true;
    if (demand.lastNeedingCall(to) <= event && !this.#isRequiredByPending(to, -1)) return true;
    return this.#leadsTo(state, to) || this.#leadsTo(to, state);
  }

  /** Returns whether no operation that returns after `event` can lead to the state again. */
  #isUnreachableAfter(state: number, event: number): boolean {
    const { demand, slotOf } = this.#problem;
    if (!demand.isExhausted(state, event)) {
      const supplier = demand.supplierOf(state);
      const slot = supplier < 0 ? -1 : slotOf[supplier]!;
      const { operationBySlot, linearizedSlots } = this.#position;
      if (
        slot < 0 ||
        operationBySlot[slot] !== supplier ||
        (linearizedSlots[slot >> 5]! & (1 << (slot & 31))) === 0
      )
        return false;
    }
    return !this.#isWrittenAgain(state);
  }

  /** Returns whether a write of unknown outcome that has not been linearized can produce the state, now or later. */
  #isWrittenAgain(state: number): boolean {
    const writer = this.#unknownWriteClassByState[state] ?? NO_INDEX;
    return writer !== NO_INDEX && this.#position.usedCounts[writer]! < this.#unknownWriteCountByState[state]!;
  }

  /** Returns whether a pending operation, other than the one in slot `excludedSlot`, is legal only in this state. */
  #isRequiredByPending(state: number, excludedSlot: number): boolean {
    const position = this.#position;
    const { classes, classOf } = this.#problem;
    for (let w = 0; w < position.wordCount; w++) {
      const undone =
        (position.readOnlySlots[w]! | position.conditionalSlots[w]!) &
        ~position.linearizedSlots[w]! &
        ~position.maybeLinearizedSlots[w]!;
      for (let left = undone; left !== 0; left &= left - 1) {
        const slot = lowestSlot(w, left);
        const classNumber = classOf[position.operationBySlot[slot]!]!;
        if (slot === excludedSlot || classes.from[classNumber] !== state) continue;
        if (classes.kind[classNumber] === READ || classes.kind[classNumber] === CAS) return true;
      }
    }
    return false;
  }

  #leadsTo(ancestor: number, state: number): boolean {
    const { horizon } = this.#problem;
    if (!horizon.hasTraceableUpdates) return ancestor === state;
    for (let at = state; at >= 0; at = horizon.parentOf(at)) if (at === ancestor) return true;
    return false;
  }
}
