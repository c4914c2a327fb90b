import { kv, type Model } from 'porcupine-ts';
import { expect, test } from 'vitest';
import type { Op } from '../../history/op.ts';
import { caseCount } from '../../testing/same-draws.ts';
import { OperationPairing } from '../linearizable/operations.ts';
import { storeHistory } from '../sessions/testing/histories.ts';
import { runCheckerOnHistory } from '../testing/judge.ts';
import type { CheckResult } from '../types.ts';
import { decideAsTransactions } from './as-transactions.ts';
import { SequentialConsistencyChecker } from './sequential.ts';

const model = kv() as Model;
const shape = { operations: 12, clients: 3, keys: 2, areSets: false, repeats: false, lag: 0.3, errors: 0.1 };
const check = (ops: readonly Op[]): CheckResult =>
  runCheckerOnHistory(new SequentialConsistencyChecker(model), ops);

test(
  'the engine agrees with the search, and its conflict is a violation by itself',
  { tags: ['drawn'] },
  () => {
    const verdicts = new Set<string>();
    for (let seed = 0; seed < caseCount(1500); seed++) {
      const ops = [...storeHistory(seed, { ...shape, repeats: seed % 3 === 0 })];
      const found = decideAsTransactions(runCheckerOnHistory(new OperationPairing(model), ops), {});
      if (found === undefined) continue;
      verdicts.add(found.verdict);
      expect(found.verdict, `seed ${seed}`).toBe(check(ops).verdict);
      if (found.verdict === 'valid' || found.conflict === undefined) continue;

      const kept = found.conflict.map((start) =>
        ops.find(({ index, process }) => index > start && process === ops[start]!.process),
      );
      const fewer = ops.map((op): Op =>
        op.f === 'get' && op.type === 'ok' && !kept.includes(op) ? { ...op, type: 'fail' } : op,
      );
      expect(check(fewer).verdict, `seed ${seed}`).toBe('invalid');
    }
    expect(verdicts.size).toBe(2);
  },
);

test('a larger history goes to the engine', () => {
  const result = check([...storeHistory(1, { ...shape, operations: 400, keys: 20 })]);
  expect(result).toMatchObject({ verdict: 'invalid', details: { by: 'transactions' } });
});
