/**
 * Numeric representation of a partition for `zones`: each operation's kind, state numbers and times. Operations are
 * identified by position, in an order consistent with real time: no operation precedes an operation that returned
 * before its call.
 */
import { MODEL_ERROR, CONTRADICTORY, NONE, OTHER } from '../structures/kinds.ts';
import type { PartitionOperations, Model, Operation } from '../model.ts';
import { ROW_BYTES, encodeOperationRows, type Columns, type Rows } from '../structures/rows.ts';
import { ScratchArena } from '../structures/scratch.ts';
import type { StateTable } from '../structures/states.ts';

/** The algorithm does not apply or could not decide. */
export interface UndecidedResult {
  readonly kind: 'undecided';
  readonly why: string;
}

export interface History<S, I, O> extends Columns {
  /** Number of leading operations to consider. The remaining operations are called after the end of the prefix. */
  readonly count: number;
  readonly givenOperations: PartitionOperations<I, O>;
  /** The complete state table. No more states are added. */
  readonly states: StateTable<S>;
  readonly initialState: number;
  /** The appended string of each append operation, by position. */
  readonly appends: ReadonlyMap<number, string>;
  /** The arena that holds the columns and all arrays derived from them. */
  readonly scratch: ScratchArena;
}

/** Approximate bytes per operation, including derived arrays. */
export const BYTES_PER_OPERATION = 150;

export function toNumberedHistory<S, I, O>(
  model: Model<S, I, O>,
  givenOperations: PartitionOperations<I, O>,
): History<S, I, O> | UndecidedResult {
  const { operations } = givenOperations;
  const count = operations.length;
  const scratch = new ScratchArena((BYTES_PER_OPERATION + ROW_BYTES) * count);
  const rows = encodeOperationRows(model, operations, scratch);
  scratch.retainAll();
  return historyFromRows(rows, model, givenOperations, scratch);
}

/** Like `toNumberedHistory`, for existing rows. Frees the previous temporary allocations in `scratch`. */
export function historyFromRows<S, I, O>(
  rows: Rows<S, I, O>,
  model: Model<S, I, O>,
  givenOperations: PartitionOperations<I, O>,
  scratch: ScratchArena,
): History<S, I, O> | UndecidedResult {
  const { states, initial, appends, length, unsupportedKind, unsupportedOperation } = rows;
  switch (unsupportedKind) {
    case NONE:
      break;
    case OTHER:
      return createUndecidedResult('there are updates other than appends');
    case MODEL_ERROR:
      // Repeat the model calls, so that the error propagates.
      model.init();
      if (unsupportedOperation) model.effect?.(unsupportedOperation.input, unsupportedOperation.output);
      return createUndecidedResult('the model throws for some operations');
    case CONTRADICTORY:
      return createUndecidedResult(wrongHintReason(unsupportedOperation!));
    default:
      return createUndecidedResult('some operations are not plain reads, writes or appends');
  }
  // Operations are usually in call or return order already. Otherwise sort by call.
  if (!rows.inOrder)
    return toNumberedHistory(model, {
      operations: [...givenOperations.operations].sort((a, b) => a.call - b.call),
    });
  scratch.begin();
  const { kindOf, from, to, call, return: end } = rows.columns(scratch);
  // List the properties explicitly: a spread would create a new hidden class for each partition, and the code that
  // reads the object would be recompiled each time.
  return {
    count: length,
    givenOperations,
    kindOf,
    from,
    to,
    call,
    return: end,
    states,
    initialState: initial,
    appends,
    scratch,
  };
}

/** Returns a prefix that contains all operations called up to `until`, and possibly a few later ones. */
export function prefixUntil<S, I, O>(history: History<S, I, O>, until: number): History<S, I, O> {
  const { call } = history;
  let { count } = history;
  while (count > 0 && call[count - 1]! > until) count--;
  const { givenOperations, kindOf, from, to, return: end, states, initialState, appends, scratch } = history;
  return {
    count,
    givenOperations,
    kindOf,
    from,
    to,
    call,
    return: end,
    states,
    initialState,
    appends,
    scratch,
  };
}

export function wrongHintReason({ id }: Operation): string {
  return `the model’s description of operation ${id} disagrees with its step function`;
}

export function createUndecidedResult(reason: string): UndecidedResult {
  return { kind: 'undecided', why: reason };
}
