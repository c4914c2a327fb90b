/**
 * The current position of the search: an event, and a configuration just before that event.
 *
 * A configuration consists of a state, the pending operations of known outcome that are linearized (`linearizedSlots`), those that
 * may count as either linearized or not (`maybeLinearizedSlots`), and the operations of unknown outcome used so far
 * (`usedUnknownsSetId`). It represents all concrete configurations obtained by resolving `maybeLinearizedSlots`. These rules keep that
 * representation exact:
 *
 * - An operation that leaves the current state unchanged may or may not have run here, so it joins `maybeLinearizedSlots`.
 * - A write overwrites whatever ran just before it. So when a write is linearized, every pending operation that is
 *   legal in any state may or may not have run before it, and joins `maybeLinearizedSlots`.
 *
 *       w(1) |------------|
 *       w(2)    |------|         after w(2) the state is 2, and w(1) may or may not be linearized
 *
 * - A read-only operation is linearized as soon as it is legal. Any order that runs it later could run it here with the
 *   same states, so it joins `linearizedSlots`.
 */
import { NO_STATE } from './classes.ts';
import { UNKNOWN_CAS, CAS, OPAQUE, UPDATE, WRITE } from '../structures/kinds.ts';
import type { SearchProblem } from './compile.ts';
import { EMPTY_MULTISET, MultisetTable } from './spent.ts';
import { lowestSlot } from './slots.ts';

/** Choice: the returning operation counts as already linearized. */
export const CHOICE_ALREADY_LINEARIZED = 0;
/** Choice: the returning operation is linearized now. */
export const CHOICE_LINEARIZE_NOW = 1;
/**
 * The first choice number that linearizes another operation before the returning one: `FIRST_SLOT_CHOICE + slot` for the pending
 * operation in that slot, and `FIRST_SLOT_CHOICE + slots + class` for an operation of unknown outcome.
 */
export const FIRST_SLOT_CHOICE = 2;

const ARRAY_MEMBERS = [
  'linearizedSlots',
  'maybeLinearizedSlots',
  'readOnlySlots',
  'alwaysLegalSlots',
  'conditionalSlots',
  'operationBySlot',
  'calledCounts',
  'usedCounts',
] as const;

export class SearchPosition {
  event = 0;
  state: number;
  usedUnknownsSetId = EMPTY_MULTISET;
  readonly wordCount: number;
  readonly linearizedSlots: Int32Array;
  readonly maybeLinearizedSlots: Int32Array;
  /** Bit sets of the pending operations that are read-only (`readOnlySlots`), always legal (`alwaysLegalSlots`), or neither (`conditionalSlots`). */
  readonly readOnlySlots: Int32Array;
  readonly alwaysLegalSlots: Int32Array;
  readonly conditionalSlots: Int32Array;
  /** The pending operation in each slot. */
  readonly operationBySlot: Int32Array;
  /** For each group of interchangeable operations of unknown outcome, how many were called and how many linearized. */
  readonly calledCounts: Int32Array;
  readonly usedCounts: Int32Array;
  readonly multisetTable: MultisetTable;
  readonly problem: SearchProblem;

  /** See `SearchOptions`. */
  readonly poolsUnknowns: boolean;

  constructor(problem: SearchProblem, poolsUnknowns = false, multisetTable = new MultisetTable()) {
    this.multisetTable = multisetTable;
    this.poolsUnknowns = poolsUnknowns;
    this.problem = problem;
    this.state = problem.initialState;
    this.wordCount = Math.ceil(problem.slots / 32);
    this.linearizedSlots = new Int32Array(this.wordCount);
    this.maybeLinearizedSlots = new Int32Array(this.wordCount);
    this.readOnlySlots = new Int32Array(this.wordCount);
    this.alwaysLegalSlots = new Int32Array(this.wordCount);
    this.conditionalSlots = new Int32Array(this.wordCount);
    this.operationBySlot = new Int32Array(problem.slots).fill(-1);
    this.calledCounts = new Int32Array(problem.classes.size);
    this.usedCounts = new Int32Array(problem.classes.size);
  }

