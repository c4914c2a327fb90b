/**
 * Detects two values whose lifetimes would have to overlap. A value that was written once is present during a single
 * interval, which includes some moment of each operation that wrote or observed the value. The value is therefore
 * present throughout the time from the earliest completion to the latest invocation of those operations. If that
 * invocation precedes that completion, the value is present at some moment between the two.
 */
import type { Json } from '../../../history/op.ts';
import { mayTakeEffect, type ObservedOperation } from './operation.ts';
import { describeOperation, type ViolationText } from './phrases.ts';
import { isSameValue, displayValue, canonicalText } from './value.ts';
import { possibleWriters, type ValueObservation, type Versions } from './versions.ts';

/** The operations that bound the interval in which a value was present. */
interface Lifetime {
  readonly value: Json;
  readonly firstCompleted: ObservedOperation;
  readonly lastInvoked: ObservedOperation;
}

export function explainOverlappingValues(
  { operation: last }: ValueObservation,
  versions: Versions,
): ViolationText | undefined {
  // The value after an append is not just its argument, so this analysis does not apply.
  if (versions.changes.some(({ operation }) => operation.f === 'append')) return undefined;
  // Try the operations of the counterexample first, so that the sentences cite the same operations as the table.
  const listed = computeValueLifetimes(last, versions, ({ isInProof }) => isInProof === true);
  return (
    findOverlap(listed, last) ??
    findOverlap(
      computeValueLifetimes(last, versions, () => true),
      last,
    )
  );
}

function findOverlap(
  lives: readonly Lifetime[],
  failingOperation: ObservedOperation,
): ViolationText | undefined {
  // The values that were certainly present throughout some interval. The value whose interval ends at the failing
  // operation comes first.
  const whole = lives
    .filter(({ firstCompleted, lastInvoked }) => firstCompleted.end < lastInvoked.op)
    .sort((a, b) => Number(b.lastInvoked === failingOperation) - Number(a.lastInvoked === failingOperation));
  for (const all of whole) {
    const from = all.firstCompleted.end;
    const until = all.lastInvoked.op;
    const other = lives.find(({ value, firstCompleted, lastInvoked }) => {
      if (isSameValue(value, all.value)) return false;
      return firstCompleted.end < until && from < lastInvoked.op;
    });
    if (other !== undefined) return describeOverlap(all, other);
  }
  return undefined;
}

function describeOverlap(all: Lifetime, other: Lifetime): ViolationText {
  const value = displayValue(all.value);
  const second = displayValue(other.value);
  const isWhole = other.firstCompleted.end < other.lastInvoked.op;
  const timeText = isWhole
    ? `from the end of ${describeOperation(other.firstCompleted)} to the beginning of ${describeOperation(other.lastInvoked)}`
    : other.firstCompleted === other.lastInvoked
      ? `during ${describeOperation(other.firstCompleted)}`
      : `at some moment between the beginning of ${describeOperation(other.lastInvoked)} and the end of ${describeOperation(other.firstCompleted)}`;
  return {
    pattern: 'two values at once',
    sentences: [
      `${value} was written only once, so it must have been the current value from the end of ${describeOperation(all.firstCompleted)} to the beginning of ${describeOperation(all.lastInvoked)}.`,
      `But ${second}, also written only once, must have been the current value within that period: ${timeText}.`,
    ],
  };
}

/** Returns the lifetime of each value that exactly one operation wrote, as far as the operations that `mayCite` accepts show it. */
function computeValueLifetimes(
  failingOperation: ObservedOperation,
  versions: Versions,
  mayCite: (operation: ObservedOperation) => boolean,
): readonly Lifetime[] {
  const { changes, observations, initialValue } = versions;
  const operationsByValue = new Map<string, { value: Json; operations: ObservedOperation[] }>();
  const add = (value: Json, operation: ObservedOperation): void => {
    if (operation.op > failingOperation.end || !mayCite(operation)) return;
    const entry = operationsByValue.get(canonicalText(value)) ?? { value, operations: [] };
    operationsByValue.set(canonicalText(value), entry);
    entry.operations.push(operation);
  };
  for (const { operation, newValue } of changes) if (mayTakeEffect(operation)) add(newValue, operation);
  for (const { operation, observedValue } of observations) add(observedValue, operation);
  return [...operationsByValue.values()].flatMap(({ value, operations }) => {
    if (initialValue === undefined || isSameValue(value, initialValue)) return [];
    if (countPossibleWriters(value, versions, failingOperation) !== 1) return [];
    const firstCompleted = operations.reduce((a, b) => (b.end < a.end ? b : a));
    const lastInvoked = operations.reduce((a, b) => (b.op > a.op ? b : a));
    return [{ value, firstCompleted, lastInvoked }];
  });
}

/** Counts the possible writers of `value`, including `failingOperation`, which `possibleWriters` omits but may be a compare-and-set. */
function countPossibleWriters(value: Json, versions: Versions, failingOperation: ObservedOperation): number {
  const own = versions.changes.some(
    ({ operation, newValue }) =>
      operation === failingOperation && mayTakeEffect(operation) && isSameValue(newValue, value),
  );
  return possibleWriters(value, versions, failingOperation).length + (own ? 1 : 0);
}
