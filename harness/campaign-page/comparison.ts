/**
 * Finds the traits that are more frequent among failing seeds than among passing ones, and decides which differences
 * are too large to be chance: a one-sided Fisher's exact test, with the Bonferroni correction for the number of traits.
 */
import type { Sample } from '../explore/traits/trait-report.ts';
import { impliedTraits } from '../explore/traits/traits-of.ts';

/** Bounds on the probability that chance alone yields any significant trait, in one comparison and on a whole page. */
const COMPARISON_RISK = 0.01;
const PAGE_RISK = 0.05;

export interface Difference {
  readonly trait: string;
  /** The numbers of failing and of passing seeds that have the trait. */
  readonly failing: number;
  readonly passing: number;
  /** The probability of a difference at least this large if the trait is unrelated to the failure. */
  readonly p: number;
  readonly isSignificant: boolean;
}

export interface Comparison {
  /** The number of traits that some seeds have and others lack. */
  readonly compared: number;
  /** The least probable first. */
  readonly differences: readonly Difference[];
}

/** `comparisons` is the number of comparisons on the page. */
export function compare(failing: Sample, passing: Sample, comparisons = 1): Comparison {
  const countsOf = (trait: string): readonly [number, number] => [
    failing.with[trait] ?? 0,
    passing.with[trait] ?? 0,
  ];
  const varying = Object.keys({ ...failing.with, ...passing.with }).filter((trait) => {
    const [a, b] = countsOf(trait);
    return a + b < failing.seeds + passing.seeds;
  });
  const threshold = Math.min(COMPARISON_RISK, PAGE_RISK / comparisons) / varying.length;
  const differences = varying.flatMap((trait): Difference[] => {
    const [a, b] = countsOf(trait);
    if (a * passing.seeds <= b * failing.seeds) return [];
    // An overlap of two faults must also stand out among the seeds that have either fault.
    const bases = [[failing.seeds, passing.seeds] as const, ...impliedTraits(trait).map(countsOf)];
    const p = Math.max(...bases.map(([m, n]) => fisher(a, m, b, n)));
    return [{ trait, failing: a, passing: b, p, isSignificant: p <= threshold }];
  });
  return { compared: varying.length, differences: differences.sort((x, y) => x.p - y.p) };
}

/** Returns the probability that at least `a` of `m` items have a trait that `a + b` of `m + n` items have. */
export function fisher(a: number, m: number, b: number, n: number): number {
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
