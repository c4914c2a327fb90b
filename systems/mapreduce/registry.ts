/** Holds the state of all jobs, built from log records, and allocates job and attempt numbers. */
import { JobState } from './job-state.ts';
import { parseSpec } from './jobs/spec.ts';
import type { LogRecord } from './records.ts';
import { NUMBERS_PER_EPOCH } from './short-numbers.ts';

export class JobRegistry {
  epoch = 0;
  readonly #jobModulePath: string;
  readonly #byId = new Map<string, JobState>();
  readonly #byNumber = new Map<number, JobState>();
  readonly #openJobs = new Map<number, JobState>();
  #issuedCount = 0;

  constructor(module: string) {
    this.#jobModulePath = module;
  }

  get size(): number {
    return this.#byId.size;
  }

  /** The unfinished jobs, in the order accepted. */
  get openJobs(): readonly JobState[] {
    return [...this.#openJobs.values()];
  }

  byId(id: string): JobState | undefined {
    return this.#byId.get(id);
  }

  byNumber(job: number): JobState | undefined {
    return this.#byNumber.get(job);
  }

  /** Returns a new job or attempt number. Numbers increase even across coordinator restarts. */
  nextNumber(): number {
    return this.epoch * NUMBERS_PER_EPOCH + ++this.#issuedCount;
  }

  /** Applies a record. Returns an error message if the record is invalid in the current state. */
  apply(record: LogRecord): string | undefined {
    if (record.type === 'epoch') {
      this.epoch = record.epoch;
      this.#issuedCount = 0;
      return undefined;
    }
    if (record.type === 'accepted') return this.#acceptJob(record.id, record.job, record);
    const job = this.#byNumber.get(record.job);
    if (job === undefined) return `no job ${record.job}`;
    switch (record.type) {
      case 'mapped':
        job.recordMap(record);
        break;
      case 'lost':
        job.markMapLost(record.map);
        break;
      case 'published':
        job.publish(record);
        break;
      case 'failed':
        job.failure = record.why;
    }
    if (job.isOver) this.#openJobs.delete(job.number);
    return undefined;
  }

  /** Returns log records that rebuild this state when replayed. */
  checkpointRecords(): readonly LogRecord[] {
    return [
      { type: 'epoch', epoch: this.epoch },
      ...[...this.#byId.values()].flatMap((job) => job.checkpointRecords()),
    ];
  }

  #acceptJob(
    id: string,
    number: number,
    { spec: json }: Extract<LogRecord, { type: 'accepted' }>,
  ): string | undefined {
    const spec = parseSpec(json, this.#jobModulePath);
    if (typeof spec === 'string') return spec;
    const job = new JobState(id, number, spec);
    this.#byId.set(id, job);
    this.#byNumber.set(number, job);
    this.#openJobs.set(number, job);
    return undefined;
  }
}
