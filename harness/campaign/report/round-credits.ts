/** Tells which round of a run first reached each thing, so that steering builds on that round. */
import type { Op } from '../../../history/op.ts';
import { roundStartsOf } from '../../run/plan/experiment/round-starts.ts';

export class RoundCredits {
  readonly starts: readonly number[];
  readonly #rounds = new Map<string, number>();

  constructor(history: readonly Op[]) {
    this.starts = roundStartsOf(history);
  }

  /** Notes that `name` was reached at this ms of the history. What the start has reached belongs to the first round. */
  readonly add = (name: string, ms: number): void => {
    const round = Math.max(1, this.starts.findLastIndex((start) => start <= ms) + 1);
    if (round < (this.#rounds.get(name) ?? Infinity)) this.#rounds.set(name, round);
  };

  get reachedIn(): { readonly [name: string]: number } {
    return Object.fromEntries(this.#rounds);
  }
}
