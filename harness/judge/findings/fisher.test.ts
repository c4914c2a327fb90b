import { expect, test } from 'vitest';
import { fisherExactTest } from './fisher.ts';

function binomial(n: number, k: number): bigint {
  let result = 1n;
  for (let index = 0; index < k; index++) result = (result * BigInt(n - index)) / BigInt(index + 1);
  return result;
}

test.each([
  [4, 4, 0, 4],
  [3, 4, 1, 4],
  [0, 3, 5, 9],
  [10, 12, 40, 200],
  [1, 1, 0, 999],
])(
  "the p-value of Fisher's exact test for %i of %i against %i of %i equals the hypergeometric tail probability",
  (a, m, b, n) => {
    let combinations = 0n;
    for (let k = a; k <= Math.min(m, a + b); k++) combinations += binomial(m, k) * binomial(n, a + b - k);
    expect(fisherExactTest(a, m, b, n) / (Number(combinations) / Number(binomial(m + n, a + b)))).toBeCloseTo(
      1,
      8,
    );
  },
);
