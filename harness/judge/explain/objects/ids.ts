/** Explains a duplicate id from an id generator. */
import type { ViolationInput } from '../object-context.ts';
import { describeProcess, type ViolationText } from '../phrases.ts';
import { isSameValue, displayValue } from '../value.ts';

export function explainDuplicateId({
  failingOperation,
  operations,
}: ViolationInput): ViolationText | undefined {
  const other = operations.find(
    (operation) =>
      operation !== failingOperation &&
      operation.f === failingOperation.f &&
      operation.outcome === 'ok' &&
      operation.result !== null &&
      isSameValue(operation.result, failingOperation.result),
  );
  if (other === undefined) return undefined;
  return {
    pattern: 'duplicate id',
    sentences: [`${displayValue(failingOperation.result)} was also returned to ${describeProcess(other)}.`],
  };
}
