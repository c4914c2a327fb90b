/** What the checker says of a small history beside what holds by definition. */
import type { Json, Op } from '../../../history/op.ts';
import { implies, type Level } from '../levels.ts';
import { Transactions, type TransactionsDetails } from '../transactions.ts';
import { holdsByDefinition } from './definition.ts';
import { holdsInSomeOrder } from './some-order.ts';

interface Comparison {
  readonly level: Level;
  /** By definition. */
  readonly holds: boolean;
  readonly found: 'holds' | 'broken' | 'undecided';
}

/** Orders of writes to registers that are tried. */
const MOST_ORDERS = 12;

/** Empty where there is nothing to judge: transactions that only read. */
export function compared(
  ops: readonly Op[],
  on: 'lists' | 'registers',
  initial: Json = null,
): readonly Comparison[] {
  const checker = new Transactions(undefined, { initial });
  for (const op of ops) checker.push(op);
  // The checker documents its details so.
  const details = checker.finish().details as unknown as TransactionsDetails | null;
  if (details === null) return [];
  const isKnown = initial === null && ops.every(({ type }) => type === 'ok' || type === 'invoke');
  const some = on === 'registers' && isKnown ? holdsInSomeOrder(ops, MOST_ORDERS) : undefined;
  const wanted = new Map<Level, boolean>([...(some ?? []), ...holdsByDefinition(ops, initial)]);
  return [...wanted].map(([level, holds]) => ({
    level,
    holds,
    found: details.undecided.includes(level)
      ? 'undecided'
      : details.broken.some((one) => implies(level, one.level))
        ? 'broken'
        : 'holds',
  }));
}

/** What differs, for people; undefined where nothing does. */
export function differenceIn(ops: readonly Op[], all: readonly Comparison[]): string | undefined {
  const wrong = all.find(({ holds, found }) => found !== 'undecided' && holds !== (found === 'holds'));
  if (wrong === undefined) return undefined;
  const lines = ops.map(({ process, type, value }) => JSON.stringify([process, type, value]));
  return `${wrong.level} ${wrong.holds ? 'holds' : 'is broken'}, and the checker says ${wrong.found}:\n${lines.join('\n')}`;
}
