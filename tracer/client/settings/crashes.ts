/** What the harness and the tracer exchange for a search of crashes and disk errors. */
import { basename, join } from 'node:path';
import type { DiskError, NodeId, OperationLog } from '../../../platform/disk/log/operations.ts';
import type { ViewOptions } from '../files/protocol.ts';
import type { CodeFrame } from '../order/protocol.ts';

export interface FileLogOptions {
  /** A private folder that receives the log, which holds the contents of files. */
  readonly folder: string;
  readonly error?: DiskError | undefined;
  /** The operations whose stacks are wanted. */
  readonly locates?: readonly number[] | undefined;
}

/** Starts a command after a crash. */
export interface RestartOptions {
  /** The files that the crash has left. They are applied in order, after those of the view. */
  readonly substitutes: NonNullable<ViewOptions['substitutes']>;
  /** The file that becomes standard input. */
  readonly input: string;
  /** A lock file may name a process from before the crash, which must not seem to be alive. */
  readonly firstPid: number;
  /** The virtual time at the start, in ms. */
  readonly time: number;
}

export interface FileLogRecord extends OperationLog {
  /** Why the log is incomplete, if it is. */
  readonly problem?: string | undefined;
  /** The first file in `/dev/shm` that the run created or truncated. Such files are not logged. */
  readonly fileInMemory?: string | undefined;
  /** A checksum of what was written to standard error. */
  readonly errorOutput: number;
  /** The digests of the files at the end, read from the files themselves. */
  readonly digests: readonly (readonly [NodeId, number])[];
  readonly stacks: readonly (readonly [operation: number, frames: readonly CodeFrame[]])[];
}

/** Returns the files with the `FileLogRecord` and the data of the run in `runFolder`. */
export function fileLogPaths(
  { folder }: FileLogOptions,
  runFolder: string,
): { readonly record: string; readonly data: string } {
  const stem = join(folder, basename(runFolder));
  return { record: `${stem}.json`, data: `${stem}.data` };
}
