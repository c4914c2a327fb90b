/**
 * Runs the map function over one split incrementally. The result is one intermediate file per partition, sorted by key,
 * with one `["key",value]` line per pair.
 */
import type { Json } from '../../contract.ts';
import type { Emit, Job } from './job.ts';
import { compareKeys } from './partition.ts';

export class MapRun {
  lines = 0;
  pairs = 0;
  readonly #job: Job;
  readonly #split: number;
  readonly #text: string;
  #position = 0;
  /** `#combinedValues` holds one value per key if the job has `combine`. Otherwise `#emittedPairs` holds all values in order. */
  readonly #combinedValues = new Map<string, { value: Json }>();
  readonly #emittedPairs = new Map<string, Json[]>();
  readonly #emit: Emit;

  constructor(job: Job, split: number, text: string) {
    this.#job = job;
    this.#split = split;
    this.#text = text;
    const { combine } = job;
    this.#emit =
      combine === undefined ? (key, value) => this.#storePair(key, value) : this.#combiningEmit(combine);
  }

  /** Maps about `size` more characters. Returns false if no input remains. */
  advance(size: number): boolean {
    const text = this.#text;
    const job = this.#job;
    const split = this.#split;
    const emit = this.#emit;
    const until = Math.min(text.length, this.#position + size);
    let { lines } = this;
    let at = this.#position;
    while (at < until) {
      const found = text.indexOf('\n', at);
      const end = found < 0 ? text.length : found;
      job.map(text.slice(at, end), split, lines++, emit);
      at = end + 1;
    }
    this.#position = at;
    this.lines = lines;
    return at < text.length;
  }

  /** Returns the content of each partition's intermediate file, or '' for an empty partition. */
  buckets(reducers: number, partition: (key: string) => number): readonly string[] {
    const buckets: string[][] = Array.from({ length: reducers }, () => []);
    for (const key of [...this.#combinedValues.keys(), ...this.#emittedPairs.keys()].sort(compareKeys)) {
      const values = this.#emittedPairs.get(key) ?? [this.#combinedValues.get(key)!.value];
      const bucket = buckets[partition(key)]!;
      for (const value of values) bucket.push(JSON.stringify([key, value]));
    }
    return buckets.map((bucket) => (bucket.length === 0 ? '' : `${bucket.join('\n')}\n`));
  }

  #combiningEmit(combine: NonNullable<Job['combine']>): Emit {
    const combined = this.#combinedValues;
    return (key, value) => {
      this.pairs++;
      const existing = combined.get(key);
      if (existing === undefined) combined.set(key, { value });
      else existing.value = combine(existing.value, value);
    };
  }

  #storePair(key: string, value: Json): void {
    this.pairs++;
    this.#emittedPairs.getOrInsert(key, []).push(value);
  }
}
