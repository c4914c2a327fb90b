/** Compares the checker's verdicts on a small history with the brute-force definitions. */
import type { Json, Op } from '../../../history/op.ts';
import { implies, type Level } from '../levels.ts';
import { Transactions, type TransactionsDetails } from '../transactions.ts';
import { holdsByDefinition } from './definition.ts';
import { holdsInSomeOrder } from './some-order.ts';

interface Comparison {
  readonly level: Level;
  /** Whether the level holds by definition. */
  readonly holds: boolean;
  readonly found: 'holds' | 'broken' | 'undecided';
}

/** The maximum number of register write orders to try. */
const MAX_ORDERS = 12;

/** Returns an empty array if the checker produced no details. */
export function compareWithBruteForce(
  ops: readonly Op[],
  on: 'lists' | 'registers',
  initial: Json = null,
): readonly Comparison[] {
  const checker = new Transactions(undefined, { initial });
  for (const op of ops) checker.push(op);
  // The checker documents this shape for its details.
  const details = checker.finish().details as unknown as TransactionsDetails | null;
  if (details === null) return [];
  const isKnown = initial === null && ops.every(({ type }) => type === 'ok' || type === 'invoke');
  const some = on === 'registers' && isKnown ? holdsInSomeOrder(ops, MAX_ORDERS) : undefined;
  const wanted = new Map<Level, boolean>([...(some ?? []), ...holdsByDefinition(ops, initial)]);
  return [...wanted].map(([level, holds]) => ({
    level,
    holds,
    found: details.undecided.includes(level)
      ? 'undecided'
      : details.broken.some((one) => implies(level, one.level as Level))
        ? 'broken'
        : 'holds',
  }));
}

/** Describes the first disagreement, or returns undefined if there is none. */
export function describeFirstDifference(ops: readonly Op[], all: readonly Comparison[]): string | undefined {
  const wrong = all.find(({ holds, found }) => found !== 'undecided' && holds !== (found === 'holds'));
  if (wrong === undefined) return undefined;
  const lines = ops.map(({ process, type, value }) => JSON.stringify([process, type, value]));
  return `${wrong.level} ${wrong.holds ? 'holds' : 'is broken'}, and the checker says ${wrong.found}:\n${lines.join('\n')}`;
}
