/**
 * Tests histories as large as those of real runs. A correct store's history is valid however many outcomes are unknown,
 * and one stale read makes it invalid. The generous time limits only catch an exponential search.
 */
import { describe, expect, test } from 'vitest';
import { checkOperations } from './check.ts';
import { kv } from './models/kv.ts';
import { simulate, injectStaleRead, type SimulationSettings } from './testing/simulate.ts';
import { measureCheck } from './testing/speed.ts';

const PLAIN_WEIGHTS = { get: 5, put: 3, cas: 2, append: 0, delete: 0 };
const DELETE_WEIGHTS = { get: 5, put: 3, cas: 2, append: 0, delete: 1 };
const APPEND_WEIGHTS = { get: 5, put: 2, cas: 1, append: 2, delete: 0 };
const LONG_TIMEOUT = { timeout: 300_000 };

const CASES: readonly (readonly [name: string, options: Omit<SimulationSettings, 'seed'>])[] = [
  [
    '10 clients, 10 keys',
    { operations: 20_000, clients: 10, keys: 10, weights: PLAIN_WEIGHTS, unknownOutcomeShare: 0 },
  ],
  [
    '50 clients, 10 keys, unknown outcomes',
    { operations: 20_000, clients: 50, keys: 10, weights: PLAIN_WEIGHTS, unknownOutcomeShare: 0.05 },
  ],
  [
    '50 clients, 10 keys, unknown outcomes in bursts',
    {
      operations: 20_000,
      clients: 50,
      keys: 10,
      weights: PLAIN_WEIGHTS,
      unknownOutcomeShare: 0.05,
      bursts: true,
    },
  ],
  [
    '20 clients, 1 key, unknown outcomes',
    { operations: 5000, clients: 20, keys: 1, weights: PLAIN_WEIGHTS, unknownOutcomeShare: 0.05 },
  ],
  [
    'deletes',
    { operations: 10_000, clients: 20, keys: 10, weights: DELETE_WEIGHTS, unknownOutcomeShare: 0.02 },
  ],
  [
    'appends',
    { operations: 10_000, clients: 20, keys: 10, weights: APPEND_WEIGHTS, unknownOutcomeShare: 0.02 },
  ],
  [
    'few values',
    { operations: 5000, clients: 10, keys: 5, weights: PLAIN_WEIGHTS, unknownOutcomeShare: 0.02, values: 5 },
  ],
];

describe.each(CASES)('%s', (_, options) => {
  test.each([1, 2, 3])(
    'a generated history of a correct store is valid (seed %i)',
    { tags: ['deep'] },
    (seed) => {
      const { verdict, partitions } = checkOperations(kv(), simulate({ ...options, seed }), LONG_TIMEOUT);
      expect(partitions.filter((partition) => partition.verdict !== 'valid')).toEqual([]);
      expect(verdict).toBe('valid');
    },
  );
});

describe.each(CASES.filter(([, { weights, values }]) => weights === PLAIN_WEIGHTS && values === undefined))(
  '%s',
  (_, options) => {
    test.each([0.1, 0.5, 0.9])(
      'a stale read at fraction %d of a generated history is found, with a counterexample',
      { tags: ['deep'] },
      (part) => {
        const history = injectStaleRead(simulate({ ...options, seed: 4 }), part)!;
        const { verdict, partitions } = checkOperations(kv(), history, {
          ...LONG_TIMEOUT,
          counterexample: true,
        });
        expect(verdict).toBe('invalid');
        const { counterexample } = partitions.find((partition) => partition.verdict === 'invalid')!;
        expect(counterexample).toMatchObject({ minimal: true, confirmed: true });
        expect(counterexample!.operations.length).toBeLessThan(30);
      },
    );
  },
);

test('the cost of checking a chain of appends is linear in the appended data', { tags: ['deep'] }, () => {
  const APPEND_ONLY = { get: 0, put: 0, cas: 0, append: 1, delete: 0 };
  const history = simulate({
    seed: 1,
    operations: 20_000,
    clients: 5,
    keys: 1,
    weights: APPEND_ONLY,
    unknownOutcomeShare: 0,
  });
  expect(checkOperations(kv(), history, { timeout: 300_000, memory: 100_000_000 }).verdict).toBe('valid');
});

test('a line of the linearizability benchmark shows the verdict, the times and the memory', () => {
  const history = simulate({
    seed: 1,
    operations: 10,
    clients: 2,
    keys: 1,
    weights: PLAIN_WEIGHTS,
    unknownOutcomeShare: 0,
  });
  expect(measureCheck('tiny', history)).toMatch(
    /^tiny: +10 ops, 0 unknown +valid +\d+ ms +\d+ ms CPU +\+-?\d+ MB peak \d+ MB$/,
  );
});
