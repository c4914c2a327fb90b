import { kv, type Model } from 'porcupine-ts';
import { expect, test } from 'vitest';
import type { Op } from '../../history/op.ts';
import { caseCount } from '../../testing/same-draws.ts';
import { OperationPairing } from '../linearizable/operations.ts';
import { storeHistory } from '../sessions/testing/histories.ts';
import { runCheckerOnHistory } from '../testing/judge.ts';
import { parseOps } from '../testing/ops.ts';
import type { CheckResult } from '../types.ts';
import { decideAsTransactions } from './as-transactions.ts';
import { partsAround } from './parts.ts';
import { SequentialConsistencyChecker } from './sequential.ts';

const model = kv() as Model;
const shape = { operations: 12, clients: 3, keys: 2, areSets: false, repeats: false, lag: 0.3, errors: 0.1 };
const LIMITS = { timeout: 60_000 };
const check = (ops: readonly Op[]): CheckResult =>
  runCheckerOnHistory(new SequentialConsistencyChecker(model), ops);

test(
  'the engine agrees with the search, and its conflict is a violation by itself',
  { tags: ['drawn'] },
  () => {
    const verdicts = new Set<string>();
    for (let seed = 0; seed < caseCount(1500); seed++) {
      const ops = [...storeHistory(seed, { ...shape, repeats: seed % 3 === 0 })];
      const found = decideAsTransactions(runCheckerOnHistory(new OperationPairing(model), ops), LIMITS);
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

test('a larger history goes to the engine, unless the order of one client decides', () => {
  const result = check([...storeHistory(1, { ...shape, operations: 400, keys: 20 })]);
  expect(result).toMatchObject({ verdict: 'invalid', details: { by: 'client order' } });

  const crossed = parseOps(
    ['x', 'y']
      .map(
        (key, at) =>
          `0 9${at} invoke put ${key} 1\n0 9${at} ok put ${key}\n0 9${at} invoke get ${'yx'[at]}\n0 9${at} ok get ${'yx'[at]} null`,
      )
      .join('\n'),
  );
  const ops = [...crossed, ...storeHistory(1, { ...shape, operations: 400, lag: 0, errors: 0 })];
  expect(check(ops.map((op, index) => ({ ...op, index, time: index })))).toMatchObject({
    verdict: 'invalid',
    details: { by: 'transactions' },
  });
});

test('no part of a linearizable history is a violation', { tags: ['drawn'] }, () => {
  let parts = 0;
  for (let seed = 0; seed < caseCount(200); seed++) {
    const long = { ...shape, operations: 1500, keys: 1 + (seed % 20), lag: 0, repeats: seed % 3 === 0 };
    const operations = runCheckerOnHistory(new OperationPairing(model), [...storeHistory(seed, long)]);
    const suspect = operations.at((seed * 37) % operations.length).id;
    parts += [...partsAround(operations, suspect)].length;
    expect(decideAsTransactions(operations, LIMITS, suspect)?.verdict, `seed ${seed}`).not.toBe('invalid');
  }
  expect(parts).toBeGreaterThan(0);
});

test('in a long history, a client that misses its own write is shown by reads of that key alone', () => {
  const ops = [...storeHistory(1, { ...shape, operations: 5000, keys: 10, lag: 0, errors: 0 })];
  const own = [
    ['put', -1],
    ['put', -2],
    ['get', -1],
  ].flatMap(([f, value], at) =>
    (['invoke', 'ok'] as const).map((type, end) => {
      const index = ops.length + 2 * at + end;
      return { index, time: index * 1e6, process: 99, type, f, key: 'k0', value } as Op;
    }),
  );
  expect(check(ops).verdict).toBe('valid');
  expect(check([...ops, ...own])).toMatchObject({
    verdict: 'invalid',
    details: {
      operations: expect.toSatisfy((count) => count > 4000),
      conflict: [{ invoke: own[4]!.index, key: 'k0' }],
    },
  });
});
