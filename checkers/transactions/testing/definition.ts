/**
 * Brute-force serializability and snapshot isolation: tries every schedule of begins and commits for one in which each
 * transaction reads what it recorded. Feasible only for a few transactions.
 */
import type { Json, Op } from '../../../history/op.ts';
import { initialValueOf } from '../initial-values.ts';
import type { Level } from '../levels.ts';

interface Transaction {
  readonly process: number;
  readonly begin: number;
  /** Infinity if the outcome is unknown. */
  readonly end: number;
  readonly steps: readonly (readonly [f: string, key: string, value: Json])[];
}

type State = ReadonlyMap<string, readonly Json[]>;
type OrderConstraint = 'none' | 'session' | 'time';

const LEVELS_BY_ORDER: readonly (readonly [OrderConstraint, serializable: Level, snapshot: Level])[] = [
  ['none', 'serializable', 'snapshot-isolation'],
  ['session', 'session-serializable', 'session-snapshot-isolation'],
  ['time', 'strict-serializable', 'strong-snapshot-isolation'],
];

export function holdsByDefinition(ops: readonly Op[], initial: Json = null): ReadonlyMap<Level, boolean> {
  const transactions: Transaction[] = [];
  for (const op of ops) {
    if (op.type !== 'invoke') continue;
    const end = ops.find(({ index, process }) => index > op.index && process === op.process);
    if (end?.type === 'fail') continue;
    const isKnown = end?.type === 'ok';
    transactions.push({
      process: Number(op.process),
      begin: op.index,
      end: isKnown ? end.index : Infinity,
      steps: (isKnown ? end : op).value as unknown as Transaction['steps'],
    });
  }
  const completedTransactions = transactions.filter(({ end }) => end !== Infinity);
  const unknown = transactions.filter(({ end }) => end === Infinity);
  const start: State = new Map(
    transactions
      .flatMap(({ steps }) => steps)
      .map(([, key]) => [key, [initialValueOf(initial, key) ?? []].flat()]),
  );
  const holds = new Map<Level, boolean>();
  for (const [order, serializable, snapshot] of LEVELS_BY_ORDER) {
    for (const [level, isSerial] of [
      [serializable, true],
      [snapshot, false],
    ] as const) {
      // Try every subset of the transactions of unknown outcome.
      const choices = Array.from({ length: 2 ** unknown.length }, (_, chosen) => [
        ...completedTransactions,
        ...unknown.filter((_, bit) => (chosen >> bit) & 1),
      ]);
      holds.set(
        level,
        choices.some((all) => hasSchedule(all, order, isSerial, start)),
      );
    }
  }
  return holds;
}

function hasSchedule(
  transactions: readonly Transaction[],
  order: OrderConstraint,
  isSerial: boolean,
  start: State,
): boolean {
  const comesBefore = (one: Transaction, other: Transaction): boolean =>
    one.end < other.begin && (order === 'time' || (order === 'session' && one.process === other.process));
  const search = (
    waitingTransactions: readonly Transaction[],
    running: ReadonlyMap<Transaction, State>,
    committedState: State,
  ): boolean => {
    if (waitingTransactions.length === 0 && running.size === 0) return true;
    for (const [one, snapshot] of running) {
      const after = tryCommit(one, snapshot, committedState);
      if (after === undefined) continue;
      const rest = new Map(running);
      rest.delete(one);
      if (search(waitingTransactions, rest, after)) return true;
    }
    if (isSerial && running.size > 0) return false;
    return waitingTransactions.some((one) => {
      const isTooEarly = [...waitingTransactions, ...running.keys()].some((other) => comesBefore(other, one));
      if (isTooEarly || !readsMatchSnapshot(one, committedState)) return false;
      const rest = waitingTransactions.filter((other) => other !== one);
      return search(rest, new Map(running).set(one, committedState), committedState);
    });
  };
  return search(transactions, new Map(), start);
}

/** Whether the transaction's reads match this snapshot plus its own appends. */
function readsMatchSnapshot({ steps, end }: Transaction, snapshot: State): boolean {
  const state = new Map(snapshot);
  return steps.every(([f, key, value]) => {
    const list = state.get(key) ?? [];
    if (f !== 'r') state.set(key, [...list, value]);
    if (f !== 'r' || end === Infinity) return true;
    // A register holds the last value written.
    return Array.isArray(value)
      ? JSON.stringify(list) === JSON.stringify(value)
      : (list.at(-1) ?? null) === value;
  });
}

/** First committer wins: returns undefined if another transaction appended to the same list since the snapshot. */
function tryCommit({ steps }: Transaction, snapshot: State, committedState: State): State | undefined {
  const after = new Map(committedState);
  for (const [f, key, value] of steps) {
    if (f === 'r') continue;
    if ((snapshot.get(key) ?? []).length !== (committedState.get(key) ?? []).length) return undefined;
    after.set(key, [...(after.get(key) ?? []), value]);
  }
  return after;
}
