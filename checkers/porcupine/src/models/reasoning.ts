/** What a built-in model knows about its own operations, beyond the hints of `Model`. It lets the checker rule out results with little or no search. */
import type { Budget } from '../budget.ts';
import type { Model, Operation, Operations, PartitionOperations } from '../model.ts';
import { proven } from './proven.ts';

export interface Reasoning<S, I, O> {
  readonly mayObserve?: MayObserve<S, I, O>;
  /** Returns the projections in which the result of `observer` can be wrong. `initial` is the initial state of the whole object. */
  readonly projectionsFor?: (observer: Operation<I, O>, initial: S) => readonly Projection<I, O>[];
  /**
   * Like `projectionsFor`, for an object with too many parts to try each, such as a set. The likeliest projection comes first. `order` has
   * the ids of a linearization of the history before `observer` returns, and `updates` are that history's operations that are not read-only.
   */
  readonly suspectedParts?: (
    observer: Operation<I, O>,
    updates: readonly Operation<I, O>[],
    order: readonly number[],
  ) => readonly Pick<Projection<I, O>, 'model' | 'part'>[];
  /** Leaves out each operation of unknown outcome that sets no part to a value which some operation found there. */
  readonly withoutUnobserved?: (operations: readonly Operation<I, O>[]) => readonly Operation<I, O>[];
}

/**
 * The *bounds* of a model: a counter has a least and a greatest value, a version never falls, and an element of a set needs an addition.
 * Returns false only if `observer` cannot get its result, starting from `state`, in any order that respects real time. Of
 * `updates`, those that returned before `observer` was called have taken effect, and the others may have.
 */
export type MayObserve<S, I, O> = (
  state: S,
  updates: readonly Operation<I, O>[],
  observer: Operation<I, O>,
) => boolean;

/**
 * A simpler model that allows every step that the whole model allows, so that its violations are also the whole model's. For example, a
 * transaction on many registers is a read, a write or a cas on each of them.
 */
export interface Projection<I, O> {
  readonly model: Model<unknown, I, O>;
  /** Names what the projection keeps, such as `register "x"`. */
  readonly part: string;
  /** False if the initial state of `model` is arbitrary, so that it can only check what follows an anchor (`shared/window.ts`). */
  readonly hasInitialState: boolean;
  /**
   * Set if the projection needs no windows. Looks through the whole history for a few operations that show the result of the observer
   * to be impossible. Returns them with the observer, as a history that is invalid for `model`.
   */
  readonly refute?: (history: Operations<I, O>, budget: Budget) => readonly Operation<I, O>[] | undefined;
}

/** The key is `step`, because the reasoning does not hold for a copy of the model that replaces that function. */
const REASONING = new WeakMap<object, object>();

export function withReasoning<S, I, O>(reasoning: Reasoning<S, I, O>, model: Model<S, I, O>): Model<S, I, O> {
  REASONING.set(model.step, reasoning);
  return proven(model);
}

export function reasoningOf<S, I, O>(model: Model<S, I, O>): Reasoning<S, I, O> {
  return REASONING.get(model.step) ?? {};
}

export function projectionsFor<S, I, O>(
  model: Model<S, I, O>,
  observer: Operation<I, O>,
): readonly Projection<I, O>[] {
  return reasoningOf(model).projectionsFor?.(observer, model.init()) ?? [];
}

/** Returns operations that are linearizable if and only if the given ones are. */
export function withoutUnobserved<S, I, O>(
  model: Model<S, I, O>,
  given: PartitionOperations<I, O>,
): PartitionOperations<I, O> {
  const operations = reasoningOf(model).withoutUnobserved?.(given.operations);
  return operations === undefined ? given : { operations };
}
