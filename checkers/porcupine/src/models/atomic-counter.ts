/**
 * A counter whose updates return its value. Some APIs return the new value (Redis's `INCR`) and some the old one
 * (fetch-and-add), so the first result of each function decides which, and all later results must agree.
 */
import { ILLEGAL, type Model, type Operation, type Operations } from '../model.ts';
import { withReasoning, type MayObserve, type Projection } from './reasoning.ts';
import { integerAmount, mayFind, type CounterInput } from './counter.ts';
import { partitionByKey, describeStep, keyOf, type Answer } from './observe.ts';

const UPDATE_FUNCTIONS = ['add', 'inc', 'dec'] as const;

export type AtomicCounterState = { readonly sum: number } & {
  readonly [f in (typeof UPDATE_FUNCTIONS)[number]]?: 'old' | 'new';
};

/** Creates the model of a counter whose updates return its old or new value. */
export function atomicCounter(initial = 0): Model<AtomicCounterState, CounterInput, Answer> {
  return withReasoning<AtomicCounterState, CounterInput, Answer>(
    { projectionsFor },
    {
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
    },
  );
}

/**
 * The state of the projection is what a call like `observer` would return next. Whichever value its function returns, that
 * state differs from the sum by a constant. The results of other calls are ignored.
 */
function projectionsFor(
  observer: Operation<CounterInput, Answer>,
): readonly Projection<CounterInput, Answer>[] {
  const amountOf = (input: CounterInput): number => (input.f === 'read' ? 0 : integerAmount(input));
  const stateFoundBy = (input: CounterInput, output: Answer | undefined): number | undefined => {
    const isAlike = input.f === observer.input.f && amountOf(input) === amountOf(observer.input);
    return isAlike && typeof output?.value === 'number' ? output.value : undefined;
  };
  const model: Model<number, CounterInput, Answer> = {
    name: 'atomic-counter',
    init: () => 0,
    step: (state, input, output) =>
      (stateFoundBy(input, output) ?? state) === state ? state + amountOf(input) : ILLEGAL,
    effect(input, output) {
      const from = stateFoundBy(input, output);
      const amount = amountOf(input);
      if (from === undefined) return { kind: amount === 0 ? 'noop' : 'update' };
      return amount === 0 ? { kind: 'read', state: from } : { kind: 'cas', from, to: from + amount };
    },
    describeOperation: (input, output) => describeStep(input, output, 'refused'),
    describeState: (state) =>
      observer.input.f === 'read'
        ? String(state)
        : `the value at which ${describeStep(observer.input, { value: state }, 'refused').replace('→', 'returns')}`,
  };
  const mayObserve: MayObserve<number, CounterInput, Answer> = (state, updates, one) => {
    const found = stateFoundBy(one.input, one.output);
    return found === undefined || mayFind(found, state, updates, one);
  };
  const projection = {
    model: withReasoning({ mayObserve }, model),
    part: `the results of ${observer.input.f}`,
    hasInitialState: false,
  };
  const found = stateFoundBy(observer.input, observer.output);
  const direction = Math.sign(amountOf(observer.input));
  if (found === undefined || direction === 0) return [projection];

  // Two equal updates find the same state only if an opposite update can come between them.
  const refute = (
    history: Operations<CounterInput, Answer>,
  ): readonly Operation<CounterInput, Answer>[] | undefined => {
    let rival: Operation<CounterInput, Answer> | undefined;
    let lastOppositeReturn = -Infinity;
    for (let at = 0; at < history.length; at++) {
      const one = history.at(at)!;
      if (one.call > observer.return || one.id === observer.id) continue;
      if (Math.sign(amountOf(one.input)) === -direction)
        lastOppositeReturn = Math.max(lastOppositeReturn, one.return);
      const isRival = one.return <= observer.return && stateFoundBy(one.input, one.output) === found;
      if (isRival && one.call >= (rival?.call ?? -Infinity)) rival = one;
    }
    return rival && lastOppositeReturn < Math.min(rival.call, observer.call) ? [rival, observer] : undefined;
  };
  return [{ ...projection, model: { ...model, init: () => found }, refute }, projection];
}
