/** A brute-force reference checker: tries every order of a small history that respects a given precedence. */
import { ILLEGAL, type Operation } from 'porcupine-ts';
import type { Json, Op } from '../../history/op.ts';
import { OperationPairing, type Input, type Output } from '../linearizable/operations.ts';
import type { ApplyOperation } from './simulate.ts';

export type KnownOperation = Operation<Input, Output>;

export type StepFunction<S> = (state: S, input: Input, output: Output | undefined) => S | typeof ILLEGAL;

/** Returns whether `a` must come before `b`. */
export type OrderRelation = (a: KnownOperation, b: KnownOperation) => boolean;

export const precedesInRealTime: OrderRelation = (a, b) => a.return < b.call;
export const precedesInProcess: OrderRelation = (a, b) => a.process === b.process && a.call < b.call;

export function hasLegalOrder<S>(
  init: S,
  step: StepFunction<S>,
  operations: readonly KnownOperation[],
  precedes: OrderRelation,
): boolean {
  // Operations of unknown outcome need not take effect.
  if (operations.every((operation) => operation.return === Infinity)) return true;
  return operations.some((operation) => {
    const others = operations.filter((other) => other !== operation);
    if (others.some((other) => precedes(other, operation))) return false;
    const next = step(init, operation.input, operation.output);
    return next !== ILLEGAL && hasLegalOrder(next, step, others, precedes);
  });
}

/** Returns the operations of all keys, without reads of unknown outcome, which carry no information. */
export function operationsOf(history: readonly Op[], reads: readonly string[]): KnownOperation[] {
  const pairing = new OperationPairing({
    name: 'reads change nothing',
    init: () => null,
    step: (state) => state,
    pure: (input) => reads.includes((input as Input).f),
  });
  for (const op of history) pairing.push(op);
  return pairing.finish().recording.partitions.flatMap(({ operations }) => operations);
}

/** Converts an `ApplyOperation` function to a model's step function. */
export function toStepFunction<S>(
  apply: ApplyOperation<S>,
  areEqual: (a: Json, b: Json) => boolean,
): StepFunction<S> {
  return (state, { f, value }, output) => {
    const [after, answer] = apply(state, f, value);
    if (answer === undefined || output === undefined) return after;
    return areEqual(answer, output.value ?? null) ? after : ILLEGAL;
  };
}
