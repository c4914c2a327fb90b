/**
 * Checks that responses follow the protocol. A client records a malformed response as an error that starts with
 * `WRONG_ANSWER`. A function that never succeeded is untested, so the verdict is `unknown`. `details`:
 * `AnswersDetails`.
 */
import { isClientOp, type Op } from '../../history/op.ts';
import { INVALID, TOO_FEW_OPERATIONS, valid, type Conclusion } from '../conclusion.ts';
import { toTruncatedList, type TruncatedList } from '../listed.ts';
import type { Checker, CheckResult } from '../types.ts';

export const WRONG_ANSWER = 'wrong answer: ';

export type AnswersDetails = {
  readonly answered: number;
  readonly wrong: TruncatedList<{
    readonly index: number;
    readonly node: string | null;
    readonly what: string;
  }>;
  /** The functions that never succeeded, each with its last error. */
  readonly never: { readonly [f: string]: string };
};

export class AnswersChecker implements Checker {
  readonly #wrongAnswers: Op[] = [];
  readonly #neverSucceeded = new Map<string, string | undefined>();
  readonly #succeededFunctions = new Set<string>();
  #answeredCount = 0;

  push(op: Op): void {
    if (!isClientOp(op)) return;
    if (op.type === 'invoke') {
      if (!this.#neverSucceeded.has(op.f)) this.#neverSucceeded.set(op.f, undefined);
    } else if (op.type === 'ok') {
      this.#answeredCount++;
      this.#succeededFunctions.add(op.f);
    } else {
      this.#neverSucceeded.set(op.f, op.error);
      if (op.error?.startsWith(WRONG_ANSWER) === true) this.#wrongAnswers.push(op);
    }
  }

  finish(): CheckResult {
    const neverSucceeded = [...this.#neverSucceeded].filter(([f]) => !this.#succeededFunctions.has(f));
    const wrongAnswers = toTruncatedList(this.#wrongAnswers, ({ index, node, error = '' }) => ({
      index,
      node: node ?? null,
      what: error.slice(WRONG_ANSWER.length),
    }));
    const details: AnswersDetails = {
      answered: this.#answeredCount,
      wrong: wrongAnswers,
      never: Object.fromEntries(neverSucceeded.map(([f, error]) => [f, error ?? 'no answer'])),
    };
    const result = (conclusion: Conclusion, summary: string): CheckResult => ({
      checker: 'answers',
      ...conclusion,
      summary,
      details,
    });
    const [first] = wrongAnswers.first;
    if (first !== undefined) {
      const moreSuffix = wrongAnswers.count > 1 ? `, and ${wrongAnswers.count - 1} more` : '';
      return result(INVALID, `${first.node ?? 'a node'} ${first.what} (op ${first.index})${moreSuffix}`);
    }
    const [untested] = neverSucceeded;
    if (untested !== undefined) {
      const [f, error = 'no answer'] = untested;
      return result(TOO_FEW_OPERATIONS, `no \`${f}\` ever succeeded; last error: ${error}`);
    }
    if (this.#answeredCount === 0) return result(TOO_FEW_OPERATIONS, 'no request was sent');
    return result(valid(this.#answeredCount), `${this.#answeredCount} responses, all well-formed`);
  }
}
