/**
 * Groups operations with the same behavior into numbered classes. The search sees only class and state numbers. The
 * model's `step` is called once per (state, class) pair, and never for effects that declare their result.
 */
import type { Budget } from '../budget.ts';
import { KeyInterner } from '../structures/key.ts';
import {
  UNKNOWN_CAS,
  CAS,
  NONE,
  NOOP,
  OPAQUE,
  PURE,
  READ,
  FAILED_CAS,
  UPDATE,
  WRITE,
} from '../structures/kinds.ts';
import { ILLEGAL, type Model, type Operation } from '../model.ts';
import { ABSENT, type StateTable } from '../structures/states.ts';

/** The result of a step that is not allowed. */
export const NO_STATE = -1;
/** The result of a step that leads to a state without a number. No operation observes such a state. */
const UNNUMBERED_STATE = -2;

export class OperationClasses<S, I, O> {
  readonly kind: number[] = [];
  /** For each class of operations, the state that a read returned or a compare-and-set expects. */
  readonly from: number[] = [];
  /** For each class of operations, the state that a write or a compare-and-set stores. */
  readonly to: number[] = [];
  /** A representative operation, for classes whose result only the model's `step` can compute. */
  readonly sampleOperations: (Operation<I, O> | undefined)[] = [];
  /** For each class of append-like operations, a test for whether the operation may have contributed to a state. */
  readonly contributionTests: (((state: S) => boolean) | undefined)[] = [];
  readonly #byKey = new Map<string, number>();
  /** Open-addressing table keyed by (kind, from, to). Holds the class number plus 1, or 0 for an empty slot. */
  #byStates = new Int32Array(1 << 6);
  #tableEntryCount = 0;
  readonly #keys = new KeyInterner();
  readonly #results = new Map<number, number>();
  readonly #model: Model<S, I, O>;
  readonly #states: StateTable<S>;
  readonly #budget: Budget;
  readonly #usesModelHints: boolean;

  constructor(model: Model<S, I, O>, states: StateTable<S>, budget: Budget, hints: boolean) {
    this.#model = model;
    this.#states = states;
    this.#budget = budget;
    this.#usesModelHints = hints;
  }

  get size(): number {
    return this.kind.length;
  }

  /** Approximate bytes used by the cached steps and the classes. */
  get bytes(): number {
    return this.#results.size * 40 + this.size * 100;
  }

  classify(operation: Operation<I, O>): number {
    const { input, output } = operation;
    const effect = this.#usesModelHints ? this.#model.effect?.(input, output) : undefined;
    switch (effect?.kind) {
      case 'noop':
        return this.#add(NOOP, NONE, NONE, operation);
      case 'read':
        return this.#add(READ, this.#states.intern(effect.state), NONE, operation);
      case 'reject':
        return this.#add(FAILED_CAS, this.#states.intern(effect.state), NONE, operation);
      case 'write': {
        return this.#add(WRITE, NONE, this.#states.intern(effect.state), operation);
      }
      case 'cas':
      case 'attempt': {
        // A compare-and-set of unknown outcome is always legal, but changes the state only if the comparison matches.
        const certain = effect.kind === 'cas' && operation.return !== Infinity;
        const from = this.#states.intern(effect.from);
        return this.#add(certain ? CAS : UNKNOWN_CAS, from, this.#states.intern(effect.to), operation);
      }
      case 'update':
        return this.#classByKey(UPDATE, operation, effect.shows?.bind(effect));
      case undefined:
        return this.#classByKey(this.#model.pure?.(input, output) ? PURE : OPAQUE, operation, undefined);
    }
  }

  /** The number of the state that the step leads to, or NO_STATE. */
  nextState(state: number, classNumber: number): number {
    switch (this.kind[classNumber]) {
      case NOOP:
        return state;
      case READ:
        return state === this.from[classNumber] ? state : NO_STATE;
      case FAILED_CAS:
        return state === this.from[classNumber] ? NO_STATE : state;
      case WRITE:
        return this.to[classNumber]!;
      case CAS:
        return state === this.from[classNumber] ? this.to[classNumber]! : NO_STATE;
      case UNKNOWN_CAS:
        return state === this.from[classNumber] ? this.to[classNumber]! : state;
      default:
        return this.#applyClass(state, classNumber, true);
    }
  }

