import { expect, test } from 'vitest';
import { allocateBytes } from './slab.ts';

test('arrays allocated from a slab start zeroed and do not overlap, for any size', () => {
  const lengths = [0, 1, 8192, 8193, 70_000, ...Array.from({ length: 100 }, (_, i) => i * 83)];
  const arrays = lengths.map((length, index) => {
    const bytes = allocateBytes(length);
    expect([bytes.length, bytes.some(Boolean)]).toEqual([length, false]);
    return bytes.fill(index + 1);
  });
  expect(arrays.findIndex((bytes, index) => bytes.some((byte) => byte !== index + 1))).toBe(-1);
});
