import { kv, type Model, type Operation } from 'porcupine-ts';
import { describe, expect, test } from 'vitest';
import type { Op } from '../../history/op.ts';
import { createModelByName } from './models.ts';
import { OperationPairing, type Input, type Output, OperationReader } from './operations.ts';
import { MalformedHistoryError } from '../pairing.ts';
import { parseOps } from '../testing/ops.ts';

function pairOperations(history: readonly Op[]): ReadonlyMap<string, readonly Operation<Input, Output>[]> {
  const pairing = new OperationPairing(kv() as Model);
  for (const op of history) pairing.push(op);
  const { partitions } = pairing.finish().recording;
  return new Map(partitions.map(({ label, operations }) => [label, operations]));
}

/** Formats each operation as one line: `key: f value → output [call, return]`. */
function formatPairedOperations(history: string): string[] {
  return [...pairOperations(parseOps(history))].flatMap(([key, operations]) =>
    operations.map(({ id, input, output, call, return: end }) => {
      const value = input.value === undefined ? '' : ` ${JSON.stringify(input.value)}`;
      expect(call).toBe(id);
      return `${key}: ${input.f}${value} → ${output === undefined ? '?' : JSON.stringify(output)} [${call}, ${end}]`;
    }),
  );
}

describe('pairing', () => {
  test.each<readonly [string, string, readonly string[]]>([
    [
      'an ok operation has a known result',
      `0 0 invoke get x
       1 0 ok     get x "a"`,
      ['x: get → {"value":"a"} [0, 1]'],
    ],
    [
      'operations are ordered by index, not by time',
      `0 0 invoke put x "a"
       0 1 invoke get x
       0 0 ok     put x
       0 1 ok     get x null`,
      ['x: put "a" → {} [0, 2]', 'x: get → {"value":null} [1, 3]'],
    ],
    [
      'a result that echoes the argument is ignored',
      `0 0 invoke put x "a"
       1 0 ok     put x "a"`,
      ['x: put "a" → {} [0, 1]'],
    ],
    [
      'a failed operation is omitted',
      `0 0 invoke put x "a"
       1 0 fail   put x !not-leader
       2 0 invoke cas x ["a","b"]
       3 0 fail   cas x !not-leader`,
      [],
    ],
    [
      'a cas is an observation whether it succeeded or mismatched',
      `0 0 invoke cas x ["a","b"]
       1 0 fail   cas x !mismatch
       2 0 invoke cas x ["a","b"]
       3 0 ok     cas x`,
      ['x: cas ["a","b"] → {"ok":false} [0, 1]', 'x: cas ["a","b"] → {"ok":true} [2, 3]'],
    ],
    [
      'a mismatch of another function is not an observation',
      `0 0 invoke put x "a"
       1 0 fail   put x !mismatch`,
      [],
    ],
    [
      'info and a missing completion are unknown outcomes; such reads are omitted',
      `0 0 invoke put x "a"
       1 1 invoke put x "b"
       2 2 invoke get x
       3 3 invoke get x
       4 0 info   put x !timeout
       5 2 info   get x !timeout`,
      ['x: put "a" → ? [0, Infinity]', 'x: put "b" → ? [1, Infinity]'],
    ],
    [
      'operations are grouped by key, and those without a key form one group',
      `0 0 invoke put x 1
       1 0 ok     put x
       2 0 invoke put 2
       3 0 ok     put`,
      ['x: put 1 → {} [0, 1]', ': put 2 → {} [2, 3]'],
    ],
    [
      'the nemesis and the runner are not clients',
      `0 nemesis-0 invoke pause.start
       1 nemesis-0 ok     pause.start
       2 runner    info   final-reads`,
      [],
    ],
  ])('invocations and completions are paired into operations: %s', (_, history, expected) =>
    expect(formatPairedOperations(history)).toEqual(expected),
  );

  test('an operation built from an invocation and its completion keeps their times and their node', () => {
    const history = parseOps(`1 0 invoke put x 1
                         3 0 ok     put x @n2
                         4 0 invoke put x 2`);
    const pairing = new OperationPairing(kv() as Model);
    for (const op of history) pairing.push(op);
    const operations = pairing.finish();
    expect([0, 2].map((id) => operations.findAll(new Set([id])).get(id))).toMatchObject([
      { input: { value: 1 }, invokedAt: 1e6, completedAt: 3e6, node: 'n2' },
      { input: { value: 2 }, invokedAt: 4e6, completedAt: null, node: null },
    ]);
    expect(operations.findAll(new Set([1])).size).toBe(0);
  });
});

