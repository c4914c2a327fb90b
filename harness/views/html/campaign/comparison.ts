/**
 * Finds the traits that are more frequent among failing seeds than among passing ones, and decides which differences
 * are too large to be chance: a one-sided Fisher's exact test, with Tarone's correction for the number of traits
 * (Tarone, "A modified Bonferroni method for discrete data", 1990).
 */
import type { TraitSample } from '../../../campaign/report/traits/trait-report.ts';
import { impliedTraits } from '../../../campaign/report/traits/traits-of.ts';
import { fisherExactTest } from '../../../judge/findings/fisher.ts';

/** Bounds on the probability that chance alone yields any significant trait, in one comparison and on a whole page. */
const COMPARISON_SIGNIFICANCE_LEVEL = 0.01;
const PAGE_SIGNIFICANCE_LEVEL = 0.05;

export interface TraitDifference {
  readonly trait: string;
  /** The numbers of failing and of passing seeds that have the trait. */
  readonly failingSeeds: number;
  readonly passingSeeds: number;
  /** The probability of a difference at least this large if the trait is unrelated to the failure. */
  readonly p: number;
  readonly isSignificant: boolean;
}

export interface Comparison {
  /** The number of traits that some seeds have and others lack. */
  readonly comparedTraitCount: number;
  /** The least probable first. */
  readonly differences: readonly TraitDifference[];
}

/** `comparisons` is the number of comparisons on the page. */
export function compareTraitSamples(failing: TraitSample, passing: TraitSample, comparisons = 1): Comparison {
  const countsOf = (trait: string): readonly [number, number] => [
    failing.with[trait] ?? 0,
    passing.with[trait] ?? 0,
  ];
  const varying = Object.keys({ ...failing.with, ...passing.with }).filter((trait) => {
    const [a, b] = countsOf(trait);
    return a + b < failing.seeds + passing.seeds;
  });
  const leastP = varying.map((trait) => {
    const [a, b] = countsOf(trait);
    const most = Math.min(a + b, failing.seeds);
    return fisherExactTest(most, failing.seeds, a + b - most, passing.seeds);
  });
  const threshold = computeSignificanceThreshold(
    leastP,
    Math.min(COMPARISON_SIGNIFICANCE_LEVEL, PAGE_SIGNIFICANCE_LEVEL / comparisons),
  );
  const differences = varying.flatMap((trait): TraitDifference[] => {
    const [a, b] = countsOf(trait);
    if (a * passing.seeds <= b * failing.seeds) return [];
    // An overlap of two faults must also stand out among the seeds that have either fault.
    const bases = [[failing.seeds, passing.seeds] as const, ...impliedTraits(trait).map(countsOf)];
    const p = Math.max(...bases.map(([m, n]) => fisherExactTest(a, m, b, n)));
    return [{ trait, failingSeeds: a, passingSeeds: b, p, isSignificant: p <= threshold }];
  });
  return { comparedTraitCount: varying.length, differences: differences.sort((x, y) => x.p - y.p) };
}

/**
 * Divides `risk` among the tests. A trait that is too rare or too common to reach the threshold with any outcome cannot
 * be a false positive, so it needs no share. `leastP` has the lowest possible result of each test.
 */
function computeSignificanceThreshold(leastP: readonly number[], risk: number): number {
  let tests = 1;
  while (leastP.filter((p) => p <= risk / tests).length > tests) tests++;
  return risk / tests;
}
