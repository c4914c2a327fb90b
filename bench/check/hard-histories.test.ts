/** Histories that `jit` alone does not decide. The memory limit ends a search that fails. */
import { expect, test } from 'vitest';
import { ILLEGAL, models, type Model } from 'porcupine-ts';
import { detailsOf } from '../../checkers/details.ts';
import {
  LinearizabilityChecker,
  type KeyDetails,
  type LinearizableOptions,
} from '../../checkers/linearizable/linearizable.ts';
import type { Json, Op } from '../../history/op.ts';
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

test.each([
  ['counter', ['read', 'add', 'read']],
  ['set-removes', ['add', 'read']],
] as const)(
  'a stale read of a %s after many timeouts is the marked operation of a short proof',
  async (family, functions) => {
    const { counterexample } = await checkFamily({ family, clients: 5, timeouts: 5, violation: 'stale' });
    const { operations, blocked, confirmed } = counterexample!;
    expect(operations.map(({ f }) => f)).toEqual(functions);
    const [anchor] = operations;
    const read = operations.at(-1)!;
    expect(read.invoke).toBe(blocked);
    if (family === 'counter') expect(read.result).toBe(anchor!.result);
    else expect(read.result).not.toContain(anchor!.value);
    expect(confirmed).toBe(true);
  },
);

test.each([1, 2, 3])(
  'a stale read of a versioned register is marked, not a later write (seed %i)',
  async (seed) => {
    const history = hardHistory({ family: 'versioned', clients: 5, timeouts: 5, seed }).map(asVersionPair());
    const reads = history.filter(({ f, type }) => f === 'read' && type === 'ok');
    const stale = Object.assign(reads[800]!, { value: reads[780]!.value });

    const [key] = await check(models['versioned-register']!.make(), history);
    const { operations, blocked } = key!.counterexample!;
    expect(operations.find(({ invoke }) => invoke === blocked)!.complete).toBe(stale.index);
    expect(operations.length).toBeLessThan(4);
  },
);

/** Converts ops of the family `versioned` to those of the built-in model. */
function asVersionPair(): (op: Op) => Op {
  const argumentOf = new Map<Op['process'], Json>();
  return (op) => {
    if (op.type === 'invoke') argumentOf.set(op.process, op.value ?? null);
    const argument = argumentOf.get(op.process)!;
    const { version = null, value = null } =
      op.type === 'ok' ? (op.value as { version: number; value: Json }) : {};
    return { ...op, f: op.f === 'swap' ? 'cas' : op.f, value: [version, op.f === 'read' ? value : argument] };
  };
}

test('a peek at the tail of a long queue is found despite dequeues that timed out', async () => {
  const history = hardHistory({ family: 'queue', clients: 5, timeouts: 5, seed: 1 });
  const peek = [
    { f: 'enqueue', value: 0 },
    { f: 'enqueue', value: 1 },
    { f: 'peek', value: 1 },
    { f: 'peek', value: 0 },
  ].flatMap((call, i) =>
    (['invoke', 'ok'] as const).map((type, j): Op => {
      const index = history.length + 2 * i + j;
      return {
        index,
        time: index * 1e6,
        process: 9999,
        type,
        ...(type === 'invoke' && call.f === 'peek' ? { f: 'peek' } : call),
      };
    }),
  );
  const [key] = await check(models['fifo-queue']!.make(), [...history, ...peek], {
    explain: false,
    longest: false,
  });
  expect(key).toMatchObject({ verdict: 'invalid', algorithm: { name: 'distinct' } });
});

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
