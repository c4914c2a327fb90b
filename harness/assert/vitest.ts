/**
 * `import 'faultline/vitest'` in a test, or in vitest's `setupFiles`:
 *
 *   await expect(history).toBeLinearizable('register');
 *
 * vitest is the user's own. It is no optional peer dependency of this package, as npm 10 fails to install a
 * tarball that has it as one.
 */
import { expect } from 'vitest';
import type { RequestedLevel } from '../../checkers/transactions/levels.ts';
import { type IsolationOptions, judgeTransactions } from './isolated.ts';
import {
  judgeHistory,
  type GivenHistory,
  type GivenModel,
  type Judged,
  type LinearizableOptions,
} from './linearizable.ts';

export { runPlan } from './run.ts';

interface Linearizability<R> {
  /** A matcher that is awaited. What could not be decided is not linearizable, and not `not` linearizable either. */
  toBeLinearizable(model?: GivenModel, options?: LinearizableOptions): Promise<R>;
  /** The same of transactions (`f: 'txn'`), whatever real time says; `toSatisfyLevel` names any level. */
  toBeSerializable(options?: IsolationOptions): Promise<R>;
  toSatisfyLevel(level: RequestedLevel, options?: IsolationOptions): Promise<R>;
}

declare module 'vitest' {
  // eslint-disable-next-line @typescript-eslint/no-explicit-any, @typescript-eslint/no-empty-object-type -- as vitest declares it
  interface Assertion<T = any> extends Linearizability<T> {}
  // eslint-disable-next-line @typescript-eslint/no-empty-object-type
  interface AsymmetricMatchersContaining extends Linearizability<unknown> {}
}

expect.extend({
  async toBeLinearizable(history: GivenHistory, model?: GivenModel, options?: LinearizableOptions) {
    return matched(await judgeHistory(history, model, options), this.isNot);
  },
  async toBeSerializable(history: GivenHistory, options?: IsolationOptions) {
    return matched(await judgeTransactions(history, 'serializable', options), this.isNot);
  },
  async toSatisfyLevel(history: GivenHistory, level: RequestedLevel, options?: IsolationOptions) {
    return matched(await judgeTransactions(history, level, options), this.isNot);
  },
});

/** Where nothing was decided, neither the matcher nor its opposite holds. */
function matched({ verdict, message }: Judged, isNot = false) {
  const pass = verdict === 'unknown' ? isNot : verdict === 'valid';
  return { pass, message: () => message, actual: verdict, expected: isNot ? 'invalid' : 'valid' };
}
