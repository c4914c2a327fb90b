/**
 * An object such as a set has too many parts to check each. Its model therefore names the few about which a result may be wrong
 * (`Reasoning.suspectedParts`), and this module checks each of those from the start of the history.
 */
import { OutOfBudget, type Budget } from '../budget.ts';
import { historyPrefix } from '../counterexample/prefix.ts';
import { JitAlgorithm } from '../jit/jit.ts';
import type { Model, Operation, Operations } from '../model.ts';
import { reasoningOf, type Projection } from '../models/reasoning.ts';

const BASE_WORK = 200_000;
const WORK_PER_OPERATION = 50;

export interface Suspects<I, O> {
  /** The history up to the return of the observer. */
  readonly prefix: readonly Operation<I, O>[];
  /** The other operations of `prefix` that are not read-only. */
  readonly updates: readonly Operation<I, O>[];
  readonly parts: readonly Pick<Projection<I, O>, 'model' | 'part'>[];
}

/** `order` returns the ids of a linearization of the history before `observer` returns. Returns undefined if the model suspects no parts. */
export function suspectsFor<S, I, O>(
  model: Model<S, I, O>,
  history: Operations<I, O>,
  observer: Operation<I, O>,
  order: () => readonly number[],
): Suspects<I, O> | undefined {
  const { suspectedParts } = reasoningOf(model);
  if (suspectedParts === undefined) return undefined;

  const prefix = historyPrefix(model, history, observer);
  const updates = prefix.filter(
    ({ id, input, output }) => id !== observer.id && !model.pure?.(input, output),
  );
  return { prefix, updates, parts: suspectedParts(observer, updates, order()) };
}

/** `model` is that of the part. Returns false if the search takes too long. */
export function isPartInvalid<I, O>(
  model: Model<unknown, I, O>,
  operations: readonly Operation<I, O>[],
  budget: Budget,
): boolean {
  try {
    const search = new JitAlgorithm(model, { operations }, budget, undefined);
    return search.resume(BASE_WORK + WORK_PER_OPERATION * operations.length)?.kind === 'invalid';
  } catch (error) {
    if (error instanceof OutOfBudget) return false;
    throw error;
  }
}
