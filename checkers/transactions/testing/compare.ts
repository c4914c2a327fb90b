/** Compares the checker's verdicts on a small history with the brute-force definitions. */
import type { Json, Op } from '../../../history/op.ts';
import { implies, type Level } from '../levels.ts';
import { TransactionsChecker, type TransactionsDetails } from '../transactions.ts';
import { holdsByDefinition } from './definition.ts';
import { holdsInSomeOrder } from './some-order.ts';

interface Comparison {
  readonly level: Level;
  /** Whether the level holds by definition. */
  readonly holds: boolean;
  readonly actual: 'holds' | 'broken' | 'undecided';
}

/** The maximum number of register write orders to try. */
const MAX_ORDERS = 12;

/** Returns an empty array if the checker produced no details. */
export function compareWithBruteForce(
  ops: readonly Op[],
  on: 'lists' | 'registers',
  initial: Json = null,
): readonly Comparison[] {
  const checker = new TransactionsChecker(undefined, { initial });
  for (const op of ops) checker.push(op);
  // The checker documents this shape for its details.
  const details = checker.finish().details as unknown as TransactionsDetails | null;
  if (details === null) return [];
  const isKnown = initial === null && ops.every(({ type }) => type === 'ok' || type === 'invoke');
  const verdictsByOrder = on === 'registers' && isKnown ? holdsInSomeOrder(ops, MAX_ORDERS) : undefined;
  const expectedVerdicts = new Map<Level, boolean>([
    ...(verdictsByOrder ?? []),
    ...holdsByDefinition(ops, initial),
  ]);
  return [...expectedVerdicts].map(([level, holds]) => ({
    level,
    holds,
    actual: details.undecided.includes(level)
      ? 'undecided'
      : details.broken.some((one) => implies(level, one.level as Level))
        ? 'broken'
        : 'holds',
  }));
}

/** Describes the first disagreement, or returns undefined if there is none. */
export function describeFirstDifference(
  ops: readonly Op[],
  comparisons: readonly Comparison[],
): string | undefined {
  const mismatch = comparisons.find(
    ({ holds, actual }) => actual !== 'undecided' && holds !== (actual === 'holds'),
  );
  if (mismatch === undefined) return undefined;
  const lines = ops.map(({ process, type, value }) => JSON.stringify([process, type, value]));
  return `${mismatch.level} ${mismatch.holds ? 'holds' : 'is broken'}, and the checker says ${mismatch.actual}:\n${lines.join('\n')}`;
}
