import { expect, test } from 'vitest';
import { KeyNames } from './key-names.ts';

test.each([3, 70_000])('after %i string keys, a number gets another name than the equal string', (count) => {
  const names = new KeyNames();
  const texts = Array.from({ length: count }, (_, index) => String(index));
  expect(texts.every((text) => names.nameFor(text) === text)).toBe(true);
  expect([0, count - 1, '0'].map((key) => names.nameFor(key))).toEqual(["0'", `${count - 1}'`, '0']);
});
