/**
 * Tests the counterexamples of every model: the needed operations contradict each other regardless of which other
 * operations took effect, and no longer do so if any one is removed.
 */
import { describe, expect, test } from 'vitest';
import { checkOperations } from '../check.ts';
import type { Operation } from '../model.ts';
import { models } from '../models/models.ts';
import { modelOf, randomHistory } from '../testing/histories.ts';
import { whyNotMinimal } from '../testing/minimal.ts';
import { Random } from '../testing/random.ts';

const HISTORY_COUNT = 300;

describe.each(Object.keys(models))('%s', (name) => {
  test(
    'a counterexample is invalid, and becomes valid if any operation is removed',
    { tags: ['deep'] },
    () => {
      const model = modelOf(name);
      const random = new Random(7);
      let violations = 0;
      for (let i = 0; i < HISTORY_COUNT; i++) {
        const history = randomHistory(name, random, 7);
        const { partitions } = checkOperations(model, history, { counterexample: true });
        const parts = model.partition?.(history) ?? [{ label: '', operations: history }];
        for (const [at, partition] of partitions.entries()) {
          if (partition.verdict !== 'invalid') continue;
          violations++;
          expect(whyNotMinimal(model, parts[at]!.operations, partition)).toBeUndefined();
        }
      }
      expect(violations).toBeGreaterThan(HISTORY_COUNT / 20);
    },
  );
});

describe('a violation at the end of a long history shows in two operations', () => {
  const numbers = Array.from({ length: 300 }, (_, i) => i);
  /** Builds a history in which no operations overlap. */
  const sequence = (
    steps: readonly (readonly [f: string, value?: unknown, answer?: unknown])[],
  ): Operation[] =>
    steps.map(([f, value, answer], id) => ({
      id,
      process: id % 3,
      input: { f, ...(value !== undefined && { value }) },
      output: answer === undefined ? {} : { value: answer },
      call: 2 * id,
      return: 2 * id + 1,
    }));

  test.each<[string, Operation[], number[]]>([
    [
      'mutex',
      sequence([...numbers.flatMap(() => [['acquire'], ['release']] as const), ['acquire'], ['acquire']]),
      [600, 601],
    ],
    [
      'fenced-mutex',
      sequence([
        ...numbers.flatMap((token) => [['acquire', undefined, token], ['release']] as const),
        ['acquire', undefined, 300],
        ['acquire', undefined, 301],
      ]).map((operation) => ({
        ...operation,
        input: { ...(operation.input as object), process: Math.ceil((operation.id - 1) / 2) % 3 },
      })),
      [600, 601],
    ],
    [
      'set',
      sequence([
        ...numbers.map((value) => ['add', value] as const),
        ['read', undefined, numbers.filter((value) => value !== 100)],
      ]),
      [100, 300],
    ],
    [
      'fifo-queue',
      sequence([
        ...numbers.map((value) => ['enqueue', value] as const),
        ...numbers
          .slice(0, 200)
          .flatMap((value) => (value === 100 ? [] : [['dequeue', undefined, value] as const])),
      ]),
      [100, 400],
    ],
  ])(
    'a violation at the end of a long history has a counterexample of two operations: %s',
    (name, history, needed) => {
      const { partitions } = checkOperations(models[name]!.make(), history, { counterexample: true });
      const { operations, minimal } = partitions[0]!.counterexample!;
      expect(minimal).toBe(true);
      expect(operations.flatMap((operation) => (operation.needed ? [operation.id] : []))).toEqual(needed);
    },
  );
});

test('a wrongly failed cas after a long history has a counterexample of two operations, despite earlier unknown outcomes', () => {
  const step = (id: number, input: object, output?: object): Operation => {
    const end = output === undefined ? Infinity : 2 * id + 1;
    return { id, process: id, call: 2 * id, return: end, input, output };
  };
  const history = Array.from({ length: 600 }, (_, id) => {
    if (id % 50 === 25) return step(id, { f: 'cas', value: [-id, id] });
    return id % 2 === 0
      ? step(id, { f: 'put', value: id }, {})
      : step(id, { f: 'cas', value: [id - 1, id] }, { ok: true });
  });
  history.push(
    step(600, { f: 'put', value: 600 }, {}),
    step(601, { f: 'cas', value: [600, 601] }, { ok: false }),
  );
  const [partition] = checkOperations(modelOf('kv'), history, { counterexample: true }).partitions;
  const needed =
    partition!.verdict === 'invalid' && partition!.counterexample?.operations.filter((one) => one.needed);
  expect(needed).toMatchObject([{ id: 600 }, { id: 601 }]);
});
