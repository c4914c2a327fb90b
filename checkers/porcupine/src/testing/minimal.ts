/**
 * Verifies by brute force, for tests, that a counterexample is minimal and is invalid regardless of which other
 * operations took effect.
 */
import type { Model, Operation } from '../model.ts';
import { makeOutcomeUnknown } from '../counterexample/prefix.ts';
import type { CheckedPartition } from '../result.ts';
import { isLinearizable } from './brute-force.ts';

/** Returns why the counterexample is wrong or not minimal, or undefined if it is correct. */
export function whyNotMinimal<S, I, O>(
  model: Model<S, I, O>,
  history: readonly Operation<I, O>[],
  { blocked: id, counterexample }: CheckedPartition,
): string | undefined {
  const blocked = history.find((operation) => operation.id === id)!;
  const seen = history
    .filter(({ call }) => call <= blocked.return)
    .flatMap((operation) =>
      operation.return <= blocked.return ? [operation] : makeOutcomeUnknown(model, operation),
    );
  const { operations, minimal } = counterexample!;
  const ids = new Set(operations.flatMap((operation) => (operation.needed ? [operation.id] : [])));
  const needed = seen.filter((operation) => ids.has(operation.id));
  const others = seen.filter((operation) => !ids.has(operation.id));
  if (!minimal) return 'it was not found out whether it is minimal';
  if (!ids.has(blocked.id)) return 'it lacks the operation that cannot be linearized';
  if (!isAlwaysInvalid(model, needed, others)) return 'some of the others make it valid';
  for (const one of needed) {
    // Skip the operation at which the check failed: another operation that returned at the same time may be a violation
    // too.
    if (one === blocked) continue;
    const rest = needed.filter((operation) => operation !== one);
    if (isAlwaysInvalid(model, rest, [...others, one])) return `operation ${one.id} could be left out`;
  }
  return undefined;
}

/** Returns whether `neededOperations` is non-linearizable together with every subset of `others`, including the empty subset. */
function isAlwaysInvalid<S, I, O>(
  model: Model<S, I, O>,
  neededOperations: readonly Operation<I, O>[],
  others: readonly Operation<I, O>[],
): boolean {
  if (isLinearizable(model, neededOperations)) return false;
  return others.every((other, i) =>
    isAlwaysInvalid(model, [...neededOperations, other], others.slice(i + 1)),
  );
}
