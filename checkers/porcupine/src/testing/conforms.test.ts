import { expect, test } from 'vitest';
import type { CollectionInput, CollectionOutput } from './collection.ts';
import { collection } from './collection.ts';
import { firstDisagreement } from './conforms.ts';

const inserts = [1, 2].map((value): [CollectionInput, CollectionOutput] => [{ f: 'insert', value }, {}]);
const remove = (value: number | null): [CollectionInput, CollectionOutput] => [{ f: 'remove' }, { value }];

test('a stack model that declares itself a stack passes the conformance test', () => {
  expect(firstDisagreement(collection('lifo'), [...inserts, remove(2), remove(1), remove(null)])).toBe(-1);
});

test('a stack model that declares itself a queue fails the conformance test at the first wrong output', () => {
  const liar = { ...collection('lifo'), collection: collection('fifo').collection! };
  expect(firstDisagreement(liar, [...inserts, remove(null), remove(2)])).toBe(3);
});

test('the conformance test of a set model ignores repeated insertions', () => {
  expect(firstDisagreement(collection('set'), [inserts[0]!, inserts[0]!, remove(1), remove(null)])).toBe(-1);
});
