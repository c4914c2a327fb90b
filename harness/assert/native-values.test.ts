import { ILLEGAL, type Model } from 'porcupine-ts';
import { expect, test } from 'vitest';
import type { GivenOp } from './given-history.ts';
import { judgeHistory } from './linearizable.ts';

const writeThenReadHistory = (written: unknown, read: unknown, f = 'write'): readonly GivenOp[] => [
  { process: 0, type: 'invoke', f, value: written },
  { process: 0, type: 'ok', f },
  { process: 1, type: 'invoke', f: 'read' },
  { process: 1, type: 'ok', f: 'read', value: read },
];
const OPTIONS = { keepIn: false } as const;

test.each<[string, unknown, unknown, unknown]>([
  ['Set', new Set([1, 2]), new Set([2, 1]), new Set([1])],
  ['Map', new Map([[1, 'a']]).set(2, 'b'), new Map([[2, 'b']]).set(1, 'a'), new Map([['1', 'a']])],
  ['Buffer', Buffer.from('ab'), new Uint8Array([97, 98]), Buffer.from('ac')],
  ['Date', new Date(5), new Date(5), new Date(6)],
  ['bigint', 2n ** 64n, 2n ** 64n, 2n ** 64n + 1n],
])('a recorded %s is compared by its content', async (_, written, equalValue, other) => {
  expect((await judgeHistory(writeThenReadHistory(written, equalValue), 'register', OPTIONS)).verdict).toBe(
    'valid',
  );
  const { verdict, message } = await judgeHistory(writeThenReadHistory(written, other), 'register', OPTIONS);
  expect(verdict).toBe('invalid');
  expect(message).not.toContain('"#');
});

test('in a history passed to an assertion, a set may be read as a Set, and a counter as a bigint', async () => {
  expect((await judgeHistory(writeThenReadHistory(1, new Set([1]), 'add'), 'set', OPTIONS)).verdict).toBe(
    'valid',
  );
  expect((await judgeHistory(writeThenReadHistory(2n, 2n, 'add'), 'counter', OPTIONS)).verdict).toBe('valid');
});

test('a custom model receives values with their recorded JavaScript types', async () => {
  const sum: Model<bigint, { f: string; value?: bigint }, { value?: Set<bigint> }> = {
    name: 'sum',
    init: () => 0n,
    step: (state, { f, value }, output) =>
      f === 'add' ? state + value! : (output?.value?.has(state) ?? true) ? state : ILLEGAL,
  };
  const verdictOf = async (read: bigint): Promise<string> =>
    (await judgeHistory(writeThenReadHistory(2n, new Set([read]), 'add'), sum as Model, OPTIONS)).verdict;
  expect([await verdictOf(2n), await verdictOf(3n)]).toEqual(['valid', 'invalid']);
});

test('a history value of an unsupported type is rejected, and the error names it', async () => {
  await expect(judgeHistory(writeThenReadHistory(/a/, 1), 'register', OPTIONS)).rejects.toThrow(
    /op 0: value: .*found \/a\//,
  );
});
