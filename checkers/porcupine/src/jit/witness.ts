/**
 * Converts the search's choices to a linearization by replaying them and inserting each operation into a linked list.
 *
 * The search may count an operation as linearized earlier without saying where. Such an operation is inserted at a
 * point where it leaves the state unchanged, or right before a write that overwrites its effect.
 */
import { NO_STATE } from './classes.ts';
import { UNKNOWN_CAS, NOOP, PURE, READ, FAILED_CAS, UPDATE, WRITE } from '../structures/kinds.ts';
import type { SearchProblem } from './compile.ts';
import { FIRST_SLOT_CHOICE, CHOICE_ALREADY_LINEARIZED, CHOICE_LINEARIZE_NOW } from './position.ts';
import type { SearchPath } from './search.ts';
import { hasSlot, lowestSlot } from './slots.ts';

export interface Linearization {
  /** Positions of the operations, in linearization order. */
  readonly order: Int32Array;
  /** The state after the last operation. */
  readonly state: number;
}

/** Replays `choices`. The result covers only as much of the history as the choices do. */
export function linearize(problem: SearchProblem, choices: SearchPath): Linearization {
  return new WitnessBuilder(problem).replayChoices(choices);
}

const NO_INDEX = -1;
/** The list's head node. The node of an operation is its number + 1. */
const HEAD_NODE = 0;

class WitnessBuilder {
  readonly #problem: SearchProblem;
  #state: number;
  /** The linearization so far, as a doubly linked list: the successor and predecessor of each entry. */
  readonly #successors: Int32Array;
  readonly #previous: Int32Array;
  #tail = HEAD_NODE;
  #placedCount = 0;
  /**
   * The pending operations that may still need a place in the linearization, as a bit set of slots.
   */
  readonly #pendingSlots: Int32Array;
  readonly #bySlot: Int32Array;
  /**
   * For each pending operation, by concurrency slot: the list node after which (or before which) the operation may have
   * run, or `NO_INDEX`.
   */
  readonly #insertAfter: Int32Array;
  readonly #insertBefore: Int32Array;
  /**
   * One linked stack per class of the operations of unknown outcome that were called but not linearized. `#unusedByClass`
   * holds the top of each stack, and `#previousUnused` the entry below each operation.
   */
  readonly #unusedByClass: Int32Array;
  readonly #previousUnused: Int32Array;

  constructor(problem: SearchProblem) {
    const { slots, classOf, classes, initialState } = problem;
    this.#problem = problem;
    this.#state = initialState;
    this.#successors = new Int32Array(classOf.length + 1).fill(NO_INDEX);
    this.#previous = new Int32Array(classOf.length + 1).fill(NO_INDEX);
    this.#pendingSlots = new Int32Array(Math.ceil(slots / 32));
    this.#bySlot = new Int32Array(slots).fill(NO_INDEX);
    this.#insertAfter = new Int32Array(slots).fill(NO_INDEX);
    this.#insertBefore = new Int32Array(slots).fill(NO_INDEX);
    this.#unusedByClass = new Int32Array(classes.size).fill(NO_INDEX);
    this.#previousUnused = new Int32Array(classOf.length).fill(NO_INDEX);
  }

