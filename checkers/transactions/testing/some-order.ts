/**
 * A reference checker for registers. Given an order of writes, a register history can be checked as a list history, and
 * a level holds if it holds for some order. Feasible only for a few writes.
 */
import type { Json, Op } from '../../../history/op.ts';
import { implies, type Level, LEVELS } from '../levels.ts';
import { TransactionsChecker, type TransactionsDetails } from '../transactions.ts';

type MicroOp = readonly [f: string, key: string, value: Json];

/**
 * Returns whether each level holds, omitting levels that unread appends leave undecided. Returns undefined if there are
 * more than `limit` orders.
 */
export function holdsInSomeOrder(ops: readonly Op[], limit: number): ReadonlyMap<Level, boolean> | undefined {
  const writes = new Map<string, number[][]>();
  for (const { type, value } of ops) {
    if (type !== 'invoke') continue;
    const ownWrites = new Map<string, number[]>();
    for (const [f, key, element] of value as unknown as readonly MicroOp[]) {
      if (f === 'w') ownWrites.getOrInsert(key, []).push(Number(element));
    }
    for (const [key, elements] of ownWrites) writes.getOrInsert(key, []).push(elements);
  }
  let orders: ReadonlyMap<string, readonly number[]>[] = [new Map()];
  for (const [key, runs] of writes) {
    const all = permutations(runs);
    if (orders.length * all.length > limit) return undefined;
    orders = orders.flatMap((order) => all.map((one) => new Map([...order, [key, one.flat()]])));
  }
  const holds = new Set<Level>();
  const open = new Set<Level>();
  for (const order of orders) {
    const checker = new TransactionsChecker();
    for (const op of ops) {
      const isAsked = op.type === 'invoke';
      const end = isAsked ? ops.find((other) => other.index > op.index && other.process === op.process) : op;
      const steps = toListSteps(end ?? op, order).map(([f, key, value]) =>
        isAsked && f === 'r' ? [f, key, null] : [f, key, value],
      );
      checker.push({ ...op, value: steps });
    }
    const { broken, undecided } = (checker.finish().details as TransactionsDetails | null)!;
    for (const level of LEVELS) {
      if (undecided.includes(level)) open.add(level);
      else if (!broken.some((one) => implies(level, one.level as Level))) holds.add(level);
    }
  }
  const decidedLevels = LEVELS.filter((level) => holds.has(level) || !open.has(level));
  return new Map(decidedLevels.map((level) => [level, holds.has(level)]));
}

function permutations<T>(items: readonly T[]): readonly (readonly T[])[] {
  if (items.length < 2) return [items];
  return items.flatMap((item, at) =>
    permutations([...items.slice(0, at), ...items.slice(at + 1)]).map((rest) => [item, ...rest]),
  );
}

function toListSteps(op: Op, order: ReadonlyMap<string, readonly number[]>): readonly MicroOp[] {
  const ownWrites = new Map<string, Json>();
  return (op.value as unknown as readonly MicroOp[]).map(([f, key, value]): MicroOp => {
    if (f === 'w') {
      ownWrites.set(key, value);
      return ['append', key, value];
    }
    if (op.type !== 'ok') return ['r', key, null];
    // On a register, unlike on a list, reading the transaction's own write reveals nothing about other writers.
    if (ownWrites.get(key) === value) return ['r', `nothing of ${key}`, []];
    const list = order.get(key) ?? [];
    return ['r', key, list.slice(0, list.indexOf(Number(value)) + 1)];
  });
}
