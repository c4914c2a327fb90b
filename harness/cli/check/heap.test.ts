import { expect, test } from 'vitest';
import { heapFor } from './heap.ts';

const GB = 2 ** 30;

test('`check` raises the heap limit only for a large history, and only if memory is available', () => {
  expect(heapFor(GB / 10, 4 * GB, 24 * GB)).toBeUndefined();
  expect(heapFor(2 * GB, 4 * GB, 24 * GB)).toBe(18 * 1024);
  expect(heapFor(2 * GB, 4 * GB, 4 * GB)).toBeUndefined();
  // A process that already has the larger heap does not request another.
  expect(heapFor(20 * GB, 18 * GB, 24 * GB)).toBeUndefined();
});
