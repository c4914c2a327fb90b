import { expect, test } from 'vitest';
import { requiredHeapMb } from './heap.ts';

const GB = 2 ** 30;

test('`check` raises the heap limit only for a large history, and only if memory is available', () => {
  expect(requiredHeapMb(GB / 10, 4 * GB, 24 * GB)).toBeUndefined();
  expect(requiredHeapMb(2 * GB, 4 * GB, 24 * GB)).toBe(18 * 1024);
  expect(requiredHeapMb(2 * GB, 4 * GB, 4 * GB)).toBeUndefined();
  // A process that already has the larger heap does not request another.
  expect(requiredHeapMb(20 * GB, 18 * GB, 24 * GB)).toBeUndefined();
});
