/** The spans of time of which a view lists every event. Outside them, a reader may skip all but faults and roles. */

/** In ns. */
export type Span = readonly [from: number, until: number];

export class DetailSpans {
  /** Sorted, and without overlaps. */
  readonly #spans: [from: number, until: number][] = [];
  readonly #afterTurn: number;
  #spareTurns: number;

  /** Each of the first `turns` calls of `addTurn` that begin a span adds one of `afterTurn` ns. */
  constructor(spans: readonly Span[], afterTurn = 0, turns = 0) {
    for (const [from, until] of spans) this.#add(from, until);
    this.#afterTurn = afterTurn;
    this.#spareTurns = turns;
  }

  /** Whether a span has any of the times from `from` to `until`. */
  overlaps(from: number, until = from): boolean {
    return (this.#spans[this.#firstEndingAfter(from)]?.[0] ?? Infinity) <= until;
  }

  /** Whether one span has all the times from `from` to `until`. */
  covers(from: number, until: number): boolean {
    const span = this.#spans[this.#firstEndingAfter(until)];
    return span !== undefined && span[0] <= from;
  }

  /** Adds the time after a change of role, which only a replay knows exactly. It holds the votes of an election. */
  addTurn(time: number): void {
    if (this.covers(time, time + this.#afterTurn)) return;
    const share = this.overlaps(time) ? 0.25 : 1;
    this.#spareTurns -= share;
    this.#add(time, this.#spareTurns < 0 ? time : time + this.#afterTurn);
  }

  #add(from: number, until: number): void {
    const first = this.#firstEndingAfter(from);
    let end = first;
    while ((this.#spans[end]?.[0] ?? Infinity) <= until && end < this.#spans.length) end++;
    const merged = this.#spans.slice(first, end);
    this.#spans.splice(first, merged.length, [
      Math.min(from, merged[0]?.[0] ?? from),
      Math.max(until, merged.at(-1)?.[1] ?? until),
    ]);
  }

  #firstEndingAfter(time: number): number {
    let low = 0;
    for (let high = this.#spans.length; low < high;) {
      const middle = (low + high) >> 1;
      if (this.#spans[middle]![1] < time) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
