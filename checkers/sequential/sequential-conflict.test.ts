import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { smallestConflict } from './sequential-conflict.ts';

const operationNumbers = Array.from({ length: 20 }, (_, n) => n);
/** The contradictory sets: a subset of the operations is contradictory if it contains any of them completely. */
const conflicts = fc.array(fc.uniqueArray(fc.nat(19), { minLength: 1, maxLength: 5 }), {
  minLength: 1,
  maxLength: 4,
});

test('the set of conflicting operations that the sequential-consistency check reports is contradictory and minimal', async () => {
  await fc.assert(
    fc.property(conflicts, (sets) => {
      const contradict = (keptItems: ReadonlySet<number>): boolean =>
        sets.some((set) => set.every((one) => keptItems.has(one)));
      const found = smallestConflict(operationNumbers, contradict);
      expect(contradict(new Set(found))).toBe(true);
      for (const one of found) {
        expect(contradict(new Set(found.filter((other) => other !== one)))).toBe(false);
      }
    }),
  );
});

test('the sequential-consistency check finds a small set of conflicting operations among many with few searches', () => {
  let callCount = 0;
  const manyItems = Array.from({ length: 10_000 }, (_, n) => n);
  const found = smallestConflict(manyItems, (keptItems) => {
    callCount++;
    return [7, 5000, 9999].every((one) => keptItems.has(one));
  });
  expect(found).toEqual([9999, 5000, 7]);
  expect(callCount).toBeLessThan(50);
});

test('the sequential-consistency check reports an empty conflict set if the operations that it must keep already conflict', () => {
  expect(smallestConflict(operationNumbers, () => true)).toEqual([]);
});

test('the sequential-consistency check keeps what it has found if its budget ends', () => {
  let calls = 2;
  const found = smallestConflict(operationNumbers, (kept) => (calls-- > 0 ? kept.has(3) : undefined));
  expect(found).toEqual(operationNumbers.slice(0, 10));
});
