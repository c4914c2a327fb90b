/**
 * Tests that pushed data becomes available once all its pieces have arrived, and that old data is evicted when the
 * buffer is full.
 */
import { expect, test } from 'vitest';
import { bytesOf, textOf } from '../bytes.ts';
import { PushBuffer } from './push-buffer.ts';

const put = (buffer: PushBuffer, id: string, offset: number, size: number, text: string): number =>
  buffer.put(id, offset, size, bytesOf(text));
const got = (buffer: PushBuffer, id: string): string | undefined => {
  const data = buffer.get(id);
  return data && textOf(data);
};

test('pushed data is assembled from pieces in any order, including a duplicate', () => {
  const buffer = new PushBuffer(100);
  put(buffer, 'a', 4, 10, 'efgh');
  put(buffer, 'a', 8, 10, 'ij');
  put(buffer, 'a', 4, 10, 'efgh');
  expect(got(buffer, 'a')).toBeUndefined();
  put(buffer, 'a', 0, 10, 'abcd');
  expect(got(buffer, 'a')).toBe('abcdefghij');
});

test('the buffer accepts empty data', () => {
  const buffer = new PushBuffer(100);
  put(buffer, 'a', 0, 0, '');
  expect(got(buffer, 'a')).toBe('');
});

test('a full buffer evicts the least recently used data, but never the incoming data', () => {
  const buffer = new PushBuffer(10);
  expect(put(buffer, 'whole', 0, 4, 'abcd')).toBe(0);
  expect(put(buffer, 'begun', 0, 4, 'ab')).toBe(0);
  expect(got(buffer, 'whole')).toBe('abcd');
  expect(put(buffer, 'new', 0, 5, 'vwxyz')).toBe(1);
  expect(got(buffer, 'whole')).toBe('abcd');
  // The first piece of this push was evicted, so the remaining piece does not complete it.
  expect(put(buffer, 'begun', 2, 4, 'cd')).toBe(1);
  expect([got(buffer, 'begun'), got(buffer, 'new'), got(buffer, 'whole')]).toEqual([
    undefined,
    undefined,
    'abcd',
  ]);
  expect(put(buffer, 'large', 0, 20, 'a')).toBe(2);
});
