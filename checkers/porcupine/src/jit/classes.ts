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
import { IntPairMap, NO_ENTRY } from '../structures/pairs.ts';

/** The result of a step that is not allowed. */
export const NO_STATE = -1;
/** The result of a step that leads to a state without a number. No operation observes such a state. */
const UNNUMBERED_STATE = -2;
const FEW_CLASSES = 512;
const FEW_STATES = 256;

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
  readonly #results = new IntPairMap();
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
    return this.#results.bytes + this.size * 100;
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
      case undefined: {
        const kind = this.#model.pure?.(input, output) ? PURE : OPAQUE;
        // The search treats only operations of unknown outcome as interchangeable. For the others, finding an equal
        // operation costs more than the steps that it saves, unless there are few different ones.
        return operation.return === Infinity || this.size < FEW_CLASSES
          ? this.#classByKey(kind, operation, undefined)
          : this.#createClass(kind, NONE, NONE, operation, undefined);
      }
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
    const kind = this.kind[classNumber];
    if (kind !== UPDATE && kind !== OPAQUE && kind !== PURE) return this.nextState(state, classNumber);
    // The report after a timeout must not wait for the model. It needs no step that the search has not taken.
    if (this.#budget.areLimitsDisabled && this.#results.get(state, classNumber) === NO_ENTRY) return NO_STATE;
    return this.#applyClass(state, classNumber, kind !== UPDATE);
  }

  #applyClass(state: number, classNumber: number, name: boolean): number {
    const cached = this.#results.get(state, classNumber);
    if (cached !== NO_ENTRY) return cached;
    this.#budget.tick();
    this.#budget.checkDeadline();
    const { input, output } = this.sampleOperations[classNumber]!; // only classes with a sample operation need the model's `step`
    const before = this.#states.get(state);
    const next = this.#model.step(before, input, output);
    let result: number;
    if (next === ILLEGAL) result = NO_STATE;
    else if (typeof next === 'object' && next === before) result = state;
    else if (name) result = this.#numberOf(next, state, classNumber);
    else {
      result = this.#states.find(next);
      // Not cached, because the state may get a number later.
      if (result === ABSENT) return UNNUMBERED_STATE;
    }
    this.#results.add(state, classNumber, result);
    return result;
  }

  /**
   * With `equal` but no `hash`, comparing all states takes quadratic time. A state is then compared only with the other
   * results of its class, so two orders of the same operations merge one step later. Equal states may get different
   * numbers, which is harmless unless effects refer to states.
   */
  #numberOf(next: S, previous: number, classNumber: number): number {
    const model = this.#model;
    if (!model.equal || model.hash || model.effect || this.#states.size < FEW_STATES)
      return this.#states.intern(next);
    return model.equal(this.#states.get(previous), next)
      ? previous
      : this.#states.intern(next, classNumber + 1);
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
