/** Wording shared by all proofs. */
import { formatValue } from '../../history/notation.ts';
import type { Json } from '../../history/op.ts';

export const CYCLE_SENTENCE = 'No order of these transactions satisfies all of these constraints.';

export function displayValue(value: Json): string {
  return formatValue(value);
}
