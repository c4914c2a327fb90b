import { expect, test } from 'vitest';
import type { Json } from '../../history/op.ts';
import { parseResult } from './mapreduce-result.ts';

const part = { partition: 0, length: 2, crc: 7, text: 'a\n' };
const counters = { lines: 1, pairs: 2, keys: 3, out: 4 };

test('a complete result is read', () => {
  expect(parseResult({ parts: [part], counters })).toEqual({ kind: 'output', parts: [part], counters });
});

test.each<{ [field: string]: Json }>([
  { parts: null },
  { counters: null },
  { parts: [null] },
  ...Object.keys(part).map((field) => ({ parts: [{ ...part, [field]: true }] })),
  ...Object.keys(counters).map((name) => ({ counters: { ...counters, [name]: '1' } })),
])('a result with %j is malformed', (change) => {
  expect(parseResult({ parts: [part], counters, ...change })).toBeUndefined();
});
