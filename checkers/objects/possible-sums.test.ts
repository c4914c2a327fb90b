import { expect, test } from 'vitest';
import { PossibleSums } from './possible-sums.ts';

test('with too many sums to list, the integers between the least and the greatest are possible', () => {
  const sums = new PossibleSums();
  sums.add(10, 'ok');
  sums.add(-2, 'info');
  expect([8, 9, 10].filter((sum) => sums.includes(sum))).toEqual([8, 10]);
  for (let bit = 2; bit < 18; bit++) sums.add(2 ** bit, 'info');
  const greatest = 2 ** 18 + 6;
  expect([7, 8, 8.5, 9, greatest, greatest + 1].filter((sum) => sums.includes(sum))).toEqual([
    8,
    9,
    greatest,
  ]);
});
