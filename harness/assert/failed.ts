/** The assertion error for an unexpected verdict. Works with any test runner. */
import { AssertionError } from 'node:assert';
import type { Verdict } from '../../checkers/types.ts';

export class Failed extends AssertionError {
  readonly verdict: Verdict;

  /** `message` is the human-readable explanation. */
  constructor(message: string, verdict: Verdict, expected: Verdict) {
    super({ message, actual: verdict, expected, operator: 'faultline' });
    this.name = 'Failed';
    this.verdict = verdict;
  }
}
