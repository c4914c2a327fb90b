/** A background search for the rows that match a filter. Partial results are available while it runs. */
import type { HistorySource } from './history-source.ts';
import type { Matcher } from './matcher.ts';
import { timeOf, type Row } from './rows.ts';

const INITIAL_CAPACITY = 1024;

export class Search {
  isComplete = false;
  /** The number of rows scanned so far. */
  scannedCount = 0;
  length = 0;
  #rows = new Uint32Array(INITIAL_CAPACITY);
  #isStopped = false;

  /** Scans until the end or until `stop` is called, calling `onChange` as it progresses. */
  async run(history: HistorySource, matcher: Matcher, onChange: () => void): Promise<void> {
    await forEachRowMatch(history, matcher, (_, at, isMatch) => {
      if (this.#isStopped) return 'stop';
      this.scannedCount = at + 1;
      if (isMatch) this.#addMatch(at);
      if (at % 4096 === 0) onChange();
      return undefined;
    });
    if (this.#isStopped) return;
    this.isComplete = true;
    onChange();
  }

  stop(): void {
    this.#isStopped = true;
  }

  /** Returns the row number of the match at position `place`. */
  at(place: number): number | undefined {
    return place >= 0 && place < this.length ? this.#rows[place] : undefined;
  }

  /** Returns the position of the first match at or after `row`, or `length` if none has been found. */
  matchIndexOf(row: number): number {
    let low = 0;
    let high = this.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.#rows[middle]! < row) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  #addMatch(row: number): void {
    if (this.length === this.#rows.length) {
      const larger = new Uint32Array(this.length * 2);
      larger.set(this.#rows);
      this.#rows = larger;
    }
    this.#rows[this.length++] = row;
  }
}

/**
 * Calls `visit` for each row, with whether it matches, until `visit` returns 'stop'. Rows outside the filter's time
 * range are skipped.
 */
export async function forEachRowMatch(
  history: HistorySource,
  matcher: Matcher,
  visit: (row: Row, at: number, isMatch: boolean) => 'stop' | undefined,
): Promise<void> {
  const { from, until } = matcher.range;
  await history.scan((row, at) => {
    if ((timeOf(row) ?? 0) > until) return 'stop';
    return visit(row, at, matcher.matches(row));
  }, history.rowAt(from));
}
