import { expect, test } from 'vitest';
import type { ObjectContext } from './object-context.ts';
import type { ObservedOperation } from './operation.ts';
import { lostWriteSentence } from './lost-write.ts';
import type { ValueObservation } from './versions.ts';

/** The sentence for a write that n1 acknowledged at time 0 and that the only final read lacks. */
function sentenceFor(node: string, seconds: number): string | undefined {
  const write = { op: 0, end: 1, node: 'n1', invoked: 0, completed: 0 } as ObservedOperation;
  const failingOperation = { op: 3, end: 4, node, invoked: seconds * 1e9 } as ObservedOperation;
  const sights = [{ operation: failingOperation, observedValue: null } as ValueObservation];
  const objectContext = { finalReads: 2, crashBetween: () => undefined } as unknown as ObjectContext;
  return lostWriteSentence(
    { write, failingOperation, observations: sights, hasWrite: () => false, lacksWrite: () => true },
    objectContext,
  );
}

test('an explanation does not call a write lost if another node lacks it just after the acknowledgement', () => {
  expect(sentenceFor('n2', 0.001)).toBeUndefined();
  expect(sentenceFor('n2', 5)).toContain('is lost');
  expect(sentenceFor('n1', 0.001)).toContain('is lost');
});
