/** Explains an impossible read of a string by the last operation that could have changed it, or by an earlier read. */
import type { Json } from '../../../history/op.ts';
import type { ViolationInput } from './object-context.ts';
import { isBefore, lastCompleted, mayTakeEffect, type ObservedOperation } from './operation.ts';
import {
  describeAcknowledgement,
  describeProcess,
  describeOperation,
  type ViolationText,
} from './phrases.ts';
import { isSameValue, displayValue } from './value.ts';
import { valueObservedBy } from './versions.ts';

/** `changes` are all operations that may have changed the string. `resets` are those that replace the whole string. */
export function explainSettledValue(
  readValue: Json,
  { failingOperation, operations }: ViolationInput,
  changes: readonly ObservedOperation[],
  resets: readonly ObservedOperation[],
): ViolationText | undefined {
  return (
    explainByEarlierRead(readValue, failingOperation, operations, changes) ??
    explainByLastChange(
      readValue,
      failingOperation,
      lastCompleted(settledWrites(changes, failingOperation)),
    ) ??
    explainByLastOverwrite(
      readValue,
      failingOperation,
      lastCompleted(settledWrites(resets, failingOperation)),
    )
  );
}

/** Returns the successful operations that began after all others in `observedOperations` had ended, and ended before `failingOperation` began. */
function settledWrites(
  observedOperations: readonly ObservedOperation[],
  failingOperation: ObservedOperation,
): readonly ObservedOperation[] {
  const candidates = observedOperations.filter(
    (operation) =>
      operation !== failingOperation && mayTakeEffect(operation) && operation.op < failingOperation.end,
  );
  return candidates.filter(
    (operation) =>
      operation.outcome === 'ok' &&
      isBefore(operation, failingOperation) &&
      candidates.every((one) => one === operation || isBefore(one, operation)),
  );
}

function explainByEarlierRead(
  readValue: Json,
  failingOperation: ObservedOperation,
  operations: readonly ObservedOperation[],
  changes: readonly ObservedOperation[],
): ViolationText | undefined {
  const other = operations.findLast((operation) => {
    const seen =
      isBefore(operation, failingOperation) && operation.f !== 'cas' ? valueObservedBy(operation) : undefined;
    return (
      seen !== undefined &&
      !isSameValue(seen, readValue) &&
      changes.every((one) => !mayTakeEffect(one) || isBefore(one, operation) || one.op > failingOperation.end)
    );
  });
  if (other === undefined) return undefined;
  const sentence = `${displayValue(valueObservedBy(other)!)} had been read by ${describeProcess(other)}, and no operation that could change it was in progress after that.`;
  return { pattern: 'stale read', sentences: [sentence] };
}

function explainByLastChange(
  readValue: Json,
  failingOperation: ObservedOperation,
  change: ObservedOperation | undefined,
): ViolationText | undefined {
  if (change === undefined || change.f === 'cas') return undefined;
  const { f, value } = change;
  const isLeft =
    f === 'append' && typeof value === 'string'
      ? typeof readValue === 'string' && readValue.endsWith(value)
      : isSameValue(readValue, f === 'delete' ? null : value);
  if (isLeft) return undefined;
  const left =
    f === 'append'
      ? `the value then ended with ${displayValue(value)}`
      : f === 'delete'
        ? 'the key was then absent'
        : `the value was then ${displayValue(value)}`;
  return {
    pattern: 'stale read',
    sentences: [
      `The last change was ${describeOperation(change)}, ${describeAcknowledgement(change, failingOperation)}; ${left}.`,
    ],
  };
}

function explainByLastOverwrite(
  readValue: Json,
  failingOperation: ObservedOperation,
  reset: ObservedOperation | undefined,
): ViolationText | undefined {
  if (reset?.f !== 'put' || typeof reset.value !== 'string') return undefined;
  if (typeof readValue === 'string' && readValue.startsWith(reset.value)) return undefined;
  const sentence = `The last overwrite was ${describeOperation(reset)}, ${describeAcknowledgement(reset, failingOperation)}, so the value must start with ${displayValue(reset.value)}.`;
  return { pattern: 'stale read', sentences: [sentence] };
}
