/**
 * The history format, the only interface between running a system and checking it. Each op is one line of
 * `history.jsonl`. A client operation consists of two ops by the same process: an `invoke` and a completion.
 *
 * - `ok`: the operation took effect, and `value` is what the client saw.
 * - `fail`: the operation definitely had no effect (for a cas, see `error` below).
 * - `info`: the outcome is unknown; the operation may take effect at any later time, or never. The process never
 *   invokes again, and the worker continues under a new process number.
 *
 * The nemesis records the same pair of ops for the start and for the stop of each fault, under its own process name
 * (`nemesis-0`, …, or `nemesis-hand` for manual faults). Spontaneous events and markers are a single `info` op: `host`
 * records a node that stopped on its own (`node.halted`, `node.exited`), and `runner` records the start of the
 * `final-reads`, `ended-early`, `step-limit`, `gave-up`, `cut-off`, `not-ready`, calm periods (`calm.began`, `calm.ended`) and pauses
 * (`workload.paused`, `workload.resumed`).
 */

/** Any JSON value. */
export type Json = string | number | boolean | null | readonly Json[] | { readonly [key: string]: Json };

export type OpType = 'invoke' | 'ok' | 'fail' | 'info';

/** A client's logical process is a number; the nemesis and its lanes have names. */
export type ProcessId = number | string;

export interface Op {
  /** Position in the history, from 0, without gaps. The order of indices is the real-time order. */
  readonly index: number;
  /** Monotonic nanoseconds since the start of the run. */
  readonly time: number;
  readonly process: ProcessId;
  readonly type: OpType;
  /** The function: `read`, `put`, `cas`, … or a fault's `partition.start`, `partition.stop`, … */
  readonly f: string;
  /** The object that the operation acts on, if the workload has several. */
  readonly key?: string;
  /** The argument of an `invoke`, or the result of a completion. The argument of a cas is `[expected, new]`. */
  readonly value?: Json;
  /** The node that responded, if known. */
  readonly node?: string;
  /**
   * The reason for a `fail` or `info`. On a failed cas, `mismatch` means that the system found a different value, and
   * is checked as an observation. Any other `fail` carries no information about the state.
   */
  readonly error?: string;
  /** Set on the final reads of an imported history (Jepsen's `:final?`). A run records a `final-reads` op instead. */
  readonly final?: true;
  /** On the completion of an operation that was sent more than once: each request, in order. No check reads this. */
  readonly attempts?: readonly OpAttempt[];
}

export type OpAttempt = {
  /** When the request was sent, in the units of `Op.time`. */
  readonly time: number;
  readonly type: Exclude<OpType, 'invoke'>;
  readonly node?: string;
  readonly error?: string;
};

/** The `error` of a cas that was executed and found a different value. */
export const CAS_MISMATCH_ERROR = 'mismatch';

export function isClientOp(op: Op): boolean {
  return typeof op.process === 'number';
}
