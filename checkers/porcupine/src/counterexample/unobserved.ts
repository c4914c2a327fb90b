/**
 * Merges the states that no operation can tell apart. Each subset of some appends gives another text, but nearly none of those texts
 * is the start of one that was read. Such a state only lasts until it is overwritten, so any other such state can stand for it.
 */
import type { Budget } from '../budget.ts';
import type { Model, Operation } from '../model.ts';
import { ABSENT, StateTable } from '../structures/states.ts';

/** Returns a function that maps a state to an equivalent one for `operations`. Throws `OutOfBudget`. */
export function unobservedStateMerger<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  budget: Budget,
): (state: S) => S {
  const effects = model.lineage ? operations.map(({ input, output }) => model.effect?.(input, output)) : [];
  if (effects.includes(undefined) || !effects.some((effect) => effect!.kind === 'update'))
    return (state) => state;

  const observable = new StateTable<S>(model);
  for (const effect of effects.filter((one) => one !== undefined)) {
    if (effect.kind === 'noop' || effect.kind === 'write' || effect.kind === 'update') continue;
    for (const state of model.lineage!('from' in effect ? effect.from : effect.state)) {
      // The rest of this lineage is that of a state which is already known.
      if (observable.find(state) !== ABSENT) break;
      budget.tick();
      observable.intern(state);
    }
  }

  let first: { readonly state: S } | undefined;
  return (state) => (observable.find(state) === ABSENT ? (first ??= { state }).state : state);
}
