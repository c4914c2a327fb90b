/** Estimates the time that a campaign still needs. An estimate never exceeds the one before: if it would, there is none. */

/** An estimate that has risen by less than this factor stays where it was. */
const TOLERANCE = 1.5;

export class TimeLeft {
  #shown = Infinity;

  /**
   * `share` of the work was done at the time `sharedAt`. The pace is measured up to then, so that the estimate falls while
   * a long run is going. Times are in ms since the start. Returns Infinity if there is no estimate.
   */
  estimate(share: number | undefined, sharedAt: number, now: number): number {
    const left = share !== undefined && share > 0 ? sharedAt / share - now : Infinity;
    if (left <= 0 || left > TOLERANCE * this.#shown) return Infinity;
    this.#shown = Math.min(this.#shown, left);
    return this.#shown;
  }
}