  replayChoices(choices: SearchPath): Linearization {
    const { events, slotOf } = this.#problem;
    let appliedCount = 0;
    for (let e = 0; e < events.length; e++) {
      const operation = events[e]! >> 1;
      if ((events[e]! & 1) === 0) this.#applyCall(operation);
      else {
        const slot = slotOf[operation]!;
        while (this.#isPending(slot) && appliedCount < choices.length)
          this.#applyChoice(choices[appliedCount++]!, operation);
        if (this.#isPending(slot)) break;
      }
    }
    const order = new Int32Array(this.#placedCount);
    let place = this.#successors[HEAD_NODE]!;
    for (let i = 0; i < order.length; i++, place = this.#successors[place]!) order[i] = place - 1;
    return { order, state: this.#state };
  }

  #isPending(slot: number): boolean {
    return hasSlot(this.#pendingSlots, slot);
  }

  #applyCall(operation: number): void {
    const { slotOf, classOf } = this.#problem;
    const slot = slotOf[operation]!;
    if (slot < 0) {
      const classNumber = classOf[operation]!;
      this.#previousUnused[operation] = this.#unusedByClass[classNumber]!;
      this.#unusedByClass[classNumber] = operation;
      return;
    }
    this.#bySlot[slot] = operation;
    this.#pendingSlots[slot >> 5]! |= 1 << (slot & 31);
    this.#tryLinearizePending(slot);
  }

  #applyChoice(choice: number, deadline: number): void {
    const { classOf, slotOf, slots } = this.#problem;
    const slot = slotOf[deadline]!;
    if (choice === CHOICE_ALREADY_LINEARIZED) {
      this.#insert(
        deadline,
        this.#insertAfter[slot]! >= 0 ? this.#insertAfter[slot]! : this.#previous[this.#insertBefore[slot]!]!,
      );
      this.#releaseSlot(slot);
    } else if (choice === CHOICE_LINEARIZE_NOW) {
      this.#releaseSlot(slot);
      this.#linearize(deadline, classOf[deadline]!, NO_INDEX);
    } else {
      this.#clearInsertionPoints(slot);
      if (choice < FIRST_SLOT_CHOICE + slots) {
        const other = choice - FIRST_SLOT_CHOICE;
        this.#releaseSlot(other);
        this.#linearize(this.#bySlot[other]!, classOf[this.#bySlot[other]!]!, slot);
      } else {
        const classNumber = choice - FIRST_SLOT_CHOICE - slots;
        const operation = this.#unusedByClass[classNumber]!;
        this.#unusedByClass[classNumber] = this.#previousUnused[operation]!;
        this.#linearize(operation, classNumber, slot);
      }
    }
  }

  #linearize(operation: number, classNumber: number, deadlineSlot: number): void {
    const { classes, classOf } = this.#problem;
    this.#insert(operation, this.#tail);
    this.#state = classes.nextState(this.#state, classNumber);
    const hides = classes.kind[classNumber] === WRITE;
    for (let w = 0; w < this.#pendingSlots.length; w++) {
      for (let left = this.#pendingSlots[w]!; left !== 0; left &= left - 1) {
        const slot = lowestSlot(w, left);
        if (hides && slot !== deadlineSlot && !this.#mayHaveRun(slot)) {
          if (isAlwaysLegal(classes.kind[classOf[this.#bySlot[slot]!]!]!))
            this.#insertBefore[slot] = operation + 1;
        }
        this.#tryLinearizePending(slot);
      }
    }
  }

  /**
   * Checks a pending operation against the current state. A read-only operation is linearized if it is legal. Any other
   * operation is recorded as possibly having run here if it would leave the state unchanged.
   */
  #tryLinearizePending(slot: number): void {
    const { classes, classOf } = this.#problem;
    const operation = this.#bySlot[slot]!;
    const classNumber = classOf[operation]!;
    const result = classes.peekNextState(this.#state, classNumber);
    if (isPure(classes.kind[classNumber]!)) {
      if (result === NO_STATE) return;
      this.#insert(operation, this.#tail);
      this.#releaseSlot(slot);
    } else if (result === this.#state && !this.#mayHaveRun(slot)) this.#insertAfter[slot] = this.#tail;
  }

  #mayHaveRun(slot: number): boolean {
    return this.#insertAfter[slot]! >= 0 || this.#insertBefore[slot]! >= 0;
  }

  #clearInsertionPoints(slot: number): void {
    this.#insertAfter[slot] = NO_INDEX;
    this.#insertBefore[slot] = NO_INDEX;
  }

  #releaseSlot(slot: number): void {
    this.#pendingSlots[slot >> 5]! &= ~(1 << (slot & 31));
    this.#clearInsertionPoints(slot);
  }

  #insert(operation: number, predecessor: number): void {
    const place = operation + 1;
    const next = this.#successors[predecessor]!;
    this.#previous[place] = predecessor;
    this.#successors[place] = next;
    this.#successors[predecessor] = place;
    if (next === NO_INDEX) this.#tail = place;
    else this.#previous[next] = place;
    this.#placedCount++;
  }
}

function isPure(kind: number): boolean {
  return kind === NOOP || kind === READ || kind === FAILED_CAS || kind === PURE;
}

function isAlwaysLegal(kind: number): boolean {
  return kind === WRITE || kind === UNKNOWN_CAS || kind === UPDATE;
}
