/** Checks a long prefix without repeating the search: the start of a known linearization is kept, and only the rest is searched. */
import { mapModel } from '../custom/members.ts';
import { ILLEGAL, type Model, type Operation, type Operations } from '../model.ts';
import { withoutUnobserved } from '../models/reasoning.ts';

/** If `operations` are linearizable from the initial state of `model`, then `head` followed by that order is a linearization. */
export interface Tail<S, I, O> {
  readonly head: readonly number[];
  readonly model: Model<S, I, O>;
  readonly operations: readonly Operation<I, O>[];
}

/**
 * `linearization` has the ids of a linearization of some prefix of `history`, and its last `length` operations may be reordered.
 * Returns undefined if the model's `step` rejects the others.
 */
export function tailAfter<S, I, O>(
  model: Model<S, I, O>,
  history: Operations<I, O>,
  linearization: readonly number[],
  length: number,
): Tail<S, I, O> | undefined {
  const head = linearization.slice(0, -length);
  const rest = new Map<number, Operation<I, O>>();
  let state = model.init();
  let next = 0;
  // Both orders are close to that of real time, so `rest` stays small until the head ends.
  for (let at = 0; at < history.length; at++) {
    const operation = history.at(at)!;
    rest.set(operation.id, operation);
    for (let first; next < head.length && (first = rest.get(head[next]!)); next++) {
      const after = model.step(state, first.input, first.output);
      if (after === ILLEGAL) return undefined;
      state = after;
      rest.delete(first.id);
    }
  }
  // The hints on collections assume an empty initial state, which the tail does not have.
  const { collection: _collection, likelyCollection: _likely, ...general } = mapModel(model);
  const { operations } = withoutUnobserved(model, { operations: [...rest.values()] });
  return { head, model: { ...general, init: () => state }, operations };
}
