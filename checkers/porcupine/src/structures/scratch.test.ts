import { expect, test } from 'vitest';
import { ScratchArena, runWithScratchArena } from './scratch.ts';

test('scratch arrays are zeroed and do not overlap, even beyond the reserved size', () => {
  const scratch = new ScratchArena(100);
  for (let round = 0; round < 3; round++) {
    scratch.begin();
    const arrays = [scratch.uint8(3), scratch.int32(5, -1), scratch.float64(7), scratch.int32(1000)];
    expect(arrays.map((array) => [...new Set(array)])).toEqual([[0], [-1], [0], [0]]);
    arrays.forEach((array, i) => array.fill(i + 1));
    expect(arrays.map((array) => [...new Set(array)])).toEqual([[1], [2], [3], [4]]);
  }
});

test("leaving a nested scope of the checker's scratch allocator frees its scratch arrays and leaves earlier ones untouched", () => {
  const scratch = new ScratchArena(0);
  const before = scratch.int32(10, 7);
  for (let length = 1; length < 10_000; length *= 3) scratch.withScope(() => scratch.int32(length, 9));
  expect([...new Set(before)]).toEqual([7]);
  const { generation: lease } = scratch;
  scratch.begin();
  expect(scratch.generation).not.toBe(lease);
});

test('retained scratch arrays survive later checks and allocations', () => {
  const scratch = new ScratchArena(64);
  const kept = scratch.int32(8, 3);
  scratch.retainAll();
  for (let length = 1; length < 5000; length *= 7) {
    scratch.begin();
    scratch.int32(length, 5);
    expect([...new Set(kept)]).toEqual([3]);
  }
});

test('a linearizability check nested in another gets its own scratch memory', () => {
  runWithScratchArena(1000, (outer) => {
    const numbers = outer.int32(10, 1);
    runWithScratchArena(1000, (inner) => inner.int32(200, 2));
    runWithScratchArena(1000, (inner) => inner.int32(200, 2));
    expect([...new Set(numbers)]).toEqual([1]);
  });
});
