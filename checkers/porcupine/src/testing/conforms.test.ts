import { expect, test } from 'vitest';
import type { CollectionInput, CollectionOutput } from './collection.ts';
import { createCollectionModel } from './collection.ts';
import { firstDisagreement } from './conforms.ts';

const insertSteps = [1, 2].map((value): [CollectionInput, CollectionOutput] => [{ f: 'insert', value }, {}]);
const removeStep = (value: number | null): [CollectionInput, CollectionOutput] => [
  { f: 'remove' },
  { value },
];

test('a stack model that declares itself a stack passes the conformance test', () => {
  expect(
    firstDisagreement(createCollectionModel('lifo'), [
      ...insertSteps,
      removeStep(2),
      removeStep(1),
      removeStep(null),
    ]),
  ).toBe(-1);
});

test('a stack model that declares itself a queue fails the conformance test at the first wrong output', () => {
  const liar = { ...createCollectionModel('lifo'), collection: createCollectionModel('fifo').collection! };
  expect(firstDisagreement(liar, [...insertSteps, removeStep(null), removeStep(2)])).toBe(3);
});

test('the conformance test of a set model ignores repeated insertions', () => {
  expect(
    firstDisagreement(createCollectionModel('set'), [
      insertSteps[0]!,
      insertSteps[0]!,
      removeStep(1),
      removeStep(null),
    ]),
  ).toBe(-1);
});
