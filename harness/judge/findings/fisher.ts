/** Fisher's exact test, one-sided: whether one group of runs has a property more often than another by chance. */

/** Returns the probability that at least `a` of `m` items have a property that `a + b` of `m + n` items have. */
export function fisherExactTest(a: number, m: number, b: number, n: number): number {
  const total = a + b;
  if (a > m || b > n) return 1; // only a damaged report has such counts
  let logTerm = logChoose(m, a) + logChoose(n, b) - logChoose(m + n, total);
  let sum = 0;
  for (let k = a; k <= Math.min(m, total); k++) {
    sum += Math.exp(logTerm);
    logTerm += Math.log(((m - k) * (total - k)) / ((k + 1) * (n - total + k + 1)));
  }
  return Math.min(1, sum);
}

function logChoose(n: number, k: number): number {
  return logFactorial(n) - logFactorial(k) - logFactorial(n - k);
}

function logFactorial(n: number): number {
  if (n < 30) return n < 2 ? 0 : Math.log(n) + logFactorial(n - 1);
  // Stirling's series, whose next term is below 1e-10.
  return n * Math.log(n) - n + Math.log(2 * Math.PI * n) / 2 + 1 / (12 * n) - 1 / (360 * n ** 3);
}
