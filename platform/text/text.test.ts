import { expect, test } from 'vitest';
import { elideMiddle } from './text.ts';

test('eliding the middle of a string never makes it longer', () => {
  for (let length = 0; length < 400; length++) {
    expect(elideMiddle('x'.repeat(length)).length).toBeLessThanOrEqual(Math.min(length, 180));
  }
  expect(elideMiddle('a'.repeat(50) + 'b'.repeat(50), 4)).toBe('aa … 96 characters … bb');
});
