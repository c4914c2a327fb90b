/**
 * A *hold* stops one thread at an instruction for a short virtual time, as a preemption would, while the other threads
 * run. This file has the data that the harness and the tracer exchange about holds.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { EndlessLoop, Hold, LoopOptions } from '../settings/holds.ts';
import type { Location } from '../../binaries/locate.ts';
import type { SiteReaches } from './unheld-programs.ts';

export type { EndlessLoop, Hold, HoldOptions } from '../settings/holds.ts';

/** The tracer writes a `HoldRecord` to this file, beside its summary. */
export const HOLDS_FILE = 'holds.json';
export const MAX_CONCURRENT_THREADS = 6;

export interface ThreadName {
  readonly pid: number;
  /** The threads of a process are numbered from 1, in order of creation. */
  readonly thread: number;
}

/** The line of JavaScript, TypeScript or Python that asked for a late event. */
export interface Origin {
  readonly function?: string | undefined;
  readonly file: string;
  readonly line: number;
  /** Set if the line only started the work, and a library made the request later or in another thread. */
  readonly isInherited?: boolean | undefined;
}

/** A hold that took place. */
export interface HeldThread extends ThreadName {
  readonly hold: Hold;
  /** The path of the executable or library. Empty for a late event. */
  readonly path: string;
  readonly location?: Location | undefined;
  /** Set for a late event of Node.js or Python, whose origin a run with `findsOrigins` may find. */
  readonly isInInterpreter?: true | undefined;
  readonly origin?: Origin | undefined;
  /** The virtual time at which the hold began, in ms. */
  readonly time: number;
  /** How long it lasted, in ms. A timeout of the program or the end of the process can shorten it. */
  readonly lasted: number;
  /** The other threads of the same node or command that ran meanwhile, up to `MAX_CONCURRENT_THREADS`. */
  readonly meanwhile: readonly ThreadName[];
}

interface HoldRecord {
  /** What the seed drew, such as `dense, memory sites, up to 10 ms`. */
  readonly policy: string;
  readonly held: readonly HeldThread[];
}

/** The part of the tracer's summary that concerns holds. */
export interface HoldSummary {
  readonly count: number;
  readonly hasBreakpoints: boolean;
  /** The run's own options, which a repetition needs. */
  readonly loops?: LoopOptions | undefined;
  readonly hasSlowedLoops: boolean;
  readonly hasPreemptedLoops?: boolean | undefined;
  /** The loop that ended the run, if another run could preempt it. */
  readonly stalledLoop?: EndlessLoop | undefined;
  /** The patterns of `only` that matched no code in which threads can be held. Absent if the seed has no holds. */
  readonly unmatched?: readonly string[] | undefined;
  readonly reaches?: SiteReaches | undefined;
  /** The compilers and linkers that ran. */
  readonly compilers: readonly string[];
  /** Sentences about Java code that had no sites. */
  readonly withoutSites?: readonly string[] | undefined;
}

export function writeHolds(folder: string, record: HoldRecord): void {
  writeFileSync(join(folder, HOLDS_FILE), `${JSON.stringify(record)}\n`);
}

/** Returns undefined if `folder` holds no run with holds. */
export function readHolds(folder: string): HoldRecord | undefined {
  try {
    return JSON.parse(readFileSync(join(folder, HOLDS_FILE), 'utf8')) as HoldRecord;
  } catch {
    return undefined;
  }
}
