/** Finds the nearest time outside a growing union of open intervals, by union-find with path halving. */
import { countBelow, countUpTo } from './ascending.ts';

export class FreeTimes {
  readonly #times: Float64Array;
  /** For each position in `#times`: itself if it is free, or else a position nearer to the next or previous free one. */
  readonly #later: Int32Array;
  readonly #earlier: Int32Array;

  /** `times` are all times that will be passed to a method, in ascending order. */
  constructor(times: Float64Array) {
    this.#times = times;
    this.#later = new Int32Array(times.length).map((_, position) => position);
    this.#earlier = this.#later.slice();
  }

  /** Returns the first free time at or after `time`. */
  next(time: number): number {
    return this.#times[follow(this.#later, countBelow(this.#times, time))]!;
  }

  /** Returns the last free time at or before `time`. */
  previous(time: number): number {
    return this.#times[follow(this.#earlier, countBelow(this.#times, time))]!;
  }

  /** Occupies the times between `from` and `to`, exclusively. */
  occupy(from: number, to: number): void {
    if (from >= to) return;
    const later = this.#later;
    for (
      let at = follow(later, countUpTo(this.#times, from));
      this.#times[at]! < to;
      at = follow(later, at)
    ) {
      later[at] = at + 1;
      this.#earlier[at] = at - 1;
    }
  }
}

function follow(links: Int32Array, start: number): number {
  let at = start;
  while (links[at] !== at) at = links[at] = links[links[at]!]!;
  return at;
}
