import { expect, it } from 'vitest';
import { Random } from '../testing/random.ts';
import { EMPTY_MULTISET, MultisetTable } from './spent.ts';

/** Arbitrary class numbers, some of them far apart. */
const CLASS_NUMBERS = [0, 1, 2, 3, 7, 1000, 90_000];

function multisetKeyOf(steps: readonly number[]): string {
  return [...steps].sort((a, b) => a - b).join();
}

it('two multisets are interned to the same ID exactly when they are equal, in any order', () => {
  const random = new Random(1);
  const table = new MultisetTable();
  const ids = new Map<string, number>([['', EMPTY_MULTISET]]);
  for (let walk = 0; walk < 2000; walk++) {
    const steps: number[] = [];
    let id = EMPTY_MULTISET;
    for (let i = random.int(8); i >= 0; i--) {
      const classNumber = CLASS_NUMBERS[random.int(CLASS_NUMBERS.length)]!;
      id = table.addOperation(id, classNumber);
      steps.push(classNumber);
      const multiset = multisetKeyOf(steps);
      expect(ids.get(multiset) ?? id, multiset).toBe(id);
      ids.set(multiset, id);
    }
  }
  expect(new Set(ids.values()).size).toBe(ids.size);
});

it('the subset test of two multisets agrees with their contents', { tags: ['deep'] }, () => {
  const random = new Random(2);
  const table = new MultisetTable();
  const walks = Array.from({ length: 120 }, () => {
    const counts = new Map<number, number>();
    let id = EMPTY_MULTISET;
    for (let i = random.int(7); i > 0; i--) {
      const classNumber = CLASS_NUMBERS[random.int(4)]!;
      id = table.addOperation(id, classNumber);
      counts.set(classNumber, (counts.get(classNumber) ?? 0) + 1);
    }
    return { id, counts };
  });
  for (const subset of walks) {
    for (const superset of walks) {
      const isSubset = [...subset.counts].every(
        ([classNumber, count]) => (superset.counts.get(classNumber) ?? 0) >= count,
      );
      expect(table.isSubset(subset.id, superset.id)).toBe(isSubset);
    }
  }
});
