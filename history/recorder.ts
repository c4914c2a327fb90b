/** Records the ops of a run as they happen, assigning each an index and a time. */
import type { Failure, Json, Op, OpAttempt, OpType, ProcessId } from './op.ts';

/** An op without the index and time, which the recorder assigns. */
export interface Entry {
  readonly process: ProcessId;
  readonly type: OpType;
  readonly f: string;
  readonly key?: string | undefined;
  readonly value?: Json | undefined;
  readonly node?: string | undefined;
  readonly error?: string | undefined;
  readonly failure?: Failure | undefined;
  readonly serverText?: string | undefined;
  readonly attempts?: readonly OpAttempt[] | undefined;
}

export interface Recorder {
  record(entry: Entry): Op;
}

/** Keeps a history in memory. `now` gives ns since the start of the run. */
export class MemoryHistory implements Recorder {
  readonly ops: Op[] = [];
  readonly #now: () => number;

  constructor(now: () => number) {
    this.#now = now;
  }

  record(entry: Entry): Op {
    const op = createOpFromEntry(this.ops.length, this.#now(), entry);
    this.ops.push(op);
    return op;
  }
}

/**
 * Builds an op with a fixed property order, so that all lines look alike. Every property is present, possibly as
 * undefined: checkers read objects of one hidden class several times faster than objects of ten.
 */
export function createOpFromEntry(
  index: number,
  time: number,
  { process, type, f, key, value, node, error, failure, serverText, attempts }: Entry,
): Op {
  const op = { index, time, process, type, f, key, value, node, error } as Op;
  if (failure !== undefined) Object.assign(op, { failure });
  if (serverText !== undefined) Object.assign(op, { serverText });
  return attempts === undefined ? op : Object.assign(op, { attempts });
}
