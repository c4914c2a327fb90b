/** Wraps a checker that does not pair ops itself, and reports `unknown` if the history is malformed. */
import type { Op } from '../history/op.ts';
import { DEFECT } from './conclusion.ts';
import { MalformedHistoryError, Pairing } from './pairing.ts';
import type { Checker, CheckResult } from './types.ts';

export class WellFormednessGuard implements Checker {
  readonly #name: string;
  readonly #checker: Checker;
  readonly #pairing = new Pairing();
  #problem: string | undefined;

  /** `name` is the name of the wrapped checker. */
  constructor(name: string, checker: Checker) {
    this.#name = name;
    this.#checker = checker;
  }

  push(op: Op): void {
    if (this.#problem !== undefined) return;
    try {
      this.#pairing.push(op);
      this.#checker.push(op);
    } catch (error) {
      if (!(error instanceof MalformedHistoryError)) throw error;
      this.#problem = `malformed history: ${error.message}`;
    }
  }

  finish(): CheckResult | Promise<CheckResult> {
    if (this.#problem === undefined) return this.#checker.finish();
    return { checker: this.#name, ...DEFECT, summary: this.#problem, details: null };
  }
}
