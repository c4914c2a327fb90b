/** How many concurrent trials a scenario gets, and when its hits are too many for chance. */
import { isConcurrent, type Trial } from './trials.ts';

/** A round has one trial of each timing: starting together, ending together, and at an offset. */
export const RACES_PER_ROUND = 3;
/** The rounds that a verdict needs, that a pair of writes gets by default, and that a fast service gets. */
export const ROUNDS = { least: 4, usual: 8, most: 16 } as const;

const SIGNIFICANCE = 0.001;

export const roundsIn = (trials: readonly Trial[]): number =>
  Math.floor(trials.filter(({ timing }) => 'offset' in timing).length / RACES_PER_ROUND);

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
