/** Decides whether two sets of runs differ by more than chance. */
import { fisherExactTest } from '../../judge/findings/fisher.ts';
import type { FailureTally } from '../../store/why.ts';

/** Five failures in five runs against none in five is just significant. */
const SIGNIFICANCE_LEVEL = 0.005;

export const NO_RUNS: FailureTally = { runs: 0, failed: 0 };

export const failureRate = ({ runs, failed }: FailureTally): number => (runs === 0 ? 0 : failed / runs);

export function addToTally({ runs, failed }: FailureTally, hasFailed: boolean): FailureTally {
  return { runs: runs + 1, failed: failed + Number(hasFailed) };
}

export function failsMoreOften(one: FailureTally, other: FailureTally, level = SIGNIFICANCE_LEVEL): boolean {
  return excessFailuresPValue(one, other) <= level;
}

/** Fisher's exact test: the probability that `one` gets at least its number of all failures if both fail equally often. */
export function excessFailuresPValue(one: FailureTally, other: FailureTally): number {
  return fisherExactTest(one.failed, one.runs, other.failed, other.runs);
}
