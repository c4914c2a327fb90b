/** What the tracer records of a replay for `faultline trace`. */

/** Has one `TimelineEntry` in each line, in order of time. */
export const TIMELINE_FILE = 'timeline.jsonl';

export interface EntryOrigin {
  /** Virtual time, in ns. */
  readonly time: number;
  readonly step: number;
  /** Absent for a command. */
  readonly node?: string | undefined;
  readonly program: string;
  readonly pid: number;
  readonly tid: number;
  /** The threads of a process are numbered from 1, in order of creation. */
  readonly thread: number;
}

export type EntryDetails =
  /** A call is listed when it returns, or when its thread ends. */
  | {
      readonly kind: 'call';
      readonly call: string;
      readonly args: readonly string[];
      /** Null if the call never returned. */
      readonly result: number | null;
      /** The name of the error, such as `EAGAIN`. */
      readonly error?: string | undefined;
      /** The time at which the thread made the call, in ns. */
      readonly began: number;
    }
  | { readonly kind: 'signal'; readonly signal: string }
  /** The thread has made so many calls that cannot block in a row that the rest of them are not listed. */
  | { readonly kind: 'omission' }
  /** The thread has made the command's output grow to this size. */
  | { readonly kind: 'output'; readonly size: number };

export type TimelineEntry = EntryOrigin & EntryDetails;

/** Has one `WriteEntry` in each line, in the order in which the fates were decided. */
export const WRITES_FILE = 'writes.jsonl';

/** A write to a TCP connection, or a datagram, between two nodes or between a node and the clients. */
export interface WriteEntry {
  readonly from: string;
  readonly to: string;
  /** The virtual times of the write, and of its arrival or loss, in ns. */
  readonly sent: number;
  readonly at: number;
  /** `ok`: it reached the receiver's socket. `closed`: there was none. `pending`: the run ended first. */
  readonly fate: 'ok' | 'cut' | 'lost' | 'down' | 'closed' | 'pending';
  readonly step: number;
  /** 0 for a connection attempt that a fault has blocked. */
  readonly size: number;
  /** The first bytes, in Base64. */
  readonly data: string;
}
