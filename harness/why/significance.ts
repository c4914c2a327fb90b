/** Decides whether two sets of runs differ by more than chance. */
import type { Tally } from '../store/why.ts';

/** Five failures in five runs against none in five is just significant. */
const SIGNIFICANCE_LEVEL = 0.005;

export const NO_RUNS: Tally = { runs: 0, failed: 0 };

export const shareOf = ({ runs, failed }: Tally): number => (runs === 0 ? 0 : failed / runs);

export function addToTally({ runs, failed }: Tally, hasFailed: boolean): Tally {
  return { runs: runs + 1, failed: failed + Number(hasFailed) };
}

export function failsMoreOften(one: Tally, other: Tally, level = SIGNIFICANCE_LEVEL): boolean {
  return chanceOfExcess(one, other) <= level;
}

/** Fisher's exact test: the probability that `one` gets at least its number of all failures if both fail equally often. */
export function chanceOfExcess(one: Tally, other: Tally): number {
  const failures = one.failed + other.failed;
  const all = logChoose(one.runs + other.runs, failures);
  let chance = 0;
  for (let count = one.failed; count <= Math.min(one.runs, failures); count++)
    chance += Math.exp(logChoose(one.runs, count) + logChoose(other.runs, failures - count) - all);
  return chance;
}

function logChoose(n: number, k: number): number {
  let sum = 0;
  for (let index = 1; index <= k; index++) sum += Math.log((n - k + index) / index);
  return sum;
}
