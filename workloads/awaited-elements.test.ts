import { expect, test } from 'vitest';
import type { Json } from '../history/op.ts';
import { withQueueDeliveryWait, withSetVisibilityWait } from './awaited-elements.ts';
import type { Generator } from './types.ts';

const plain: Generator = { next: () => ({ f: 'read' }), final: () => [] };

test('a final read of a set is repeated until it has every acknowledged or returned element of its key', () => {
  const set = withSetVisibilityWait(plain);
  set.completed!({ f: 'add', key: 'a', value: 1 }, { type: 'ok' });
  set.completed!({ f: 'add', key: 'a', value: 3 }, { type: 'info' });
  set.completed!({ f: 'add', key: 'b', value: 4 }, { type: 'ok' });
  set.completed!({ f: 'read', key: 'a' }, { type: 'ok', value: [2] });
  const isSettled = (value: Json): boolean => set.isSettled!({ f: 'read', key: 'a' }, { type: 'ok', value });
  expect([[1], [2], [2, 1]].map(isSettled)).toEqual([false, false, true]);
});

test('an empty dequeue is repeated while more elements are missing than unanswered dequeues may have taken', () => {
  const queue = withQueueDeliveryWait(plain);
  const isSettled = (): boolean => queue.isSettled!({ f: 'dequeue' }, { type: 'ok', value: null });
  for (const value of [1, 2]) queue.completed!({ f: 'enqueue', value }, { type: 'ok' });
  queue.completed!({ f: 'dequeue' }, { type: 'ok', value: 1 });
  expect(isSettled()).toBe(false);
  queue.completed!({ f: 'dequeue' }, { type: 'info' });
  expect(isSettled()).toBe(true);
});