  /**
   * Returns the state after a step, like `result`. If an append-like operation produces a new state, returns `UNNUMBERED_STATE`
   * instead of assigning the state a number.
   */
  peekNextState(state: number, classNumber: number): number {
    return this.kind[classNumber] === UPDATE
      ? this.#applyClass(state, classNumber, false)
      : this.nextState(state, classNumber);
  }

  #applyClass(state: number, classNumber: number, name: boolean): number {
    const key = state * this.size + classNumber;
    const cached = this.#results.get(key);
    if (cached !== undefined) return cached;
    this.#budget.tick();
    const { input, output } = this.sampleOperations[classNumber]!; // only classes with a sample operation need the model's `step`
    const next = this.#model.step(this.#states.get(state), input, output);
    let result: number;
    if (next === ILLEGAL) result = NO_STATE;
    else if (name) result = this.#states.intern(next);
    else {
      result = this.#states.find(next);
      // Not cached, because the state may get a number later.
      if (result === ABSENT) return UNNUMBERED_STATE;
    }
    this.#results.set(key, result);
    return result;
  }

  /**
   * Returns the class of an operation that is given by its kind (`checkers/porcupine/src/structures/kinds.ts`) and state numbers. Appends are not
   * supported.
   */
  classifyTransition(kind: number, from: number, to: number, isKnown: boolean): number {
    return this.#add(kind === CAS && !isKnown ? UNKNOWN_CAS : kind, from, to, undefined);
  }

  #classByKey(kind: number, operation: Operation<I, O>, shows: ((state: S) => boolean) | undefined): number {
    const key = `${kind} ${this.#keys.intern(operation.input)} ${this.#keys.intern(operation.output)}`;
    const existing = this.#byKey.get(key);
    if (existing !== undefined) return existing;
    const id = this.#createClass(kind, NONE, NONE, operation, shows);
    this.#byKey.set(key, id);
    return id;
  }

  #add(kind: number, from: number, to: number, operation: Operation<I, O> | undefined): number {
    const slot = this.#slotOf(kind, from, to);
    const existing = this.#byStates[slot]!;
    if (existing > 0) return existing - 1;
    const id = this.#createClass(kind, from, to, operation, undefined);
    this.#byStates[slot] = id + 1;
    if (2 * ++this.#tableEntryCount > this.#byStates.length) this.#grow();
    return id;
  }

  /** Returns the slot that holds the class, or the empty slot to insert it in. */
  #slotOf(kind: number, from: number, to: number): number {
    const mask = this.#byStates.length - 1;
    for (let slot = hash(kind, from, to) & mask; ; slot = (slot + 1) & mask) {
      const classNumber = this.#byStates[slot]! - 1;
      if (
        classNumber < 0 ||
        (this.from[classNumber] === from && this.to[classNumber] === to && this.kind[classNumber] === kind)
      )
        return slot;
    }
  }

  #grow(): void {
    const old = this.#byStates;
    this.#byStates = new Int32Array(2 * old.length);
    for (const entry of old) {
      if (entry > 0)
        this.#byStates[this.#slotOf(this.kind[entry - 1]!, this.from[entry - 1]!, this.to[entry - 1]!)] =
          entry;
    }
  }

  #createClass(
    kind: number,
    from: number,
    to: number,
    operation: Operation<I, O> | undefined,
    shows: ((state: S) => boolean) | undefined,
  ): number {
    this.from.push(from);
    this.to.push(to);
    this.sampleOperations.push(operation);
    this.contributionTests.push(shows);
    return this.kind.push(kind) - 1;
  }
}

function hash(kind: number, from: number, to: number): number {
  const half = Math.imul(from, 0x9e3779b1) ^ Math.imul(to, 0x85ebca77) ^ Math.imul(kind, 0xc2b2ae3d);
  return half ^ (half >>> 15);
}
