import { expect, test } from 'vitest';
import type { Json, Op } from '../../../history/op.ts';
import { caseCount } from '../../../testing/same-draws.ts';
import { CheckerSet } from '../../compose.ts';
import { compareWithBruteForce, describeFirstDifference } from '../testing/compare.ts';
import { randomTransactions } from '../testing/random-transactions.ts';
import { simulate } from '../testing/store.ts';
import { TransactionsChecker } from '../transactions.ts';

/** Maps the values of a random history onto 0 and 1, starts x at 0, and lets some transactions fail. */
function generateRepeatedValueHistory(seed: number, on: 'lists' | 'registers'): readonly Op[] {
  const fold = (value: Json): Json => (typeof value === 'number' ? value % 2 : value);
  return randomTransactions(seed, on, 5).map((op): Op => {
    const value = (op.value as [string, string, Json][]).map(([f, key, result]): Json => {
      if (f !== 'r' || op.type !== 'ok') return [f, key, fold(result)];
      if (on === 'registers') return [f, key, fold(result) ?? (key === 'x' ? 0 : null)];
      return [f, key, [...(key === 'x' ? [0] : []), ...(result as Json[]).map(fold)]];
    });
    return { ...op, value, type: op.type === 'ok' && (seed + op.index) % 7 === 0 ? 'fail' : op.type };
  });
}

test.each(['lists', 'registers'] as const)(
  'the verdict on %s with repeated values, aborts and initial values equals that of brute force',
  { tags: ['deep'] },
  (on) => {
    const counts = { holds: 0, broken: 0, undecided: 0 };
    for (let seed = 1; seed <= caseCount(10_000, 333); seed++) {
      const ops = generateRepeatedValueHistory(seed, on);
      const found = compareWithBruteForce(ops, on, { x: on === 'lists' ? [0] : 0 });
      expect(describeFirstDifference(ops, found), `seed ${seed}`).toBeUndefined();
      for (const one of found) counts[one.actual]++;
    }
    expect(Math.min(counts.holds, counts.broken)).toBeGreaterThan(500);
    expect(counts.undecided).toBeLessThanOrEqual(on === 'lists' ? counts.holds / 20 : 0);
  },
);

test(
  'the verdict on register transactions that write null equals that of brute force',
  { tags: ['deep'] },
  () => {
    const found = new Set<string>();
    for (let seed = 1; seed <= caseCount(4000, 133); seed++) {
      const ops = randomTransactions(seed, 'registers', 5).map((op): Op => {
        const steps = op.value as [string, string, Json][];
        return {
          ...op,
          value: steps.map(([f, key, value]) => [f, key, Number(value) % 2 === 0 ? null : value]),
        };
      });
      const all = compareWithBruteForce(ops, 'registers', seed % 2 === 0 ? {} : { x: 1 });
      expect(describeFirstDifference(ops, all), `seed ${seed}`).toBeUndefined();
      for (const one of all) found.add(one.actual);
      expect(all).not.toEqual([]);
    }
    expect(found).toEqual(new Set(['holds', 'broken']));
  },
);

test.each([
  [{ timeout: 0 }, '--timeout'],
  [{ deadline: -1 }, '--timeout'],
  [{ memory: 1000 }, '--memory'],
])(
  'a transaction history with repeated values is unknown if the search exceeds the limit %o',
  { tags: ['deep'] },
  (options, advice) => {
    const checker = new TransactionsChecker('serializable', options);
    for (const op of simulate({ transactions: 5000, objectType: 'registers', isolation: 'serializable' }))
      checker.push(op);
    const { verdict, summary } = checker.finish();
    expect(verdict).toBe('unknown');
    expect(summary).toContain(advice);
  },
);

test('a checker that never returns is stopped at the deadline', async () => {
  const endless = {
    push(): void {},
    finish(): never {
      for (;;);
    },
  };
  const [result] = await new CheckerSet({ endless }, { deadline: -1000 }).finish();
  expect(result).toMatchObject({
    verdict: 'unknown',
    summary: expect.stringContaining('--timeout') as string,
  });
});
