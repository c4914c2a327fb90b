/**
 * Lets a built-in model whose operations no `effect` describes offer *projections*: simpler models that have effects, and that allow
 * every step that it allows. A transaction on many registers is a read, a write or a cas on each of them. `shared/projections.ts` uses this.
 */
import type { Budget } from '../budget.ts';
import type { Model, Operation, Operations, PartitionOperations } from '../model.ts';
import { proven } from './proven.ts';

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

export interface Projector<S, I, O> {
  /** Returns the projections in which the result of `observer` can be wrong. `initial` is the initial state of the whole object. */
  projectionsFor(observer: Operation<I, O>, initial: S): readonly Projection<I, O>[];
  /** Leaves out each operation of unknown outcome that sets no part to a value which some operation found there. */
  withoutUnobserved?(operations: readonly Operation<I, O>[]): readonly Operation<I, O>[];
}

/** The key is `step`, because the reasoning does not hold for a copy of the model that replaces that function. */
const PROJECTORS = new WeakMap<object, unknown>();

export function withProjector<S, I, O>(projector: Projector<S, I, O>, model: Model<S, I, O>): Model<S, I, O> {
  PROJECTORS.set(model.step, projector);
  return proven(model);
}

export function projectorOf<S, I, O>(model: Model<S, I, O>): Projector<S, I, O> | undefined {
  return PROJECTORS.get(model.step) as Projector<S, I, O> | undefined;
}

export function projectionsFor<S, I, O>(
  model: Model<S, I, O>,
  observer: Operation<I, O>,
): readonly Projection<I, O>[] {
  return projectorOf(model)?.projectionsFor(observer, model.init()) ?? [];
}

/**
 * Returns the projections in which the result of `observer` may be wrong, the likeliest first. `order` has the ids of a linearization of
 * the history before that result, and `updates` are the operations of that history that are not read-only. This suits a model with too many
 * parts to try each, such as a set. Only proofs use it.
 */
export type SuspectedParts<I, O> = (
  observer: Operation<I, O>,
  updates: readonly Operation<I, O>[],
  order: readonly number[],
) => readonly Pick<Projection<I, O>, 'model' | 'part'>[];

const SUSPECTED_PARTS = new WeakMap<object, unknown>();

export function withSuspectedParts<S, I, O>(
  find: SuspectedParts<I, O>,
  model: Model<S, I, O>,
): Model<S, I, O> {
  SUSPECTED_PARTS.set(model.step, find);
  return model;
}

export function suspectedPartsOf<S, I, O>(model: Model<S, I, O>): SuspectedParts<I, O> | undefined {
  return SUSPECTED_PARTS.get(model.step) as SuspectedParts<I, O> | undefined;
}

/** Returns operations that are linearizable if and only if the given ones are. */
export function withoutUnobserved<S, I, O>(
  model: Model<S, I, O>,
  given: PartitionOperations<I, O>,
): PartitionOperations<I, O> {
  const operations = projectorOf(model)?.withoutUnobserved?.(given.operations);
  return operations === undefined ? given : { operations };
}
