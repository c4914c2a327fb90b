/**
 * A counter whose updates return its value. Some APIs return the new value (Redis's `INCR`) and some the old one
 * (fetch-and-add), so the first result of each function decides which, and all later results must agree.
 */
import { ILLEGAL, type Model } from '../model.ts';
import { integerAmount, type CounterInput } from './counter.ts';
import { partitionByKey, describeStep, keyOf, type Answer } from './observe.ts';
import { proven } from './proven.ts';

const UPDATE_FUNCTIONS = ['add', 'inc', 'dec'] as const;

export type AtomicCounterState = { readonly sum: number } & {
  readonly [f in (typeof UPDATE_FUNCTIONS)[number]]?: 'old' | 'new';
};

/** Creates the model of a counter whose updates return its old or new value. */
export function atomicCounter(initial = 0): Model<AtomicCounterState, CounterInput, Answer> {
  return proven({
    name: 'atomic-counter',
    init: () => ({ sum: initial }),
    step(state, input, output) {
      if (input.f === 'read') return output === undefined || state.sum === output.value ? state : ILLEGAL;
      const sum = state.sum + integerAmount(input);
      const result = output?.value;
      if (typeof result !== 'number') return { ...state, sum };
      if (result !== sum && result !== state.sum) return ILLEGAL;
      if (sum === state.sum) return state;
      const returns = result === sum ? 'new' : 'old';
      return (state[input.f] ?? returns) === returns ? { ...state, sum, [input.f]: returns } : ILLEGAL;
    },
    equal: (a, b) => a.sum === b.sum && UPDATE_FUNCTIONS.every((f) => a[f] === b[f]),
    hash: ({ sum }) => sum,
    partition: partitionByKey,
    keyOf,
    pure: (input) => input.f === 'read',
    describeOperation: (input, output) => describeStep(input, output, 'refused'),
    describeState(state) {
      const conventions = UPDATE_FUNCTIONS.flatMap((f) =>
        state[f] ? [`${f} returns the ${state[f]} value`] : [],
      );
      return conventions.length === 0 ? String(state.sum) : `${state.sum} (${conventions.join(', ')})`;
    },
  });
}
