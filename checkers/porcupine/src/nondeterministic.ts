/**
 * Nondeterministic specifications: a step may lead to one of several states, and there may be several initial states.
 *
 * The power-set construction converts such a specification to a deterministic model, whose state is the set of all
 * states that the operations so far may have led to. The operations are legal if and only if that set is not empty, so
 * both models accept exactly the same orders of operations.
 */
import { ILLEGAL, type Illegal, type Model } from './model.ts';

export interface NondeterministicModel<S = unknown, I = unknown, O = unknown> extends Pick<
  Model<S, I, O>,
  'name' | 'equal' | 'hash' | 'partition' | 'describeOperation' | 'describeState'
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
 * Converts a nondeterministic model to a deterministic one. `pure`, `effect` and `lineage` are not carried over,
 * because an operation that leaves every state unchanged can still change the set by ruling states out.
 */
export function toModel<S, I, O>(model: NondeterministicModel<S, I, O>): Model<States<S>, I, O> {
  const equal = model.equal?.bind(model) ?? Object.is;
  const includes = (states: States<S>, state: S): boolean => states.some((other) => equal(other, state));
  const union = (groups: readonly States<S>[]): States<S> => {
    const all: S[] = [];
    for (const group of groups) for (const state of group) if (!includes(all, state)) all.push(state);
    return all;
  };
  return {
    name: model.name,
    init() {
      const states = union([model.init()]);
      if (states.length === 0) throw new TypeError(`the model ${model.name} has no initial state`);
      return states;
    },
    step(states, input, output): States<S> | Illegal {
      const next = union(states.map((state) => model.step(state, input, output)));
      return next.length === 0 ? ILLEGAL : next;
    },
    // Neither set has duplicates, so equal size and inclusion imply equality.
    equal: (a, b) => a.length === b.length && a.every((state) => includes(b, state)),
    hash: (states) => hashOf(states, model),
    ...(model.partition && { partition: model.partition.bind(model) }),
    ...(model.describeOperation && { describeOperation: model.describeOperation.bind(model) }),
    describeState: (states) => states.map((state) => describeState(model, state)).join(' or '),
  };
}

/** Hashes a set of states, independently of their order. */
function hashOf<S>(states: States<S>, model: Pick<NondeterministicModel<S>, 'hash'>): string {
  // Without a state hash, size is the only property that equal sets are known to share.
  if (!model.hash) return String(states.length);
  const hashes = states.map((state) => String(model.hash?.(state)));
  return hashes.sort().join();
}

function describeState<S>(model: Pick<NondeterministicModel<S>, 'describeState'>, state: S): string {
  return model.describeState?.(state) ?? JSON.stringify(state) ?? String(state);
}

/**
 * Returns a model that may start in any of `states`, for a log that begins mid-history. For a register, it is enough to
 * pass every value that occurs in the log plus one value that does not.
 */
export function startingIn<S, I, O>(
  states: readonly S[],
  model: Model<S, I, O>,
): NondeterministicModel<S, I, O> {
  return {
    name: model.name,
    init: () => states,
    step(state, input, output) {
      const next = model.step(state, input, output);
      return next === ILLEGAL ? [] : [next];
    },
    ...(model.equal && { equal: model.equal.bind(model) }),
    ...(model.hash && { hash: model.hash.bind(model) }),
    ...(model.partition && { partition: model.partition.bind(model) }),
    ...(model.describeOperation && { describeOperation: model.describeOperation.bind(model) }),
    ...(model.describeState && { describeState: model.describeState.bind(model) }),
  };
}
