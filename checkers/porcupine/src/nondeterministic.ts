/**
 * Nondeterministic specifications: a step may lead to one of several states, and there may be several initial states.
 *
 * The power-set construction converts such a specification to a deterministic model, whose state is the set of all
 * states that the operations so far may have led to. The operations are legal if and only if that set is not empty, so
 * both models accept exactly the same orders of operations.
 */
import { ILLEGAL, type Illegal, type Model } from './model.ts';
import { checkCurrentDeadline } from './budget.ts';
import {
  boundMethods,
  HINTS,
  SHARED_METHODS,
  subjectOf,
  validateMembers,
  withProvenHints,
  withSingleStateModel,
} from './custom/members.ts';
import { describeState } from './describe.ts';
import { scatterHash } from './models/hash.ts';
import { stateComparer, stateHasher } from './structures/states.ts';

export interface NondeterministicModel<S = unknown, I = unknown, O = unknown> extends Pick<
  Model<S, I, O>,
  'name' | 'equal' | 'hash' | 'keyOf' | 'partition' | 'describeOperation' | 'describeState'
> {
  /** Every state the object may start in; at least one. */
  init(): readonly S[];
  /**
   * Returns every state that the object may be in after executing `input` in `state` with result `output`, or an empty
   * array if that result is impossible. An undefined `output` allows any result.
   */
  step(state: S, input: I, output: O | undefined): readonly S[];
}

/** An unordered set of states, without duplicates. */
export type States<S> = readonly S[];

/**
 * Converts a nondeterministic model to a deterministic one. Throws `TypeError` for a hint such as `pure`, because an
 * operation that leaves every state unchanged can still change the set by ruling states out.
 */
export function toModel<S, I, O>(model: NondeterministicModel<S, I, O>): Model<States<S>, I, O> {
  validateMembers(model);
  const hint = [...HINTS, 'collection'].find((name) => Reflect.get(model, name) !== undefined);
  if (hint !== undefined)
    throw new TypeError(`\`${hint}\` has no effect in a nondeterministic model; remove it`);

  const successorsOf = (state: S, input: I, output: O | undefined): States<S> => {
    const next: unknown = model.step(state, input, output);
    if (typeof next === 'object' && next !== null && Symbol.iterator in next) return next as States<S>;
    throw new TypeError(
      `${subjectOf(model, 'step')} returned ${describeState({}, next)}; return a list of states, or [] to reject a result`,
    );
  };
  const equal = stateComparer(model);
  const hash = stateHasher(model);
  // A set can grow without bound, so the deadline is checked for each of its states.
  const union = (states: States<S>, successors = (state: S): States<S> => [state]): States<S> => {
    const all: S[] = [];
    const buckets = new Map<number, S[]>();
    for (const state of states) {
      checkCurrentDeadline();
      for (const next of successors(state)) {
        const key = hash(next);
        const bucket = buckets.get(key);
        if (bucket?.some((other) => equal(other, next))) continue;
        if (bucket) bucket.push(next);
        else buckets.set(key, [next]);
        all.push(next);
      }
    }
    return all;
  };
  const converted: Model<States<S>, I, O> = {
    name: model.name,
    init() {
      const states = union(model.init());
      if (states.length === 0) throw new TypeError(`the model ${model.name} has no initial state`);
      return states;
    },
    step(states, input, output): States<S> | Illegal {
      const next = union(states, (state) => successorsOf(state, input, output));
      return next.length === 0 ? ILLEGAL : next;
    },
    // Neither set has duplicates, so equal size and inclusion imply equality.
    equal: (a, b) => a.length === b.length && union([...a, ...b]).length === a.length,
    hash: (states) => states.reduce((sum, state) => (sum + scatterHash(hash(state))) | 0, states.length),
    ...boundMethods(model, SHARED_METHODS),
    describeState: (states) => states.map((state) => describeState(model, state)).join(' or '),
  };
  const single: Model<unknown, I, O> = {
    ...boundMethods(model, ['describeOperation']),
    name: model.name,
    init: () => converted.init()[0],
    step(state, input, output) {
      const next = [...successorsOf(state as S, input, output)];
      const isPair = next.length === 2 && typeof next[0] === 'boolean' && typeof next[1] !== 'boolean';
      return next.length === 0 ? ILLEGAL : isPair ? next : next[0];
    },
  };
  return withSingleStateModel(converted, single);
}

/**
 * Returns a model that may start in any of `states`, for a log that begins mid-history. For a register, it is enough to
 * pass every value that occurs in the log plus one value that does not.
 */
export function startingIn<S, I, O>(
  states: readonly S[],
  model: Model<S, I, O>,
): NondeterministicModel<S, I, O> {
  validateMembers(model);
  return {
    name: model.name,
    init: () => states,
    step(state, input, output) {
      const next = model.step(state, input, output);
      return next === ILLEGAL ? [] : [next];
    },
    ...boundMethods(withProvenHints(model), [...SHARED_METHODS, 'equal', 'hash', 'describeState']),
  };
}
