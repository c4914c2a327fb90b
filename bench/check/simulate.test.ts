/** @module-tag deep */
import { describe, expect, test } from 'vitest';
import {
  checkOperations,
  kv,
  register,
  verifyWitness,
  ILLEGAL,
  type Model,
  type Operation,
} from 'porcupine-ts';
import type { Input, Output } from '../../checkers/linearizable/operations.ts';
import { OperationPairing } from '../../checkers/linearizable/operations.ts';
import type { Op } from '../../history/op.ts';
import { simulate, type TrafficSettings } from './simulate.ts';
import { injectStaleRead } from './stale-read.ts';

const REGISTER_WEIGHTS = { read: 2, write: 1, cas: 1 };
const KV_WEIGHTS = { get: 5, put: 2, append: 2, cas: 1 };
const BASE_SETTINGS = { clients: 4, keys: 1, values: 'unique', unknownOutcomeFraction: 0.1 } as const;

const TRAFFIC_SETTINGS_BY_NAME: Readonly<Record<string, Omit<TrafficSettings, 'seed' | 'operations'>>> = {
  'a register of unique values': { ...BASE_SETTINGS, weights: REGISTER_WEIGHTS },
  'a register of few values': { ...BASE_SETTINGS, weights: REGISTER_WEIGHTS, values: 3 },
  'a store': { ...BASE_SETTINGS, weights: { get: 2, put: 1, cas: 1 }, keys: 3 },
  'a store with appends': { ...BASE_SETTINGS, weights: KV_WEIGHTS, keys: 2 },
};

const modelOf = ({ weights }: { weights: TrafficSettings['weights'] }): Model =>
  ('get' in weights ? kv() : register()) as Model;

function partitionsOf(history: Iterable<Op>): ReadonlyMap<string, readonly Operation<Input, Output>[]> {
  const pairing = new OperationPairing(kv() as Model);
  for (const op of history) pairing.push(op);
  const { partitions } = pairing.finish().recording;
  return new Map(partitions.map(({ label, operations }) => [label, operations]));
}

/** Brute-force linearizability: returns whether some legal order of the operations respects real time. */
function isLinearizable(model: Model, left: readonly Operation[], state = model.init()): boolean {
  if (left.every((operation) => operation.return === Infinity)) return true;
  const deadline = Math.min(...left.map((operation) => operation.return));
  return left.some((operation) => {
    if (operation.call > deadline) return false;
    const next = model.step(state, operation.input, operation.output);
    return (
      next !== ILLEGAL &&
      isLinearizable(
        model,
        left.filter((other) => other !== operation),
        next,
      )
    );
  });
}

const formatHistory = (history: readonly Op[]): string => history.map((op) => JSON.stringify(op)).join('\n');
const listSeeds = (count: number): readonly number[] => Array.from({ length: count }, (_, seed) => seed);

describe.each(Object.entries(TRAFFIC_SETTINGS_BY_NAME))('generated histories of %s', (_, traffic) => {
  test('in a generated history, the order in which operations took effect is a linearization', () => {
    for (const seed of listSeeds(20)) {
      const applied: number[] = [];
      const history = [...simulate({ ...traffic, seed, operations: 400 }, (index) => applied.push(index))];
      for (const [key, operations] of partitionsOf(history)) {
        const ids = new Set(operations.map(({ id }) => id));
        const witness = applied.filter((index) => ids.has(index));
        expect(verifyWitness(modelOf(traffic), operations, witness), `seed ${seed}, ${key}`).toBeUndefined();
      }
    }
  });

  test('short generated histories are linearizable according to brute force', () => {
    for (const seed of listSeeds(200)) {
      const history = [...simulate({ ...traffic, seed, operations: 10, unknownOutcomeFraction: 0.2 })];
      for (const operations of partitionsOf(history).values()) {
        expect(isLinearizable(modelOf(traffic), operations), `seed ${seed}\n${formatHistory(history)}`).toBe(
          true,
        );
      }
    }
  });

  test('the history generator gives the same history for the same seed, and a different one for another seed', () => {
    const run = (seed: number): readonly Op[] => [...simulate({ ...traffic, seed, operations: 200 })];
    expect(run(1)).toEqual(run(1));
    expect(run(1)).not.toEqual(run(2));
  });

  test('a generated history has the requested numbers of operations, keys, functions and unknown outcomes', () => {
    const history = [...simulate({ ...traffic, seed: 1, operations: 20_000 })];
    const invocations = history.filter(({ type }) => type === 'invoke');
    expect(invocations).toHaveLength(20_000);
    expect(new Set(invocations.map(({ key }) => key)).size).toBe(traffic.keys);
    expect(new Set(invocations.map(({ f }) => f))).toEqual(new Set(Object.keys(traffic.weights)));
    const unknown = history.filter(({ type }) => type === 'info').length / 20_000;
    expect(Math.abs(unknown - traffic.unknownOutcomeFraction)).toBeLessThan(0.01);
    expect(history.map(({ index }) => index)).toEqual(history.map((_, i) => i));
  });
});

