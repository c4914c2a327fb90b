/** Says where a counterexample starts, if that is in the middle of a long history. */
import type { EarlierOperations } from 'porcupine-ts';
import { elideMiddle, plural } from '../../platform/text/text.ts';

export function describeEarlier({ operations, state }: EarlierOperations): readonly string[] {
  return [
    `A valid order of ${plural(operations, 'earlier operation')} leaves this state: ${elideMiddle(state)}.`,
    'The proof starts there. No other order of them makes the history valid.',
  ];
}
