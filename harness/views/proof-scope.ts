/** Says what a counterexample leaves out: the start of the history, or all parts of the object but one. */
import type { CounterexampleDetails } from '../../checkers/linearizable/details.ts';
import { elideMiddle, plural } from '../../platform/text/text.ts';

export function describeScope({ earlier, part }: CounterexampleDetails): readonly string[] {
  const ofPart = part === undefined ? [] : [`The proof considers only ${elideMiddle(part)}.`];
  if (earlier === undefined) return ofPart;
  return [
    ...ofPart,
    `A valid order of ${plural(earlier.operations, 'earlier operation')} leaves this state: ${elideMiddle(earlier.state)}.`,
    'The proof starts there. No other order of them makes the history valid.',
  ];
}
