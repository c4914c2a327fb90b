/** The possible values of a counter: the sum of all acknowledged adds and any subset of those of unknown outcome. */
import type { OpType } from '../../history/op.ts';

/** Beyond this many distinct sums, every integer between the minimum and the maximum is accepted. */
const MAX_DISTINCT_SUMS = 100_000;

export class PossibleSums {
  #certainSum = 0;
  /** The subset sums of the adds of unknown outcome. */
  #uncertainSums: ReadonlySet<number> = new Set([0]);
  #range = { least: 0, greatest: 0 };
  #isExact = true;

  /** Pass `info` as the `outcome` of an add that never completed. */
  add(delta: number, outcome: OpType): void {
    if (outcome === 'ok') this.#certainSum += delta;
    if (outcome !== 'info' || delta === 0) return;
    const { least, greatest } = this.#range;
    this.#range = { least: least + Math.min(0, delta), greatest: greatest + Math.max(0, delta) };
    if (this.#isExact) {
      this.#uncertainSums = new Set([...this.#uncertainSums].flatMap((sum) => [sum, sum + delta]));
      this.#isExact = this.#uncertainSums.size <= MAX_DISTINCT_SUMS;
    }
  }

  includes(sum: number): boolean {
    const uncertainPart = sum - this.#certainSum;
    if (this.#isExact) return this.#uncertainSums.has(uncertainPart);
    return (
      Number.isInteger(sum) && uncertainPart >= this.#range.least && uncertainPart <= this.#range.greatest
    );
  }

  /** The sum of the acknowledged adds. */
  get acknowledgedSum(): number {
    return this.#certainSum;
  }

  get min(): number {
    return this.#certainSum + this.#range.least;
  }

  get max(): number {
    return this.#certainSum + this.#range.greatest;
  }
}
