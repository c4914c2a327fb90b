/**
 * The isolation of transactions while their history grows, to end a run early. What is broken in a part of a history stays broken
 * whatever comes after, so the part is judged as a whole, each time that it has grown by a quarter: all looks together cost a few
 * times what the last one does.
 */
import type { Op } from '../../history/op.ts';
import type { FoundViolation } from '../linearizable/online.ts';
import { explanationOf, titleOf } from './explain.ts';
import type { Level } from './levels.ts';
import { DEFAULT_LEVEL, Transactions, type TransactionsDetails } from './transactions.ts';

/** Committed transactions before the first look. */
const FIRST = 50;
const GROWTH = 1.25;
/** Milliseconds of work for one look at registers. It is small because the run waits for the result. */
const TIMEOUT = 200;

export class OnlineTransactions {
  readonly #checker: Transactions;
  #committed = 0;
  #next = FIRST;

  constructor(level: Level = DEFAULT_LEVEL) {
    this.#checker = new Transactions(level, { timeout: TIMEOUT });
  }

  /** Takes the ops of a history one by one, in order. */
  push(op: Op): FoundViolation | undefined {
    this.#checker.push(op);
    if (typeof op.process !== 'number' || op.type !== 'ok' || ++this.#committed < this.#next)
      return undefined;
    this.#next = this.#committed * GROWTH;
    const { verdict, details } = this.#checker.finish();
    if (verdict !== 'invalid') return undefined;
    // The checker documents its details so.
    const { broken, level } = details as unknown as TransactionsDetails;
    const anomaly = broken[0]!;
    return {
      checker: 'transactions',
      key: '',
      index: Math.max(0, ...anomaly.transactions.map(({ begin }) => begin)),
      description: `${titleOf(anomaly)}: the transactions are not ${level}`,
      explanation: explanationOf(anomaly),
    };
  }
}
