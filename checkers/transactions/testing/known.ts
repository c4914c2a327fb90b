/**
 * Tests the checker on stores of known isolation: the guaranteed level must hold, and a missing level must be caught.
 */
import { implies, type Level } from '../levels.ts';
import { TransactionsChecker, type TransactionsDetails } from '../transactions.ts';
import { simulate, type TrafficSettings } from './store.ts';

/** By store: a level that the store does not satisfy, if any. */
const VIOLATED_LEVEL: { readonly [isolation in TrafficSettings['isolation']]: Level | undefined } = {
  'strict-serializable': undefined,
  'strong-snapshot-isolation': 'serializable',
  serializable: 'strict-serializable',
  'read-committed': 'read-atomic',
};
/** Large enough for each store to show its anomalies. */
const HISTORY_SIZE = { transactions: 1000, activeKeys: 5 };

/** Describes the first wrong verdict, or returns undefined if all are correct. */
export function findWrongVerdict(seed: number): string | undefined {
  for (const on of ['lists', 'registers'] as const) {
    for (const [isolation, lacking] of Object.entries(VIOLATED_LEVEL) as [
      TrafficSettings['isolation'],
      Level | undefined,
    ][]) {
      const checker = new TransactionsChecker(isolation);
      for (const op of simulate({ ...HISTORY_SIZE, objectType: on, isolation, seed })) checker.push(op);
      const { summary, details } = checker.finish();
      // The checker documents this shape for its details.
      const { broken, undecided } = details as unknown as TransactionsDetails;
      const isBroken = (level: Level): boolean => broken.some((one) => implies(level, one.level as Level));
      const description = `a store of ${on} that is ${isolation}, seed ${seed}: ${summary}`;
      if (isBroken(isolation)) return description;
      // Every level must be decided on lists. On registers some may stay undecided.
      if (on === 'lists' && undecided.length > 0) return description;
      if (lacking !== undefined && !isBroken(lacking) && !undecided.includes(lacking)) return description;
    }
  }
  return undefined;
}
