/**
 * Lets a built-in model rule out a result without a search, by reasoning about what its updates add up to: a counter has
 * a least and a greatest value, a version never falls, and an element of a set needs an addition. `shared/bounds.ts` uses this.
 */
import type { Model, Operation } from '../model.ts';
import { proven } from './proven.ts';

/**
 * Returns false only if `observer` cannot get its result, starting from `state`, in any order that respects real time. Of
 * `updates`, those that returned before `observer` was called have taken effect, and the others may have.
 */
export type MayObserve<S, I, O> = (
  state: S,
  updates: readonly Operation<I, O>[],
  observer: Operation<I, O>,
) => boolean;

/** The key is `step`, because the reasoning does not hold for a copy of the model that replaces that function. */
const BOUNDS = new WeakMap<object, unknown>();

export function withBounds<S, I, O>(mayObserve: MayObserve<S, I, O>, model: Model<S, I, O>): Model<S, I, O> {
  BOUNDS.set(model.step, mayObserve);
  return proven(model);
}

export function boundsOf<S, I, O>(model: Model<S, I, O>): MayObserve<S, I, O> | undefined {
  return BOUNDS.get(model.step) as MayObserve<S, I, O> | undefined;
}
