/** Explains a duplicate id from an id generator. */
import type { ViolationInput } from './object-context.ts';
import { describeProcess, type ViolationText } from './phrases.ts';
import { isSameValue, displayValue } from './value.ts';

export function explainDuplicateId({ last, operations }: ViolationInput): ViolationText | undefined {
  const other = operations.find(
    (act) =>
      act !== last &&
      act.f === last.f &&
      act.outcome === 'ok' &&
      act.result !== null &&
      isSameValue(act.result, last.result),
  );
  if (other === undefined) return undefined;
  return {
    pattern: 'duplicate id',
    sentences: [`${displayValue(last.result)} was also returned to ${describeProcess(other)}.`],
  };
}
