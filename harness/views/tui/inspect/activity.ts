/** A histogram of completed operations over time, by outcome. */

export type CompletionType = 'ok' | 'fail' | 'info';

/** The number of buckets, and their initial width in ns. */
const BUCKET_COUNT = 512;
const INITIAL_BUCKET_NS = 1e6;

/** Uses constant memory: when time runs past the last bucket, the buckets double in width. */
export class Activity {
  /** The bucket width in ns. */
  bucketWidthNs = INITIAL_BUCKET_NS;
  /** The time of the latest completion in ns. */
  lastCompletionNs = 0;
  readonly #counts: { readonly [ending in CompletionType]: Float64Array } = {
    ok: new Float64Array(BUCKET_COUNT),
    fail: new Float64Array(BUCKET_COUNT),
    info: new Float64Array(BUCKET_COUNT),
  };

  push(time: number, completionType: CompletionType): void {
    if (!(time >= 0)) return;
    while (time >= this.bucketWidthNs * BUCKET_COUNT) this.#mergeBucketPairs();
    const piece = Math.floor(time / this.bucketWidthNs);
    this.#counts[completionType][piece] = this.#counts[completionType][piece]! + 1;
    if (time > this.lastCompletionNs) this.lastCompletionNs = time;
  }

  /** Resamples the counts of one outcome between `from` and `until` (ns) into `columns` values. */
  columns(completionType: CompletionType, columns: number, from: number, until: number): readonly number[] {
    const sums = new Array<number>(columns).fill(0);
    const span = Math.max(1, until - from);
    for (let piece = 0; piece < BUCKET_COUNT; piece++) {
      const at = piece * this.bucketWidthNs;
      if (at + this.bucketWidthNs <= from || at >= until) continue;
      const first = Math.max(0, Math.floor(((at - from) / span) * columns));
      // Spread a bucket over all the columns that it covers.
      const end = Math.min(
        columns,
        Math.max(first + 1, Math.floor(((at + this.bucketWidthNs - from) / span) * columns)),
      );
      const share = this.#counts[completionType][piece]! / (end - first);
      for (let column = first; column < end; column++) sums[column] = sums[column]! + share;
    }
    return sums;
  }

  /** Merges each pair of adjacent buckets. */
  #mergeBucketPairs(): void {
    this.bucketWidthNs *= 2;
    for (const counts of Object.values(this.#counts)) {
      for (let at = 0; at < BUCKET_COUNT / 2; at++) counts[at] = counts[2 * at]! + counts[2 * at + 1]!;
      counts.fill(0, BUCKET_COUNT / 2);
    }
  }
}
