import { expect, test } from 'vitest';
import { Random } from '../testing/random.ts';
import { EMPTY_SET, InternedBitSets } from './sets.ts';

test.each([1, 32, 33, 200, 5000])('equal sets of numbers below %i are interned to the same ID', (size) => {
  const sets = new InternedBitSets(size);
  const random = new Random(size);
  const numbers = new Map<string, number>([['', EMPTY_SET]]);
  const createdSets: { readonly items: ReadonlySet<number>; readonly id: number }[] = [
    { items: new Set(), id: EMPTY_SET },
  ];
  for (let i = 0; i < 300; i++) {
    const from = createdSets[random.int(createdSets.length)]!;
    const item = random.int(size);
    const items = new Set([...from.items, item]);
    const id = sets.add(from.id, item);
    const key = [...items].sort((a, b) => a - b).join();
    expect(id).toBe(numbers.get(key) ?? id);
    numbers.set(key, id);
    createdSets.push({ items, id });
  }
  expect(new Set(numbers.values()).size).toBe(numbers.size);
  const mismatch = createdSets.find((a) =>
    createdSets.some((b) => sets.isSubset(a.id, b.id) !== [...a.items].every((item) => b.items.has(item))),
  );
  expect(mismatch).toBeUndefined();
});
