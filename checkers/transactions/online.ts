/**
 * Checks transaction isolation during a run, to end the run early. A violation in a prefix persists, so the whole
 * prefix is rechecked each time it grows by a quarter. All checks together cost a small multiple of the last one.
 */
import { violationDetailsOf } from '../details.ts';
import type { Op } from '../../history/op.ts';
import type { FoundViolation } from '../linearizable/online.ts';
import { explanationOf, titleOf } from './explain.ts';
import type { RequestedLevel } from './levels.ts';
import { DEFAULT_LEVEL, TransactionsChecker } from './transactions.ts';

/** The number of committed transactions before the first check. */
const COMMITS_BEFORE_FIRST_CHECK = 50;
const CHECK_INTERVAL_GROWTH = 1.25;
/** Milliseconds of work for one check on registers. Small, because the run waits for the result. */
const TIMEOUT_MS = 200;

export class OnlineTransactions {
  readonly #checker: TransactionsChecker;
  #committedCount = 0;
  #nextCheckAt = COMMITS_BEFORE_FIRST_CHECK;

  constructor(level: RequestedLevel = DEFAULT_LEVEL) {
    this.#checker = new TransactionsChecker(level, { timeout: TIMEOUT_MS });
  }

  /** Takes the ops of a history one by one, in order. */
  push(op: Op): FoundViolation | undefined {
    this.#checker.push(op);
    if (typeof op.process !== 'number' || op.type !== 'ok' || ++this.#committedCount < this.#nextCheckAt)
      return undefined;
    this.#nextCheckAt = this.#committedCount * CHECK_INTERVAL_GROWTH;
    const details = violationDetailsOf([this.#checker.finish()], 'transactions');
    if (details === undefined) return undefined;
    const { broken, level } = details;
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
