import { expect, test } from 'vitest';
import { createRandom } from '../../nemesis/random.ts';
import { DeadlineHeap, type HeapElement } from './deadline-heap.ts';

test("the scheduler's deadline heap returns the earliest deadline after any sequence of additions and removals", () => {
  const random = createRandom(1);
  const heap = new DeadlineHeap<HeapElement>();
  const items: HeapElement[] = [];
  for (let round = 0; round < 3000; round++) {
    if (items.length > 0 && random.int(100) < 45) heap.remove(items.splice(random.int(items.length), 1)[0]!);
    else heap.add(items[items.push({ deadline: random.int(500), heapIndex: -1 }) - 1]!);
    expect(heap.first?.deadline ?? Infinity).toBe(Math.min(...items.map(({ deadline }) => deadline)));
  }
});
