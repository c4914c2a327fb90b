/** Generates small transaction histories of a store whose only guarantee is one write order per key. */
import type { Json, Op } from '../../../history/op.ts';

const KEYS = ['x', 'y'];

/** A linear congruential generator, sufficient for small ranges. */
function seededChooser(seed: number): (bound: number) => number {
  let state = Math.imul(seed, 2_654_435_761) >>> 0;
  return (bound) => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return Math.floor((state / 2 ** 32) * bound);
  };
}

interface Transaction {
  readonly process: number;
  readonly steps: { isRead: boolean; key: string; value: Json }[];
  readonly type: 'ok' | 'info';
}

/** Generates 2 to `most` transactions. */
export function randomTransactions(
  seed: number,
  on: 'lists' | 'registers' = 'lists',
  most = 4,
): readonly Op[] {
  const choose = seededChooser(seed);
  const lists: { readonly [key: string]: number[] } = { x: [], y: [] };
  const transactions: Transaction[] = Array.from({ length: 2 + choose(most - 1) }, (_, at) => ({
    process: choose(3) === 0 ? 0 : at,
    type: choose(12) === 0 ? 'info' : 'ok',
    steps: Array.from({ length: 1 + choose(3) }, () => {
      const key = KEYS[choose(2)]!;
      const isRead = choose(2) === 0;
      if (!isRead) lists[key]!.push(lists[key]!.length + 1);
      return { isRead, key, value: isRead ? null : lists[key]!.length };
    }),
  }));
  // Generate read results once all appends are known, so that most results are plausible.
  for (const { steps } of transactions) {
    const lengths: { [key: string]: number } = {};
    const ownWrites: { [key: string]: number[] } = { x: [], y: [] };
    for (const step of steps) {
      if (!step.isRead) ownWrites[step.key]!.push(Number(step.value));
      else {
        const ownElements = ownWrites[step.key]!;
        const others = lists[step.key]!.filter((element) => !ownElements.includes(element));
        lengths[step.key] ??= choose(others.length + 1);
        const list = [...others.slice(0, lengths[step.key]), ...ownElements];
        step.value = on === 'lists' ? list : (list.at(-1) ?? null);
      }
    }
  }
  const ops: Op[] = [];
  const push = ({ process, steps }: Transaction, type: Op['type']): void => {
    const value = steps.map(({ isRead, key, value }): Json => [
      isRead ? 'r' : on === 'lists' ? 'append' : 'w',
      key,
      isRead && type !== 'ok' ? null : value,
    ]);
    ops.push({ index: ops.length, time: ops.length, process, type, f: 'txn', value });
  };
  const open = new Map<number, Transaction>();
  const ended = new Set<number>();
  const end = (process: number): void => {
    const one = open.get(process);
    if (one === undefined) return;
    open.delete(process);
    push(one, one.type);
    if (one.type === 'info') ended.add(process);
  };
  for (const one of transactions) {
    end(one.process);
    // A process cannot be reused after an unknown outcome.
    const transaction = ended.has(one.process)
      ? { ...one, process: one.process + 10 * (ops.length + 1) }
      : one;
    open.set(transaction.process, transaction);
    push(transaction, 'invoke');
    for (const process of [...open.keys()]) if (choose(2) === 0) end(process);
  }
  for (const process of [...open.keys()]) end(process);
  return ops;
}
