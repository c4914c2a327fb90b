/**
 * Sorts operations by call and merges their calls and returns into one sequence of events.
 *
 * Operations are read once. After that, only numeric columns are used, indexed by position in call order.
 */
import type { ObservedOperations } from './horizon.ts';
import { sortByTime } from '../structures/by-time.ts';

/** The return position of an operation that never returns. */
export const NEVER_RETURNS = 2 ** 31 - 1;

const NO_SLOT = -1;

export interface Columns {
  /** The index of each operation in the input. */
  readonly positions: Int32Array;
  readonly classOf: Int32Array;
  readonly call: Float64Array;
  /** The return time of each operation, or Infinity if its outcome is unknown. */
  readonly return: Float64Array;
}

export interface Layout extends ObservedOperations {
  /**
   * The calls and returns in time order, encoded as `operation * 2` for a call and `operation * 2 + 1` for a return.
   */
  readonly events: Int32Array;
  readonly slots: number;
}

/** Sorts the operations by call time, omitting those that a negative `classOf` entry marks as dropped. */
export function sortByCallTime(columns: Columns): Columns {
  const { positions, classOf, call } = columns;
  const order = new Int32Array(positions.length);
  let staying = 0;
  let inOrder = true;
  let last = -Infinity;
  for (let place = 0; place < positions.length; place++) {
    if (classOf[place]! < 0) continue;
    order[staying++] = place;
    inOrder &&= call[place]! >= last;
    last = call[place]!;
  }
  if (inOrder && staying === positions.length) return columns;
  const places = order.subarray(0, staying);
  if (!inOrder) sortByTime(places, call);
  return selectRows(columns, places);
}

/** Returns the rows at `places`, in that order. */
export function selectRows(from: Columns, places: Int32Array): Columns {
  const columns = allocateColumns(places.length);
  const { positions, classOf, call, return: end } = columns;
  for (let i = 0; i < places.length; i++) {
    const place = places[i]!;
    positions[i] = from.positions[place]!;
    classOf[i] = from.classOf[place]!;
    call[i] = from.call[place]!;
    end[i] = from.return[place]!;
  }
  return columns;
}

/** Allocates columns for `count` operations. */
export function allocateColumns(count: number): Columns {
  return {
    positions: new Int32Array(count),
    classOf: new Int32Array(count),
    call: new Float64Array(count),
    return: new Float64Array(count),
  };
}

export function buildEventLayout({ classOf, call, return: end }: Columns): Layout {
  const count = classOf.length;
  const returns = completedOperationPositions(end);
  sortByTime(returns, end);
  const events = new Int32Array(count + returns.length);
  const slotOf = new Int32Array(count).fill(NO_SLOT);
  const calledAt = new Int32Array(count);
  const returnedAt = new Int32Array(count).fill(NEVER_RETURNS);
  const free: number[] = [];
  let slots = 0;
  let called = 0;
  let returned = 0;
  for (let e = 0; e < events.length; e++) {
    // Intervals are closed: at equal times, a call comes before a return.
    if (called < count && (returned === returns.length || call[called]! <= end[returns[returned]!]!)) {
      events[e] = called * 2;
      calledAt[called] = e;
      if (end[called] !== Infinity) slotOf[called] = free.pop() ?? slots++;
      called++;
    } else {
      const returningOperation = returns[returned++]!;
      events[e] = returningOperation * 2 + 1;
      returnedAt[returningOperation] = e;
      free.push(slotOf[returningOperation]!);
    }
  }
  return { events, classOf, slotOf, slots, count, calledAt, returnedAt };
}

/** Positions of the operations that return. */
function completedOperationPositions(end: Float64Array): Int32Array {
  const known = new Int32Array(end.length);
  let count = 0;
  for (let i = 0; i < end.length; i++) if (end[i] !== Infinity) known[count++] = i;
  return known.subarray(0, count);
}
