/** @module-tag deep */
import { describe, expect, test } from 'vitest';
import { buildIdIndex, findDuplicateId, UNKNOWN_ID } from './ids.ts';
import type { Operation } from '../model.ts';
import { Random } from '../testing/random.ts';

function operationsOf(ids: readonly number[]): Operation[] {
  return ids.map((id) => ({ id, process: 0, input: 0, output: 0, call: 0, return: 1 }));
}

const random = new Random(1);
const ID_DISTRIBUTIONS: readonly (readonly [string, () => number])[] = [
  ['close together', () => random.int(100)],
  ['far apart', () => random.int(1e9) - 5e8],
  ['too far apart for whole numbers', () => random.int(2 ** 32) * 2 ** 20],
  ['no integers', () => random.fraction()],
];

describe.each(ID_DISTRIBUTIONS)('ids %s', (_, draw) => {
  test('the index of operation IDs returns the last position of a known ID, and UNKNOWN_ID for any other', () => {
    for (let run = 0; run < 500; run++) {
      const ids = Array.from({ length: random.int(20) }, draw);
      const found = buildIdIndex(operationsOf(ids));
      for (const id of [...ids, ...ids.map((id) => id + 1), draw(), ids[0]! + 0.5, NaN]) {
        expect(found.find(id)).toBe(ids.includes(id) ? ids.lastIndexOf(id) : UNKNOWN_ID);
      }
      expect(findDuplicateId(Float64Array.from(ids))).toBe(ids.find((id, i) => ids.lastIndexOf(id) !== i));
    }
  });
});
