import { expect, test } from 'vitest';
import { workloads } from './index.ts';
import { objectTypeOf, objectTypeResolver } from './object-type.ts';

test("a workload's data type is derived from the model or the checks, not from the workload's name", () => {
  const names = ['kv', 'register', 'set', 'counter', 'queue', 'lock', 'bank'];
  const types = names.map((name) => objectTypeOf({ ...workloads[name]!, name: './mine.js' }));
  expect(types).toEqual(['kv', 'kv', 'set', 'counter', 'queue', 'lock', 'bank']);
});

test('transactions without a declared type are treated as list transactions after the first append', () => {
  const typeOf = objectTypeResolver({ ...workloads['list-append']!, object: undefined });
  const read = { f: 'txn', value: [['r', 'k1', null]] };
  const append = { f: 'txn', value: [['append', 'k1', 1]] };
  expect([read, append, read].map(typeOf)).toEqual(['registers', 'lists', 'lists']);
});
