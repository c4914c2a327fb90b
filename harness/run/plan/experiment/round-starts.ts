import type { Op } from '../../../../history/op.ts';

/** Returns when each round began, with the last, in ms of the history. Empty for a run without `rounds`. */
export const roundStartsOf = (history: readonly Op[]): readonly number[] =>
  history.filter(({ process, f }) => process === 'runner' && f === 'round').map(({ time }) => time / 1e6);
