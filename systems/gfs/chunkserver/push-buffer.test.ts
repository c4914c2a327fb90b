/**
 * Tests that pushed data becomes available once all its pieces have arrived, and that old data is evicted when the
 * buffer is full.
 */
import { expect, test } from 'vitest';
import { textToBytes, bytesToText } from '../bytes.ts';
import { PushBuffer } from './push-buffer.ts';

const putText = (buffer: PushBuffer, id: string, offset: number, size: number, text: string): number =>
  buffer.storePiece(id, offset, size, textToBytes(text));
const getText = (buffer: PushBuffer, id: string): string | undefined => {
  const data = buffer.get(id);
  return data && bytesToText(data);
};

test('data pushed to a GFS chunkserver is assembled from pieces in any order, including a duplicate', () => {
  const buffer = new PushBuffer(100);
  putText(buffer, 'a', 4, 10, 'efgh');
  putText(buffer, 'a', 8, 10, 'ij');
  putText(buffer, 'a', 4, 10, 'efgh');
  expect(getText(buffer, 'a')).toBeUndefined();
  putText(buffer, 'a', 0, 10, 'abcd');
  expect(getText(buffer, 'a')).toBe('abcdefghij');
});

test("a GFS chunkserver's push buffer accepts empty data", () => {
  const buffer = new PushBuffer(100);
  putText(buffer, 'a', 0, 0, '');
  expect(getText(buffer, 'a')).toBe('');
});

test("a GFS chunkserver's full push buffer evicts the least recently used data, but never the incoming data", () => {
  const buffer = new PushBuffer(10);
  expect(putText(buffer, 'whole', 0, 4, 'abcd')).toBe(0);
  expect(putText(buffer, 'begun', 0, 4, 'ab')).toBe(0);
  expect(getText(buffer, 'whole')).toBe('abcd');
  expect(putText(buffer, 'new', 0, 5, 'vwxyz')).toBe(1);
  expect(getText(buffer, 'whole')).toBe('abcd');
  // The first piece of this push was evicted, so the remaining piece does not complete it.
  expect(putText(buffer, 'begun', 2, 4, 'cd')).toBe(1);
  expect([getText(buffer, 'begun'), getText(buffer, 'new'), getText(buffer, 'whole')]).toEqual([
    undefined,
    undefined,
    'abcd',
  ]);
  expect(putText(buffer, 'large', 0, 20, 'a')).toBe(2);
});
