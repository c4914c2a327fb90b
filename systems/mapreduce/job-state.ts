/**
 * The coordinator's state for one job. It keeps running totals instead of scanning tasks, so `recordMap` must be called
 * only for maps that are not done. `completion.ts` enforces this.
 *
 * A map whose output is lost stays in the counters until it runs again, because reduces that already fetched the output
 * may finish the job without a rerun.
 */
import type { NodeId } from '../contract.ts';
import type { Counters } from './jobs/job.ts';
import type { JobSpec } from './jobs/spec.ts';
import type { MapOutputSource } from './messages.ts';
import type { LogRecord, MapRecord, PartRecord } from './records.ts';
import { shortenNumbers } from './short-numbers.ts';

export class JobState {
  readonly id: string;
  readonly number: number;
  readonly spec: JobSpec;
  /**
   * Set once the completion of all maps is durable. Reduces must wait for this, or a restarted coordinator could
   * receive partitions built from a map that it has no record of.
   */
  mayReduce = false;
  /** The error message, if the job failed. */
  failure: string | undefined;
  /** For each split, the latest completion and whether its output is still available. */
  readonly #mapCompletions: ({ readonly record: MapRecord; isAvailable: boolean } | undefined)[];
  readonly #publishedParts: PartRecord[] = [];
  #mapsDone = 0;
  #lineCount = 0;
  #pairCount = 0;

  constructor(id: string, number: number, spec: JobSpec) {
    this.id = id;
    this.number = number;
    this.spec = spec;
    this.#mapCompletions = Array.from({ length: spec.splits }, () => undefined);
  }

  /** Whether all maps are done. */
  get isMapped(): boolean {
    return this.#mapsDone >= this.spec.splits;
  }

  get isOver(): boolean {
    return this.failure !== undefined || this.#publishedParts.length >= this.spec.reducers;
  }

  /** The published partitions, sorted by partition number. */
  get publishedPartitions(): readonly PartRecord[] {
    return [...this.#publishedParts].sort((a, b) => a.partition - b.partition);
  }

  /** For the cluster view. */
  get details(): { readonly job: string; readonly maps: string; readonly reduces: string } {
    const { splits, reducers } = this.spec;
    return {
      job: shortenNumbers(String(this.number)),
      maps: `${this.#mapsDone}/${splits}`,
      reduces: `${this.#publishedParts.length}/${reducers}`,
    };
  }

  get counters(): Counters {
    const lines = this.#lineCount;
    const pairs = this.#pairCount;
    const sum = (field: 'keys' | 'out'): number =>
      this.#publishedParts.reduce((sum, part) => sum + part[field], 0);
    return { lines, pairs, keys: sum('keys'), out: sum('out') };
  }

  findCompletedMap(split: number): MapRecord | undefined {
    const done = this.#mapCompletions[split];
    return done?.isAvailable === true ? done.record : undefined;
  }

  findPublishedPartition(partition: number): PartRecord | undefined {
    return this.#publishedParts.find((part) => part.partition === partition);
  }

  /** Returns whether the task is complete or the job has ended. */
  isDone(phase: 'map' | 'reduce', task: number): boolean {
    if (this.isOver) return true;
    return (phase === 'map' ? this.findCompletedMap(task) : this.findPublishedPartition(task)) !== undefined;
  }

  /** Returns the locations of a partition's intermediate files, one for each completed map. */
  mapOutputSources(partition: number): readonly MapOutputSource[] {
    return this.#completedMaps.map(({ map, attempt, worker, buckets }) => {
      return { map, attempt, worker, ...buckets[partition]! };
    });
  }

  /** Returns the splits whose output is on this worker's disk. */
  splitsStoredOn(worker: NodeId): readonly number[] {
    return this.#completedMaps.flatMap((done) => (done.worker === worker ? [done.map] : []));
  }

  recordMap(record: MapRecord): void {
    const before = this.#mapCompletions[record.map];
    this.#mapsDone++;
    if (before?.isAvailable === false) this.#adjustCounters(before.record, -1);
    this.#adjustCounters(record, 1);
    this.#mapCompletions[record.map] = { record, isAvailable: true };
  }

  markMapLost(map: number): void {
    const done = this.#mapCompletions[map];
    if (done?.isAvailable !== true) return;
    this.#mapsDone--;
    done.isAvailable = false;
  }

  publish(record: PartRecord): void {
    this.#publishedParts.push(record);
  }

  /** Returns log records that rebuild this state when replayed. */
  checkpointRecords(): readonly LogRecord[] {
    const { id, number, spec, failure } = this;
    return [
      { type: 'accepted', job: number, id, spec: spec.json },
      ...this.#mapCompletions.flatMap((done): LogRecord[] => {
        if (done === undefined) return [];
        const { record, isAvailable } = done;
        return isAvailable ? [record] : [record, { type: 'lost', job: number, map: record.map }];
      }),
      ...this.#publishedParts,
      ...(failure === undefined ? [] : [{ type: 'failed', job: number, why: failure } as const]),
    ];
  }

  get #completedMaps(): readonly MapRecord[] {
    return this.#mapCompletions.flatMap((done) => (done?.isAvailable === true ? [done.record] : []));
  }

  #adjustCounters({ lines, pairs }: MapRecord, sign: 1 | -1): void {
    this.#lineCount += sign * lines;
    this.#pairCount += sign * pairs;
  }
}
