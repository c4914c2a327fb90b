import { expect, test } from 'vitest';
import { OnlineTransactions } from './online.ts';
import { findWrongVerdict } from './testing/known.ts';
import { simulate } from './testing/store.ts';

test(
  'for stores of known isolation, the promised levels hold and stronger ones are violated',
  { tags: ['deep'] },
  () => {
    for (let seed = 1; seed <= 3; seed++) expect(findWrongVerdict(seed)).toBeUndefined();
  },
);

test.each(['lists', 'registers'] as const)('%s: violations are found online', (on) => {
  const ops = simulate({ transactions: 5000, on, isolation: 'read-committed', hot: 5 });
  const checker = new OnlineTransactions('read-atomic');
  const at = ops.findIndex((op) => checker.push(op) !== undefined);
  expect(at).toBeGreaterThan(0);
  expect(at).toBeLessThan(ops.length / 2);
});

test.each(['lists', 'registers'] as const)('%s: a valid history has no violation', (on) => {
  const checker = new OnlineTransactions('serializable');
  for (const op of simulate({ transactions: 5000, on, isolation: 'serializable', hot: 5 })) {
    expect(checker.push(op)).toBeUndefined();
  }
});
