/** How many concurrent trials a scenario gets, and what they are worth. */
import { formatWithCommas } from '../../history/wording.ts';
import { isConcurrent, type Trial } from './trials.ts';

/** A round has one trial of each timing: starting together, ending together, and at an offset. */
export const RACES_PER_ROUND = 3;
/** The rounds that a verdict needs, that a pair of writes gets by default, and that a fast service gets. */
export const ROUNDS = { least: 4, usual: 8, most: 16 } as const;

const SIGNIFICANCE = 0.001;
const RARE_HIT_RATE = 0.1;

export const roundsIn = (trials: readonly Trial[]): number =>
  Math.floor(trials.filter(({ timing }) => 'offset' in timing).length / RACES_PER_ROUND);

/** Returns the chance that so many trials miss a race that hits one trial in ten. */
export const chanceOfMissingRare = (trials: number): number => (1 - RARE_HIT_RATE) ** trials;

export function describeChance(chance: number): string {
  const percent = 100 * chance;
  return percent < 0.1
    ? 'under 0.1%'
    : `${percent < 1 ? percent.toFixed(1) : formatWithCommas(Math.round(percent))}%`;
}

/**
 * Returns whether the `hits` among the `races` are too many for the references to have missed their outcome by chance (Fisher's exact
 * test). What was significant at the end of a round stays so, however rare the outcome is in later ones.
 */
export function isSignificant(hits: readonly Trial[], races: readonly Trial[], references: number): boolean {
  return [...new Set(races.filter(isConcurrent).map(({ round }) => round ?? 0))].some((last) => {
    const countOf = (trials: readonly Trial[]): number =>
      trials.filter(({ round = 0 }) => round <= last).length;
    const total = countOf(races);

    let chance = 1;
    for (let nth = 0; nth < countOf(hits); nth++) chance *= (total - nth) / (total + references - nth);
    return chance < SIGNIFICANCE;
  });
}
