/** Says what a counterexample leaves out: the start of the history, or all parts of the object but one. Also says if it was not confirmed. */
import type { CounterexampleDetails } from '../../checkers/linearizable/details.ts';
import { elideMiddle, plural } from '../../platform/text/text.ts';

export function describeScope({ earlier, part, confirmed }: CounterexampleDetails): readonly string[] {
  const ofPart = [
    ...(confirmed === false
      ? [
          'This proof is not confirmed: a second search of it ran out of work. The verdict does not depend on it.',
        ]
      : []),
    ...(part === undefined ? [] : [`The proof considers only ${elideMiddle(part)}.`]),
  ];
  if (earlier === undefined) return ofPart;
  return [
    ...ofPart,
    `A valid order of ${plural(earlier.operations, 'earlier operation')} leaves this state: ${elideMiddle(earlier.state)}.`,
    'The proof starts there. No other order of them makes the history valid.',
  ];
}
