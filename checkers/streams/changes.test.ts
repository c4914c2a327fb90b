import { expect, test } from 'vitest';
import { parseOps } from '../testing/ops.ts';
import { ChangeTracker } from './changes.ts';
import { parseItems } from './items.ts';

test.each([
  ...['1', '[]', '["ab"]', '[[1,1]]', '[["a",null]]'].map((value) => [`batch ${value}`, 'pairs']),
  ['batch [["a",1],["a",1]]', 'a unique value'],
  ['put a', 'a key and a value'],
  ['delete', 'expected a key'],
  ['put a "first"', 'expected a position'],
])('the write `%s` is malformed', (write, reason) => {
  const [invocation, completion] = parseOps(`0 0 invoke ${write}\n1 0 ok ${write}`);
  const tracker = new ChangeTracker(() => undefined);
  expect(() => {
    tracker.onInvocation(invocation!);
    tracker.onCompletion(invocation!, completion!);
  }).toThrow(reason);
});

test.each([
  [{ position: '12', key: 'a' }, [[{ position: 12, key: 'a', value: null }]]],
  [{ ended: true, oldest: 3 }, [{ ended: true, oldest: 3 }]],
  [{ position: '', key: 'a' }, undefined],
  [{ position: 1.5, key: 'a' }, undefined],
  [{ position: 1, key: 2 }, undefined],
])('the item %j of a poll is read as %j', (item, items) => {
  expect(parseItems([item])).toEqual(items);
});
