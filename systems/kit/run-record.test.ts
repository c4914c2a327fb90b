import { expect, test } from 'vitest';
import type { Json } from '../contract.ts';
import { encodeJson } from './json-records.ts';
import { encodeEntriesRecord } from './run-record.ts';

test('the log record cache reuses the encoding of an identical batch of entries, and never that of a different one', () => {
  const runs: readonly (readonly Json[])[] = [
    [[1, ['put', 1, 'a']]],
    [[1, ['put', 1, 'b']]],
    [[2, ['put', 1, 'b']]],
    [[2, null]],
    [
      [2, null],
      [2, null],
    ],
    [[2, { a: 1 }]],
    [[2, { a: 2 }]],
  ];
  // Both indexes map to the same slot of the cache.
  for (const from of [9, 17])
    for (const entries of runs)
      expect(encodeEntriesRecord(from, entries)).toEqual(encodeJson({ from, entries }));
  const entries = [[3, ['put', 1, 'c']]];
  expect(encodeEntriesRecord(9, structuredClone(entries))).toBe(encodeEntriesRecord(9, entries));
});
