/**
 * Random access to the rows of a history, plus summary data. `line-history.ts` reads Faultline's own format on demand;
 * `loaded-history.ts` loads compressed files and other formats into memory.
 */
import type { FormatName } from '../../../../../history/reader.ts';
import type { Activity } from '../activity.ts';
import type { FaultCollector } from '../windows.ts';
import type { Row } from './rows.ts';

export interface Counts {
  /** The numbers of client invocations and of each outcome so far. */
  invoke: number;
  ok: number;
  fail: number;
  info: number;
}

export interface HistorySource {
  readonly file: string;
  readonly format: FormatName;
  /** True if each line of the file is one op in Faultline's format. */
  readonly isPlainText: boolean;
  /** The number of rows indexed so far. */
  readonly length: number;
  /** The fraction of the file that has been read, from 0 to 1. */
  readonly progress: number;
  /** True once reading has finished or failed. */
  readonly isComplete: boolean;
  /** The parse or I/O error that stopped reading, if any. */
  readonly problem: string | undefined;
  readonly counts: Readonly<Counts>;
  /** The faults found so far. */
  readonly faults: FaultCollector;
  readonly activity: Activity;
  /** The time of the last row in ns. */
  readonly lastTime: number;
  /** Returns up to `count` rows starting at `from`. */
  rows(from: number, count: number): readonly Row[];
  /** Returns the first row at or after `time` (ns), or `length` if none has been read. */
  rowAt(time: number): number;
  /** Returns the row of the op with this index, or undefined if it has not been read. */
  rowOf(index: number): number | undefined;
  /** Visits the rows in order until `visit` returns 'stop', yielding to the event loop regularly. */
  scan(visit: (row: Row, at: number) => 'stop' | undefined, from?: number): Promise<void>;
  /** Reads the file, calling `onChange` as it progresses. Never throws; errors are stored in `problem`. */
  load(onChange: () => void): Promise<void>;
  close(): void;
}