describe('a malformed history is rejected, naming the op', () => {
  test.each<readonly [string, string, number, string]>([
    [
      'a completion without an invocation',
      '0 0 ok get x 1',
      0,
      'process 0 completes an operation that it did not invoke',
    ],
    [
      'two completions',
      `0 0 invoke put x 1
       1 0 ok     put x
       2 0 ok     put x`,
      2,
      'process 0 completes an operation that it did not invoke',
    ],
    [
      'two open invocations of a process',
      `0 0 invoke put x 1
       1 0 invoke put x 2`,
      1,
      'process 0 invokes while its op 0 is open',
    ],
    [
      'an invocation after an info',
      `0 0 invoke put x 1
       1 0 info   put x
       2 0 invoke get x`,
      2,
      'process 0 invokes after an op of unknown outcome',
    ],
    [
      'a completion with a different function',
      `0 0 invoke put x 1
       1 0 ok     get x`,
      1,
      'it does not complete op 0, put',
    ],
    [
      'a completion with a different key',
      `0 0 invoke put x 1
       1 0 ok     put y`,
      1,
      'it does not complete op 0, put',
    ],
    [
      'decreasing times',
      `5 0 invoke put x 1
       4 0 ok     put x`,
      1,
      'its time is before 5000000',
    ],
  ])('pairing invocations with completions rejects a history with %s', (_, text, index, problem) => {
    const thrown = expect(() => pairOperations(parseOps(text)));
    thrown.toThrow(MalformedHistoryError);
    thrown.toThrow(`op ${index} (line ${index + 1} of the history): ${problem}`);
  });

  test('a history is rejected for decreasing indices', () => {
    const [op] = parseOps('0 0 invoke put x 1');
    expect(() => pairOperations([op!, { ...op!, process: 1 }])).toThrow('its index does not follow 0');
  });
});

test.each([
  ['owned-mutex', 'acquire', { f: 'acquire', process: 3 }],
  ['owned-mutex', 'acquire x 1', { f: 'acquire', process: 3, key: 'x', value: 1 }],
  ['mutex', 'acquire', { f: 'acquire' }],
])('the model %s receives "%s" as %j', (name, text, input) => {
  expect(
    new OperationReader(createModelByName(name)!).inputOf(parseOps(`0 3 invoke ${text}`)[0]!),
  ).toStrictEqual(input);
});

test.each([
  ['read null', 'none'],
  ['read 1', 'known'],
  ['write null', 'known'],
])('if reads of null carry no information, the outcome of "%s" is %s', (text, kind) => {
  const [invocation, completion] = parseOps(
    `0 0 invoke ${text.replace(' ', ' x ')}\n0 0 ok ${text.replace(' ', ' x ')}`,
  );
  expect(
    new OperationReader(createModelByName('register')!, 'unknown').outcomeOf(invocation!, completion!).kind,
  ).toBe(kind);
});

test('a model is created by its name, with its initial value', () => {
  expect(
    ['etcd', 'kv', 'counter', 'absent'].map((name) => createModelByName(name, { initial: 5 })?.name),
  ).toEqual(['etcd', 'kv', 'counter', undefined]);
  expect(createModelByName('kv', { initial: 5 })!.init()).toBe(5);
});
