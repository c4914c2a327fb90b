/** A counter: `add n`, `inc`, `dec` and `read`. Results of updates are ignored; `atomic-counter.ts` checks them. */
import { ILLEGAL, type Model, type Operation } from '../model.ts';
import { withReasoning } from './reasoning.ts';
import { partitionByKey, describeStep, keyOf, type Answer } from './observe.ts';

export type CounterInput = { readonly key?: string } & (
  | { readonly f: 'add'; readonly value: number }
  | { readonly f: 'inc' | 'dec' | 'read' }
);

/** Creates the model of a counter with `add`, `inc`, `dec` and `read`. */
export function counter(initial = 0): Model<number, CounterInput, Answer> {
  return withReasoning(
    { mayObserve },
    {
      name: 'counter',
      init: () => initial,
      step(state, input, output) {
        if (input.f !== 'read') return state + integerAmount(input);
        return output === undefined || state === output.value ? state : ILLEGAL;
      },
      equal: (a, b) => a === b,
      hash: (state) => state,
      partition: partitionByKey,
      keyOf,
      pure: (input) => input.f === 'read',
      effect(input, output) {
        if (input.f !== 'read') return { kind: integerAmount(input) === 0 ? 'noop' : 'update' };
        if (output === undefined) return { kind: 'noop' };
        return typeof output.value === 'number' ? { kind: 'read', state: output.value } : undefined;
      },
      describeOperation: (input, output) => describeStep(input, output, 'refused'),
      describeState: String,
    },
  );
}

type CounterOperation = Operation<CounterInput, Answer>;

function mayObserve(state: number, updates: readonly CounterOperation[], read: CounterOperation): boolean {
  const seen = read.input.f === 'read' ? read.output?.value : undefined;
  return typeof seen !== 'number' || mayFind(seen, state, updates, read);
}

/** Returns whether `sum` lies between the least and the greatest value that `observer` can find. See `MayObserve` for the rest. */
export function mayFind(
  sum: number,
  state: number,
  updates: readonly CounterOperation[],
  observer: CounterOperation,
): boolean {
  let least = state;
  let greatest = state;
  for (const { input, return: end } of updates) {
    const amount = input.f === 'read' ? 0 : integerAmount(input);
    if (end < observer.call || amount < 0) least += amount;
    if (end < observer.call || amount > 0) greatest += amount;
  }
  return least <= sum && sum <= greatest;
}

/** Integers only: a sum of fractions depends on the order of additions. */
export function integerAmount(input: Exclude<CounterInput, { f: 'read' }>): number {
  switch (input.f) {
    case 'inc':
      return 1;
    case 'dec':
      return -1;
    case 'add':
      if (Number.isSafeInteger(input.value)) return input.value;
  }
  throw new TypeError(`an integer counter has no operation ${JSON.stringify(input)}`);
}
