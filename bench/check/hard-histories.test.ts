/** Histories that `jit` alone does not decide. The memory limit ends a search that fails. */
import { expect, test } from 'vitest';
import { ILLEGAL, models, type Model } from 'porcupine-ts';
import { detailsOf } from '../../checkers/details.ts';
import {
  LinearizabilityChecker,
  type KeyDetails,
  type LinearizableOptions,
} from '../../checkers/linearizable/linearizable.ts';
import type { Op } from '../../history/op.ts';
import { FAMILIES, hardHistory, type HardSettings } from './hard-histories.ts';

async function check(
  model: Model,
  history: readonly Op[],
  options: LinearizableOptions = {},
): Promise<readonly KeyDetails[]> {
  const checker = new LinearizabilityChecker(model, { memory: 2 ** 27, ...options });
  for (const op of history) checker.push(op);
  return detailsOf([await checker.finish()], 'linearizable')!.keys;
}

async function checkFamily(settings: Omit<HardSettings, 'seed'>): Promise<KeyDetails> {
  const [key] = await check(
    models[FAMILIES[settings.family].model]!.make(),
    hardHistory({ ...settings, seed: 1 }),
  );
  return key!;
}

test(
  'a violation after 1,800 operations is found in a window, and proved with a few',
  { tags: ['deep'] },
  async () => {
    const { verdict, algorithm, counterexample } = await checkFamily({
      family: 'cas',
      clients: 5,
      timeouts: 5,
      violation: 'flip',
    });
    expect(verdict).toBe('invalid');
    expect(algorithm.why).toContain('window');
    expect(counterexample!.operations.length).toBeLessThan(10);
    expect(counterexample!.confirmed).toBe(true);
  },
);

test('a stale read of a set with 100 clients has a minimal proof', { tags: ['deep'] }, async () => {
  const { counterexample } = await checkFamily({
    family: 'set',
    clients: 100,
    timeouts: 20,
    violation: 'stale',
  });
  expect(counterexample!.minimal).toBe(true);
  expect(counterexample!.operations.length).toBeLessThan(10);
});

test('a priority queue with 100 clients and timeouts needs no search', async () => {
  const key = await checkFamily({ family: 'priority', clients: 100, timeouts: 20 });
  expect(key).toMatchObject({ verdict: 'valid', algorithm: { name: 'distinct' } });
});

test('a model without hints is decided despite many timeouts', { tags: ['deep'] }, async () => {
  const model: Model<number, { f: string }, { value: { version: number } }> = {
    name: 'versions',
    init: () => 0,
    step(version, { f }, output) {
      const next = f === 'read' ? version : version + 1;
      return (output?.value.version ?? next) === next ? next : ILLEGAL;
    },
  };
  const [key] = await check(
    model as Model,
    hardHistory({ family: 'versioned', clients: 5, timeouts: 20, seed: 1 }),
  );
  expect(key!.verdict).toBe('valid');
});

test.each([
  [true, ['a']],
  [false, ['a', 'b', 'c']],
])('with showsOneKey: %s, the keys with a proof are %j', async (showsOneKey, proved) => {
  const history = ['a', 'b', 'c'].flatMap((key, i): Op[] => [
    { index: 2 * i, time: 2 * i, process: 0, type: 'invoke', f: 'read', key },
    { index: 2 * i + 1, time: 2 * i + 1, process: 0, type: 'ok', f: 'read', key, value: 1 },
  ]);
  const keys = await check(models['register']!.make(), history, { showsOneKey });
  expect(keys.map(({ verdict }) => verdict)).toEqual(['invalid', 'invalid', 'invalid']);
  expect(keys.filter(({ counterexample }) => counterexample).map(({ key }) => key)).toEqual(proved);
});
