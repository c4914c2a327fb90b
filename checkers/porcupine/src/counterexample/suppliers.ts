/** Refutes a result with the few operations that can have supplied it, such as the writers of the values in a fractured read. */
import { OutOfBudget, type Budget } from '../budget.ts';
import type { Model, Operation, Operations } from '../model.ts';
import { historyPrefix } from './prefix.ts';
import { fewestExplainingOperations } from './search.ts';

/** The search tries every order of the suppliers, and with more of them, one nearly always explains the result. */
const MAX_SUPPLIERS = 8;
const MAX_WORK = 100_000;

/**
 * Returns `observer` and its suppliers, if no choice among those makes it legal. `isSupplier` must be true for every operation
 * that could help with that. Returns undefined if the budget runs out.
 */
export function refuteWithSuppliers<S, I, O>(
  model: Model<S, I, O>,
  isSupplier: (operation: Operation<I, O>) => boolean,
  history: Operations<I, O>,
  observer: Operation<I, O>,
  budget: Budget,
): readonly Operation<I, O>[] | undefined {
  const suppliers: Operation<I, O>[] = [];
  for (let at = 0; at < history.length && suppliers.length <= MAX_SUPPLIERS; at++) {
    const operation = history.at(at)!;
    if (operation.call <= observer.return && operation.id !== observer.id && isSupplier(operation))
      suppliers.push(operation);
  }
  if (suppliers.length > MAX_SUPPLIERS) return undefined;

  const operations = historyPrefix(model, [...suppliers, observer], observer);
  try {
    const allowed = budget.subBudgetByWork(MAX_WORK);
    return fewestExplainingOperations(model, operations, new Set([observer.id]), allowed)
      ? undefined
      : operations;
  } catch (error) {
    if (error instanceof OutOfBudget) return undefined;
    throw error;
  }
}
