/** Wording shared by all proofs. */
import { formatValue } from '../../history/notation.ts';
import type { Json } from '../../history/op.ts';

export const CIRCLE = 'No order of these transactions fits all of that.';

export function shown(value: Json): string {
  return formatValue(value);
}
