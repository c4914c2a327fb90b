/** A finished run of the command or the check, with the log of its file operations. */
import { readFileSync } from 'node:fs';
import { crc32 } from 'node:zlib';
import { addDigests } from '../../../platform/disk/log/contents.ts';
import { DiskHistory } from '../../../platform/disk/log/disk-history.ts';
import { isChange, type Stop } from '../../../platform/disk/log/operations.ts';
import { digestOfState, stateAt, type DiskState } from '../../../platform/disk/log/state.ts';
import {
  fileLogPaths,
  type FileLogOptions,
  type FileLogRecord,
  type TracerSummary,
} from '../../../tracer/index.ts';

/** A state cannot be judged. The message says why. */
export class Undecided extends Error {}

/** The files in which a run has stopped. */
export interface StoppedRun {
  readonly run: LoggedRun;
  readonly stop: Stop;
  readonly state: DiskState;
}

export class LoggedRun {
  readonly summary: TracerSummary;
  readonly record: FileLogRecord;
  readonly history: DiskHistory;
  readonly initial: DiskState;
  readonly final: DiskState;
  readonly #initialDigest: number;

  /** Throws `Undecided` unless the log explains the files that the run has left. `name` is `the command` or `the check`. */
  static read(
    options: FileLogOptions,
    traced: TracerSummary & { readonly folder: string },
    name: string,
    nameOf: (path: string) => string,
  ): LoggedRun {
    const paths = fileLogPaths(options, traced.folder);
    const record = JSON.parse(readFileSync(paths.record, 'utf8')) as FileLogRecord;
    if (record.problem !== undefined) throw new Undecided(`${name} ${record.problem}`);
    const run = new LoggedRun(traced, record, readFileSync(paths.data));
    const digests = new Map(record.digests);
    for (const [path, { node, contents }] of run.final)
      if ((digests.get(node) ?? contents.digest) !== contents.digest)
        throw new Undecided(
          `${name} changes ${nameOf(path)} in a way that is not logged, such as through a mapping that was read-only at first`,
        );
    return run;
  }

  constructor(summary: TracerSummary, record: FileLogRecord, data: Buffer) {
    this.summary = summary;
    this.record = record;
    this.history = new DiskHistory(record, data);
    this.initial = stateAt(this.history, { moment: 0 });
    this.final = stateAt(this.history, { moment: this.history.end });
    this.#initialDigest = digestOfState(this.initial);
  }

  get hasSucceeded(): boolean {
    return this.summary.end.kind === 'exited' && this.summary.end.code === 0;
  }

  /** Whether it changed anything but scratch files, which it created in `/tmp` and removed again. */
  get changesFiles(): boolean {
    return this.history.operations.filter(isChange).some(({ path, toPath = path }) => {
      const top = /^\/tmp\/[^/]+/.exec(toPath)?.[0];
      return top === undefined || this.initial.has(top) || this.final.has(top);
    });
  }

  /** The first operation that the injected error hit, or -1. */
  get firstError(): number {
    return this.history.operations.findIndex(({ error }) => error !== undefined);
  }

  stoppedAt(stop: Stop = { moment: this.history.end }): StoppedRun {
    return { run: this, stop, state: stateAt(this.history, stop) };
  }

  /** Digests only the differences from the initial state, because each log knows other files. */
  digestOfChanges(state: DiskState): number {
    return addDigests(digestOfState(state), -this.#initialDigest);
  }

  /** Returns a checksum of the operations before a moment. It leaves out data and names, which may hold a time or an id. */
  shapeUntil(moment: number): number {
    const operations = this.history.operations.slice(0, moment);
    const order = new Map<number | undefined, number>(this.nodesUntil(moment).map((node, at) => [node, at]));
    return crc32(operations.map(({ kind, node, error }) => `${kind} ${order.get(node)} ${error}`).join());
  }

  /** Returns the files and folders of the operations before a moment, in the order of their first use. */
  nodesUntil(moment: number): readonly number[] {
    return [...new Set(this.history.operations.slice(0, moment).flatMap(({ node }) => node ?? []))];
  }
}
