/**
 * The effect of an operation in the online checker, as far as currently known. The effect changes once, when the
 * operation returns. Until then, a read may return anything and imposes no constraint, and a compare-and-set (cas) may
 * succeed or fail.
 */
import { UNKNOWN_CAS, CAS, OPAQUE, PURE, READ, FAILED_CAS, UPDATE, WRITE } from '../structures/kinds.ts';
import { ILLEGAL, type Model } from '../model.ts';
import type { State, StatePool } from './state-pool.ts';

export class Action<S> {
  /** Kinds up to and including `PURE` never change the state. */
  readonly kind: number;
  /** The state that a read returned, or that a compare-and-set expects (whatever its outcome). */
  readonly from: State<S> | undefined;
  /** The state that a write or a compare-and-set stores. */
  readonly to: State<S> | undefined;
  /** For an operation such as append: returns whether the operation may have contributed to `state`. */
  readonly mayContributeTo: ((state: S) => boolean) | undefined;
  /** Computes the next state with the model's `step`, for operations such as append or with no declared effect. */
  readonly #step: ((state: State<S>) => State<S> | undefined) | undefined;

  constructor(
    kind: number,
    from?: State<S>,
    to?: State<S>,
    step?: (state: State<S>) => State<S> | undefined,
    shows?: (state: S) => boolean,
  ) {
    this.kind = kind;
    this.from = from;
    this.to = to;
    this.#step = step;
    this.mayContributeTo = shows;
  }

  get isPure(): boolean {
    return this.kind <= PURE;
  }

  /** True if the action is known to be legal in every state. */
  get isAlwaysLegal(): boolean {
    return this.kind === WRITE || this.kind === UNKNOWN_CAS || this.kind === UPDATE;
  }

  /** Returns the next state, or undefined if the action is illegal in `state`. */
  nextState(state: State<S>): State<S> | undefined {
    switch (this.kind) {
      case READ:
        return state === this.from ? state : undefined;
      case FAILED_CAS:
        return state === this.from ? undefined : state;
      case WRITE:
        return this.to;
      case CAS:
        return state === this.from ? this.to : undefined;
      case UNKNOWN_CAS:
        return state === this.from ? this.to : state;
      default:
        return this.#step?.(state);
    }
  }
}

/**
 * Returns the action of an operation, which is still pending if `returned` is undefined. Returns undefined if the
 * operation imposes no constraint: it is always legal and changes nothing, or it is read-only and may never run.
 */
export function createAction<S, I, O>(
  model: Model<S, I, O>,
  states: StatePool<S>,
  input: I,
  returned: { readonly output: O } | undefined,
): Action<S> | undefined {
  const output = returned?.output;
  const step = (state: State<S>): State<S> | undefined => {
    const next = model.step(state.value, input, output);
    return next === ILLEGAL ? undefined : states.intern(next);
  };
  const effect = model.effect?.(input, output);
  switch (effect?.kind) {
    case 'noop':
      return undefined;
    case 'read':
    case 'reject':
      if (!returned) return undefined;
      return new Action(effect.kind === 'read' ? READ : FAILED_CAS, states.intern(effect.state));
    case 'write':
      return new Action(WRITE, undefined, states.intern(effect.state));
    case 'cas':
    case 'attempt': {
      // A compare-and-set that has not returned is always legal, but changes the state only if the comparison matches.
      const kind = effect.kind === 'cas' && returned ? CAS : UNKNOWN_CAS;
      return new Action(kind, states.intern(effect.from), states.intern(effect.to));
    }
    case 'update':
      return new Action<S>(UPDATE, undefined, undefined, step, effect.shows?.bind(effect));
    case undefined:
      if (!model.pure?.(input, output)) return new Action<S>(OPAQUE, undefined, undefined, step);
      return returned && new Action<S>(PURE, undefined, undefined, step);
  }
}
