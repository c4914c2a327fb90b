/**
 * A compact latency histogram with three significant digits and the same percentiles as HdrHistogram. Node's built-in
 * histogram takes half a megabyte regardless of its content.
 */

/** Buckets per power of two. Values below twice this number are exact. */
const BUCKETS_PER_POWER = 1024;
const PRECISION_BITS = 10;
const POWERS_OF_TWO = Array.from({ length: 54 }, (_, power) => 2 ** power);

export class Latencies {
  /** Indexed by `bucketOf`. */
  #counts = new Uint32Array(0);
  #count = 0;
  #max = 0;
  /** The first bucket that is not empty. */
  #firstBucket = Infinity;

  /** `time` must be a positive integer. */
  add(time: number): void {
    const place = bucketOf(time);
    if (place >= this.#counts.length) this.#growToBucket(place);
    this.#counts[place]!++;
    this.#count++;
    if (place < this.#firstBucket) this.#firstBucket = place;
    if (time > this.#max) this.#max = time;
  }

  merge(other: Latencies): void {
    const counts = other.#counts;
    if (counts.length > this.#counts.length) this.#growToBucket(counts.length - 1);
    const last = bucketOf(other.#max);
    for (let place = other.#firstBucket; place <= last; place++) this.#counts[place]! += counts[place]!;
    this.#count += other.#count;
    this.#firstBucket = Math.min(this.#firstBucket, other.#firstBucket);
    this.#max = Math.max(this.#max, other.#max);
  }

  /** The upper bound of the highest non-empty bucket. */
  get max(): number {
    return this.#count === 0 ? 0 : bucketMaximum(bucketOf(this.#max));
  }

  /** Returns the latency at each percentile. `shares` must be percentages in ascending order. */
  percentiles(shares: readonly number[]): readonly number[] {
    let next = Math.min(this.#firstBucket, this.#counts.length);
    let reached = 0;
    return shares.map((share) => {
      const rank = Math.max(1, Math.floor((share / 100) * this.#count + 0.5));
      while (next < this.#counts.length && reached < rank) reached += this.#counts[next++]!;
      return next === 0 ? 0 : bucketMaximum(next - 1);
    });
  }

  #growToBucket(place: number): void {
    const counts = new Uint32Array(Math.max(2 * this.#counts.length, place + 1));
    counts.set(this.#counts);
    this.#counts = counts;
  }
}

/** Returns the bucket index of a latency. The index increases with the latency. */
function bucketOf(time: number): number {
  if (time < 2 * BUCKETS_PER_POWER) return time;
  const high = Math.floor(time / 2 ** 31);
  const power = (high === 0 ? 31 - Math.clz32(time) : 62 - Math.clz32(high)) - PRECISION_BITS;
  return power * BUCKETS_PER_POWER + Math.floor(time / POWERS_OF_TWO[power]!);
}

function bucketMaximum(place: number): number {
  if (place < 2 * BUCKETS_PER_POWER) return place;
  const power = Math.floor(place / BUCKETS_PER_POWER) - 1;
  const step = place - power * BUCKETS_PER_POWER;
  return (step + 1) * 2 ** power - 1;
}
