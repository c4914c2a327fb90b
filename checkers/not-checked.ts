/** A placeholder for a check that cannot run. Reports `unknown` with the reason. */
import { DEFECT } from './conclusion.ts';
import type { Checker, CheckResult } from './types.ts';

export class NotChecked implements Checker {
  readonly #result: CheckResult;

  constructor(checker: string, reason: string) {
    this.#result = { checker, ...DEFECT, summary: reason, details: null };
  }

  push(): void {}

  finish(): CheckResult {
    return this.#result;
  }
}
