/**
 * Numbers operations and states, so that the model's `step` is called once per pair. Operations with equal inputs and
 * outputs share a class, because `step` cannot distinguish them.
 *
 * Uses only the model's `init`, `step`, `equal` and `hash`. The model's hints are not trusted, so the verdict is
 * independent evidence.
 */
import type { Budget } from '../budget.ts';
import { KeyInterner } from '../structures/key.ts';
import { ILLEGAL, type Model, type Operation } from '../model.ts';
import { NO_ENTRY, IntPairMap } from '../structures/pairs.ts';
import { StateTable } from '../structures/states.ts';

/** The result of a step that is not allowed. */
export const NO_STATE = -1;

export class TransitionCache<S, I, O> {
  readonly initialState: number;
  readonly #model: Model<S, I, O>;
  readonly #budget: Budget;
  readonly #states: StateTable<S>;
  readonly #keyInterner = new KeyInterner();
  /** Maps (input number, output number) to a class. */
  readonly #classByInputOutput = new IntPairMap();
  readonly #sampleOperations: Operation<I, O>[] = [];
  /** Maps (state, class) to the next state. */
  readonly #results = new IntPairMap();

  constructor(model: Model<S, I, O>, budget: Budget) {
    this.#model = model;
    this.#budget = budget;
    this.#states = new StateTable<S>(model);
    this.initialState = this.#states.intern(model.init());
  }

  /** Number of classes. */
  get classCount(): number {
    return this.#sampleOperations.length;
  }

  /** Approximate memory use. */
  get bytes(): number {
    return this.#results.bytes + this.#states.bytes + this.classCount * 100;
  }

  classOf(operation: Operation<I, O>): number {
    const input = this.#keyInterner.intern(operation.input);
    const output = this.#keyInterner.intern(operation.output);
    const existing = this.#classByInputOutput.get(input, output);
    if (existing !== NO_ENTRY) return existing;
    const classNumber = this.#sampleOperations.push(operation) - 1;
    this.#classByInputOutput.add(input, output, classNumber);
    return classNumber;
  }

  /** The number of the state that the step leads to, or NO_STATE. */
  nextState(state: number, classNumber: number): number {
    const cached = this.#results.get(state, classNumber);
    if (cached !== NO_ENTRY) return cached;
    const result = this.#computeStep(state, classNumber);
    this.#results.add(state, classNumber, result);
    return result;
  }

  #computeStep(state: number, classNumber: number): number {
    this.#budget.tick();
    this.#budget.checkDeadline();
    const { input, output } = this.#sampleOperations[classNumber]!;
    const before = this.#states.get(state);
    const next = this.#model.step(before, input, output);
    if (next === ILLEGAL) return NO_STATE;
    if (Object.is(next, before)) return state;

    // Without a hash, the state is compared with all others.
    if (this.#model.equal && !this.#model.hash) this.#budget.spend(this.#states.size >> 4);
    return this.#states.intern(next);
  }
}
