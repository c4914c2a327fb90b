/** Generates the history of a correct store, or its twin, in which one operation goes wrong. */
import { uniformInt } from 'pure-rand/distribution/uniformInt';
import { xoroshiro128plus } from 'pure-rand/generator/xoroshiro128plus';
import type { Json, Op, OpType } from '../../history/op.ts';

export interface Call {
  readonly f: string;
  readonly key?: string;
  readonly value?: Json;
}

export interface Store {
  /** Returns the `n`th call, counted from 1, which `left` others follow. */
  draw(n: number, process: number, left: number): Call;
  /**
   * Performs a call and returns its result. A store calls `errs` where it can go wrong, and does so if that returns true, which
   * happens at most once.
   */
  apply(call: Call, errs: () => boolean, process: number): Json | undefined;
  /** Calls that each client makes after all others have ended. */
  readonly last?: Call;
  /** The functions whose calls never time out, because the check could not decide the history then. */
  readonly reliable?: readonly string[];
}

/** Returns an integer from 0 to `limit` - 1. */
export type Below = (limit: number) => number;
export type Violation = 'none' | 'early' | 'late';

const CLIENTS = 5;
/** How many operations lie before an early violation, or after a late one. */
export const MARGIN = 500;

export interface Shape {
  readonly operations: number;
  /** One call in this many times out, or none if it is 0. Half of those calls take effect, and their clients are replaced. */
  readonly timeouts: number;
  readonly seed: number;
}

export function* twinHistory(
  create: (below: Below) => Store,
  violation: Violation,
  { operations, timeouts, seed }: Shape,
): Generator<Op> {
  const random = xoroshiro128plus(seed);
  const below: Below = (limit) => uniformInt(random, 0, limit - 1);
  const store = create(below);
  let started = 0;
  let wrongAfter = { none: Infinity, early: MARGIN, late: operations - MARGIN }[violation];
  const errs = (): boolean => {
    if (started <= wrongAfter) return false;
    wrongAfter = Infinity;
    return true;
  };
  let index = 0;
  const opOf = (process: number, type: OpType, call: Call): Op => ({
    index,
    time: 1000 * index++,
    process,
    type,
    ...call,
  });
  const perform = (call: Call, process: number): Call => {
    const value = store.apply(call, errs, process);
    return value === undefined ? call : { ...call, value };
  };

  const timesOut = ({ f }: Call): boolean =>
    timeouts > 0 && !store.reliable?.includes(f) && below(timeouts) === 0;

  const open = new Map<number, { readonly call: Call; answer?: Call }>();
  const processes = Array.from({ length: CLIENTS }, (_, client) => client);
  while (started < operations || open.size > 0) {
    const client = below(CLIENTS);
    const process = processes[client]!;
    const pending = open.get(process);
    if (pending?.answer !== undefined) {
      open.delete(process);
      yield opOf(process, 'ok', pending.answer);
    } else if (pending !== undefined && timesOut(pending.call)) {
      if (below(2)) store.apply(pending.call, () => false, process);
      open.delete(process);
      processes[client] = process + CLIENTS;
      yield { ...opOf(process, 'info', pending.call), error: 'timeout' };
    } else if (pending !== undefined) pending.answer = perform(pending.call, process);
    else if (started < operations) {
      const call = store.draw(++started, process, operations - started);
      open.set(process, { call });
      yield opOf(process, 'invoke', call);
    }
  }

  if (store.last === undefined) return;
  for (const process of processes) {
    yield { ...opOf(process, 'invoke', store.last), final: true };
    yield { ...opOf(process, 'ok', perform(store.last, process)), final: true };
  }
}
