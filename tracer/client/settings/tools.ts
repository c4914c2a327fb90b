import type { UserFileOptions } from '../files/originals.ts';
import type { OrderOptions } from '../order/protocol.ts';
import type { FileLogOptions, RestartOptions } from './crashes.ts';

/** The tools that examine a run under the tracer. Only `order`, `fileLog` and `restart` can change the run. */
export interface ToolOptions {
  /** Takes a dump when a program crashes, deadlocks, spins or stalls. */
  readonly dumps?: boolean | undefined;
  /** Makes each dump a whole core file, which holds secrets. */
  readonly cores?: boolean | undefined;
  /** The socket on which a debugger controls the run (`tracer/client/debug-protocol.ts`). */
  readonly debugSocket?: string | undefined;
  /** Writes `TIMELINE_FILE`. Cannot be combined with `debugSocket`. */
  readonly timeline?: TimelineOptions | undefined;
  /** Writes `ORDER_FILE`. Cannot be combined with `debugSocket` or `timeline`. */
  readonly order?: OrderOptions | undefined;
  /** Gives the summary a `breakpointTrial`. */
  readonly triesBreakpoints?: boolean | undefined;
  /** For a plan: writes `ORIGINALS_FILE`, and gives a rerun copies of the user's files. */
  readonly userFiles?: UserFileOptions | undefined;
  /** For a command with a view: logs its file operations, and may inject a disk error. */
  readonly fileLog?: FileLogOptions | undefined;
  readonly restart?: RestartOptions | undefined;
}

/** How many breakpoints were set, how often one was hit, and how often a single step then passed it. */
export type BreakpointTrialResult = Readonly<Record<'sites' | 'hits' | 'steps', number>>;

export interface TimelineOptions {
  /** Whether to list system calls. The output of a command is always listed. */
  readonly hasCalls: boolean;
  /** Whether to write `WRITES_FILE`. */
  readonly hasWrites?: boolean | undefined;
  /** Limits the calls to these nodes. */
  readonly nodes?: readonly string[] | undefined;
  /** Limits the calls to a span of virtual time, in ms. */
  readonly from?: number | undefined;
  readonly until?: number | undefined;
}
