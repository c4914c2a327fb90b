import { expect, test } from 'vitest';
import { OnlineTransactions } from './online.ts';
import { findWrongVerdict } from './testing/known.ts';
import { simulate } from './testing/store.ts';

test(
  'a simulated store satisfies its own isolation level and violates the stronger ones',
  { tags: ['deep'] },
  () => {
    for (let seed = 1; seed <= 3; seed++) expect(findWrongVerdict(seed)).toBeUndefined();
  },
);

test.each(['lists', 'registers'] as const)(
  '%s: the online check finds the violations of a store with weaker isolation',
  (on) => {
    const ops = simulate({ transactions: 5000, objectType: on, isolation: 'read-committed', activeKeys: 5 });
    const checker = new OnlineTransactions('read-atomic');
    const at = ops.findIndex((op) => checker.push(op) !== undefined);
    expect(at).toBeGreaterThan(0);
    expect(at).toBeLessThan(ops.length / 2);
  },
);

test.each(['lists', 'registers'] as const)(
  '%s: the online check reports no violation for a valid history',
  { tags: ['deep'] },
  (on) => {
    const checker = new OnlineTransactions('serializable');
    for (const op of simulate({
      transactions: 5000,
      objectType: on,
      isolation: 'serializable',
      activeKeys: 5,
    })) {
      expect(checker.push(op)).toBeUndefined();
    }
  },
);
