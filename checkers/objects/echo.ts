/** Checks that each response equals its request. Function: `echo`. `details`: `EchoDetails`. */
import { formatValue } from '../../history/notation.ts';
import type { Json, Op } from '../../history/op.ts';
import { TOO_FEW_OPERATIONS, valid } from '../conclusion.ts';
import { identityKey } from '../identity.ts';
import { toTruncatedList, type TruncatedList } from '../listed.ts';
import { plural } from '../../history/wording.ts';
import { PerObjectChecker, type Judgement, type ObjectJudge } from './objects.ts';

export const ECHO_FUNCTIONS = ['echo'] as const;

export type EchoDetails = {
  readonly answered: number;
  readonly wrong: TruncatedList<{
    /** Index of the completion. */
    readonly index: number;
    readonly node: string | null;
    readonly said: Json;
    readonly answered: Json;
  }>;
};

export function createEchoChecker(): PerObjectChecker {
  return new PerObjectChecker({ name: 'echo', functions: ECHO_FUNCTIONS, judge: () => new EchoJudge() });
}

class EchoJudge implements ObjectJudge<EchoDetails> {
  readonly #wrongResponses: { readonly invocation: Op; readonly completion: Op }[] = [];
  #answeredCount = 0;

  onInvocation(): void {
    // Only completions are checked.
  }

  onCompletion(invocation: Op, completion: Op): void {
    if (completion.type !== 'ok') return;
    this.#answeredCount++;
    if (identityKey(invocation.value ?? null) !== identityKey(completion.value ?? null))
      this.#wrongResponses.push({ invocation, completion });
  }

  finish(): Judgement<EchoDetails> {
    const wrongAnswers = toTruncatedList(this.#wrongResponses, ({ invocation, completion }) => ({
      index: completion.index,
      node: completion.node ?? null,
      said: invocation.value ?? null,
      answered: completion.value ?? null,
    }));
    const details = { answered: this.#answeredCount, wrong: wrongAnswers };
    const [first] = wrongAnswers.first;
    if (first !== undefined) {
      const { index, node, said, answered } = first;
      const summary = `${wrongAnswers.count} of ${plural(this.#answeredCount, 'answer')} did not match the request: ${node ?? 'a node'} answered ${formatValue(said)} with ${formatValue(answered)} (op ${index})`;
      return { verdict: 'invalid', summary, details };
    }
    if (this.#answeredCount === 0)
      return { ...TOO_FEW_OPERATIONS, summary: 'no request was answered', details };
    return {
      ...valid(this.#answeredCount),
      summary: `${plural(this.#answeredCount, 'answer')}, each equal to its request`,
      details,
    };
  }
}