describe.each(Object.entries(TRAFFIC_SETTINGS_BY_NAME).filter(([, { values }]) => values === 'unique'))(
  'a stale read in %s',
  (_, traffic) => {
    test('a history with an injected stale read is not linearizable according to brute force', () => {
      let spoiltOnes = 0;
      for (const seed of listSeeds(300)) {
        let staleReadIndex: number | undefined;
        const valid = simulate({
          ...traffic,
          seed,
          operations: 12 * traffic.keys,
          clients: 3,
          unknownOutcomeFraction: 0.2,
        });
        const history = [...injectStaleRead(valid, 6, (index) => (staleReadIndex = index))];
        if (staleReadIndex === undefined) continue;
        spoiltOnes++;
        const partitions = partitionsOf(history);
        const key = history[staleReadIndex]!.key ?? '';
        for (const [label, operations] of partitions) {
          const message = `seed ${seed}, ${staleReadIndex}\n${formatHistory(history)}`;
          expect(isLinearizable(modelOf(traffic), operations), message).toBe(label !== key);
        }
      }
      expect(spoiltOnes).toBeGreaterThan(50);
    });

    test('injecting a stale read into a long history changes only that read', () => {
      for (const seed of listSeeds(5)) {
        const valid = [...simulate({ ...traffic, seed, operations: 2000 })];
        let staleReadIndex: number | undefined;
        const history = [...injectStaleRead(valid, 2000, (index) => (staleReadIndex = index))];
        expect(staleReadIndex).toBeGreaterThan(2000);
        expect(history.filter((op, i) => op !== valid[i]).map(({ index }) => index)).toEqual([
          staleReadIndex,
        ]);
        const operations = [...partitionsOf(history).values()].flat();
        expect(checkOperations(modelOf(traffic), operations).verdict).toBe('invalid');
      }
    });
  },
);

/** Replays the operations one at a time, in the order in which they took effect. */
test.each([
  ['a queue', { enqueue: 1, dequeue: 1 }],
  ['a set', { add: 5, read: 1 }],
])('reads of %s in a generated history return the elements in order', (_, weights) => {
  for (const seed of listSeeds(20)) {
    const applied: number[] = [];
    const traffic = { ...BASE_SETTINGS, weights, seed, operations: 200, unknownOutcomeFraction: 0 };
    const history = [...simulate(traffic, (index) => applied.push(index))];
    const operations = new Map(
      [...partitionsOf(history).values()].flat().map((operation) => [operation.id, operation]),
    );
    const inside: unknown[] = [];
    for (const id of applied) {
      const { input, output } = operations.get(id)!;
      if (input.f === 'dequeue') expect(output?.value).toBe(inside.shift() ?? null);
      else if (input.f === 'read') expect(output?.value).toEqual(inside);
      else inside.push(input.value);
    }
    expect(applied).toHaveLength(200);
  }
});
