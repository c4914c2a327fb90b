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
 * the start of each `round`, `rounds.ended`, `final-reads`, `ended-early`, `step-limit`, `gave-up`, `cut-off`, `not-ready`, its own stalls (`stalled`), calm periods (`calm.began`, `calm.ended`) and pauses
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
  /** On an invocation that a reader has moved to another process, after a tie or an unknown outcome: the client's first process. */
  readonly client?: number | undefined;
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
  /** What the client knew about a `fail` or `info`. Checks prefer it to the text of `error`. */
  readonly failure?: Failure;
  /** The start of the server's answer, if it says more than `value` and `error`. No check reads this. */
  readonly serverText?: string;
  /** Set on the final reads of an imported history (Jepsen's `:final?`). A run records a `final-reads` op instead. */
  readonly final?: true;
  /** Set if a broker may have moved the consumer during this operation (Jepsen's `:rebalance-log`). */
  readonly rebalanced?: true;
  /** On the completion of an operation that was sent more than once: each request, in order. No check reads this. */
  readonly attempts?: readonly OpAttempt[];
}

/**
 * - `declined`: the system processed the request, and its condition did not hold.
 * - `refused`: the request was never sent, or the node said that it does not take it.
 * - `timeout`: no answer arrived in time, at the client or at a node on the way.
 * - `error`: anything else, including a broken connection.
 */
export const FAILURE_KINDS = ['declined', 'refused', 'timeout', 'error'] as const;

export type Failure = {
  readonly kind: (typeof FAILURE_KINDS)[number];
  /** The name of the exception's class, such as `TypeError`. */
  readonly class?: string;
  /** The HTTP status. */
  readonly status?: number;
  /** The code of the system or the driver, such as `ECONNRESET` or a SQLSTATE. */
  readonly code?: string;
};

export type OpAttempt = {
  /** When the request was sent, in the units of `Op.time`. */
  readonly time: number;
  readonly type: Exclude<OpType, 'invoke'>;
  readonly node?: string;
  readonly error?: string;
};

/** The `error` of a cas that was executed and found a different value. */
export const CAS_MISMATCH_ERROR = 'mismatch';

/** Returns the process by which the user knows the client of an invocation. */
export const clientOf = ({ client, process }: Pick<Op, 'client' | 'process'>): ProcessId => client ?? process;

export function isClientOp(op: Op): boolean {
  return typeof op.process === 'number';
}

/** The `code` of a timeout for which the runner has stopped waiting early, so that it says nothing about the system. */
export const NOT_AWAITED = 'not-awaited';

/** Returns undefined unless `value` is a failure. Other tools may use the field's name for something else. */
export function parseFailure(value: unknown): Failure | undefined {
  if (typeof value !== 'object' || value === null) return undefined;
  const { kind: given, class: name, status, code } = value as Record<string, unknown>;
  const kind = FAILURE_KINDS.find((one) => one === given);
  return (
    kind && {
      kind,
      ...(typeof name === 'string' && { class: name }),
      ...(typeof status === 'number' && { status }),
      ...(typeof code === 'string' && { code }),
    }
  );
}
