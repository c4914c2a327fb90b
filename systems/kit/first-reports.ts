/**
 * Records the first value reported for each key (such as a log position or an epoch) and the reporting node, for
 * comparison with later reports. Memory is bounded: the oldest keys are evicted, and a later report for an evicted key
 * counts as the first.
 */

/** More keys than are reported in a one-hour run at 1,000 log positions per second. */
const MAX_REMEMBERED_KEYS = 1_000_000;

export interface NodeReport<T> {
  readonly node: string;
  readonly value: T;
}

export class FirstReports<Key, T> {
  readonly #firstReports = new Map<Key, NodeReport<T>>();
  #comparedCount = 0;

  /** Number of times that one node's report was compared with another node's. */
  get comparisonCount(): number {
    return this.#comparedCount;
  }

  /** Returns the first report for `key` from any node. If there is none, records this one and returns undefined. */
  earlierReport(key: Key, node: string, value: T): NodeReport<T> | undefined {
    const first = this.#firstReports.get(key);
    if (first !== undefined) {
      if (first.node !== node) this.#comparedCount++;
      return first;
    }
    this.#firstReports.set(key, { node, value });
    if (this.#firstReports.size > MAX_REMEMBERED_KEYS) {
      for (const oldest of this.#firstReports.keys()) {
        this.#firstReports.delete(oldest);
        break;
      }
    }
    return undefined;
  }
}