  clone(): SearchPosition {
    const copy = new SearchPosition(this.problem, this.poolsUnknowns, this.multisetTable);
    copy.event = this.event;
    copy.state = this.state;
    copy.usedUnknownsSetId = this.usedUnknownsSetId;
    for (const name of ARRAY_MEMBERS) copy[name].set(this[name]);
    return copy;
  }

  /** Applies `choices` until they end or the search reaches `event`. Returns how many were applied. */
  follow(choices: Int32Array, event: number): number {
    let count = 0;
    while (count < choices.length && this.advance() && this.event < event) this.apply(choices[count++]!);
    return count;
  }

  /** The operation that returns at the current event. */
  get returningOperation(): number {
    return this.problem.events[this.event]! >> 1;
  }

  /** Advances to the next return of an operation that is not linearized. Returns false at the end of the history. */
  advance(): boolean {
    const { events, classOf, slotOf } = this.problem;
    for (; this.event < events.length; this.event++) {
      const event = events[this.event]!;
      const operation = event >> 1;
      const slot = slotOf[operation]!;
      if ((event & 1) === 0) {
        if (slot < 0) this.calledCounts[classOf[operation]!]!++;
        else this.#applyCall(operation, slot);
      } else {
        if ((this.linearizedSlots[slot >> 5]! & (1 << (slot & 31))) === 0) return true;
        this.#vacateSlot(slot);
      }
    }
    return false;
  }

  apply(choice: number): void {
    const { classOf, slotOf, slots } = this.problem;
    const operation = this.returningOperation;
    const slot = slotOf[operation]!;
    if (choice === CHOICE_ALREADY_LINEARIZED || choice === CHOICE_LINEARIZE_NOW) {
      this.#vacateSlot(slot);
      this.event++;
      if (choice === CHOICE_LINEARIZE_NOW) this.#linearize(classOf[operation]!, -1);
      return;
    }
    // Another operation goes first, so the returning operation can no longer count as already linearized. It will be
    // the last operation linearized at this event.
    const word = slot >> 5;
    this.maybeLinearizedSlots[word] = this.maybeLinearizedSlots[word]! & ~(1 << (slot & 31));
    if (choice < FIRST_SLOT_CHOICE + slots) {
      const other = choice - FIRST_SLOT_CHOICE;
      this.linearizedSlots[other >> 5]! |= 1 << (other & 31);
      this.maybeLinearizedSlots[other >> 5]! &= ~(1 << (other & 31));
      this.#linearize(classOf[this.operationBySlot[other]!]!, slot);
    } else {
      const classNumber = choice - FIRST_SLOT_CHOICE - slots;
      this.usedUnknownsSetId = this.multisetTable.addOperation(
        this.usedUnknownsSetId,
        this.poolsUnknowns ? 0 : classNumber,
      );
      this.usedCounts[classNumber]!++;
      this.#linearize(classNumber, slot);
    }
  }

  /**
   * Returns the state that the choice leads to, `NO_STATE` if the choice is illegal, or `NAMELESS` if the state has no
   * number yet.
   */
  stateAfterChoice(choice: number): number {
    const { classes, classOf, slots } = this.problem;
    if (choice === CHOICE_ALREADY_LINEARIZED) return this.state;
    if (choice === CHOICE_LINEARIZE_NOW)
      return classes.peekNextState(this.state, classOf[this.returningOperation]!);
    if (choice < FIRST_SLOT_CHOICE + slots)
      return classes.peekNextState(this.state, classOf[this.operationBySlot[choice - FIRST_SLOT_CHOICE]!]!);
    return classes.peekNextState(this.state, choice - FIRST_SLOT_CHOICE - slots);
  }

