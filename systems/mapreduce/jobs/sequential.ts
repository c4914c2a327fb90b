/**
 * The sequential reference implementation. The output of a distributed run must match it byte for byte. It shares only
 * the job, the partitioner and the key order with the distributed implementation.
 */
import type { Json } from '../../contract.ts';
import type { Counters } from './job.ts';
import { compareKeys, partitionOf } from './partition.ts';
import type { JobSpec } from './spec.ts';

export interface SequentialRun {
  /** The output text of each partition. */
  readonly output: readonly string[];
  readonly counters: Counters;
}

/** Runs a job sequentially. Errors thrown by the job propagate. */
export function sequentialRun(spec: JobSpec, read: (file: string) => string | undefined): SequentialRun {
  const { job, splits, reducers } = spec;
  const { combine } = job;
  const joined = new Map<string, { value: Json }>();
  const listed = new Map<string, Json[]>();
  let lines = 0;
  let pairs = 0;
  let outputCount = 0;
  const emit = (key: string, value: Json): void => {
    pairs++;
    if (combine !== undefined) {
      const existing = joined.get(key);
      if (existing === undefined) joined.set(key, { value });
      else existing.value = combine(existing.value, value);
      return;
    }
    listed.getOrInsert(key, []).push(value);
  };
  for (let split = 0; split < splits; split++) {
    const text = spec.textOf(split, read);
    let number = 0;
    for (let at = 0; at < text.length;) {
      const found = text.indexOf('\n', at);
      const end = found < 0 ? text.length : found;
      job.map(text.slice(at, end), split, number++, emit);
      at = end + 1;
    }
    lines += number;
  }
  const output: string[][] = Array.from({ length: reducers }, () => []);
  const keys = [...joined.keys(), ...listed.keys()].sort(compareKeys);
  for (const key of keys) {
    const partition = output[partitionOf(key, reducers)]!;
    job.reduce(key, listed.get(key) ?? [joined.get(key)!.value], (text) => {
      outputCount++;
      partition.push(`${key}\t${text}\n`);
    });
  }
  return {
    output: output.map((partition) => partition.join('')),
    counters: { lines, pairs, keys: keys.length, out: outputCount },
  };
}