  /** When backtracking, releases the unknown-outcome operation that a choice used. The caller restores the rest. */
  releaseUnknown(choice: number): void {
    const classNumber = choice - FIRST_SLOT_CHOICE - this.problem.slots;
    if (classNumber >= 0) this.usedCounts[classNumber]!--;
  }

  /** Rewinds to an earlier event. The caller restores the configuration. */
  rewind(event: number): void {
    const { events, classOf, slotOf } = this.problem;
    while (this.event > event) {
      const undone = events[--this.event]!;
      const operation = undone >> 1;
      const slot = slotOf[operation]!;
      if ((undone & 1) === 1) this.#occupySlot(operation, slot);
      else if (slot < 0) this.calledCounts[classOf[operation]!]!--;
      else this.#vacateSlot(slot);
    }
  }

  #applyCall(operation: number, slot: number): void {
    this.#occupySlot(operation, slot);
    const word = slot >> 5;
    const bit = 1 << (slot & 31);
    const { classes, classOf } = this.problem;
    const result = classes.peekNextState(this.state, classOf[operation]!);
    if ((this.readOnlySlots[word]! & bit) !== 0) {
      if (result !== NO_STATE) this.linearizedSlots[word]! |= bit;
    } else if (result === this.state) this.maybeLinearizedSlots[word]! |= bit;
  }

  #linearize(classNumber: number, deadlineSlot: number): void {
    const { classes } = this.problem;
    this.state = classes.nextState(this.state, classNumber);
    if (classes.kind[classNumber] === WRITE) this.#markPossiblyOverwritten(deadlineSlot);
    for (let w = 0; w < this.wordCount; w++) {
      for (let left = this.readOnlySlots[w]! & ~this.linearizedSlots[w]!; left !== 0; left &= left - 1) {
        if (this.#stateAfterLowestSlot(w, left) !== NO_STATE) this.linearizedSlots[w]! |= left & -left;
      }
      const open =
        (this.alwaysLegalSlots[w]! | this.conditionalSlots[w]!) &
        ~this.linearizedSlots[w]! &
        ~this.maybeLinearizedSlots[w]!;
      for (let left = open; left !== 0; left &= left - 1) {
        if (this.#stateAfterLowestSlot(w, left) === this.state) this.maybeLinearizedSlots[w]! |= left & -left;
      }
    }
  }

  /** Returns the state after the pending operation selected by the lowest set bit of `slots`, without applying it. */
  #stateAfterLowestSlot(word: number, slots: number): number {
    const slot = lowestSlot(word, slots);
    const { classes, classOf } = this.problem;
    return classes.peekNextState(this.state, classOf[this.operationBySlot[slot]!]!);
  }

  #markPossiblyOverwritten(deadlineSlot: number): void {
    for (let w = 0; w < this.wordCount; w++)
      this.maybeLinearizedSlots[w]! |=
        this.alwaysLegalSlots[w]! & ~this.linearizedSlots[w]! & ~slotMaskInWord(w, deadlineSlot);
  }

  #occupySlot(operation: number, slot: number): void {
    this.operationBySlot[slot] = operation;
    this.#slotsOf(operation)[slot >> 5]! |= 1 << (slot & 31);
  }

  #vacateSlot(slot: number): void {
    const word = slot >> 5;
    const others = ~(1 << (slot & 31));
    this.#slotsOf(this.operationBySlot[slot]!)[word]! &= others;
    this.linearizedSlots[word]! &= others;
    this.maybeLinearizedSlots[word]! &= others;
  }

  #slotsOf(operation: number): Int32Array {
    switch (this.problem.classes.kind[this.problem.classOf[operation]!]) {
      case WRITE:
      case UNKNOWN_CAS:
      case UPDATE:
        return this.alwaysLegalSlots;
      case CAS:
      case OPAQUE:
        return this.conditionalSlots;
      default:
        return this.readOnlySlots;
    }
  }
}

function slotMaskInWord(word: number, slot: number): number {
  return slot >> 5 === word ? 1 << (slot & 31) : 0;
}
