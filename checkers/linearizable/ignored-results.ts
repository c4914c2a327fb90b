/** Reports updates whose completion has a value that is neither their argument nor judged by the model. */
import { isDeepStrictEqual } from 'node:util';
import { excerpt, withoutTags } from '../../history/notation.ts';
import type { Json, Op } from '../../history/op.ts';
import type { OwnCaveat } from '../caveats.ts';

interface Difference {
  readonly invocation: Op;
  readonly result: Json;
  /** Whether every result so far is the same, and of another type than its argument. */
  isConstant: boolean;
  hasOtherArguments: boolean;
}

export class IgnoredResults {
  readonly #differences = new Map<string, Difference>();

  /** Takes a successful update and the value of its completion. */
  add(invocation: Op, result: Json | undefined): void {
    const { f, value: argument } = invocation;
    if (result === undefined || isAcknowledgement(result)) return;
    if (isDeepStrictEqual(argument, result)) return;

    const isRepeated = this.#differences.has(f);
    const first = this.#differences.getOrInsertComputed(f, () => ({
      invocation,
      result,
      isConstant: true,
      hasOtherArguments: false,
    }));
    first.isConstant &&= typeof result !== typeof argument && isDeepStrictEqual(result, first.result);
    first.hasOtherArguments ||=
      argument === undefined
        ? isRepeated && typeof result === 'string'
        : !isDeepStrictEqual(argument, first.invocation.value);
  }

  /** One result for all arguments, such as `STORED`, is an acknowledgement too. */
  get caveats(): readonly OwnCaveat[] {
    return [...this.#differences]
      .filter(([, { isConstant, hasOtherArguments }]) => !(isConstant && hasOtherArguments))
      .map(
        ([
          f,
          {
            invocation: { value, index },
            result,
          },
        ]) => ({
          stance: 'scope',
          cause: 'ignored-result',
          part: f,
          reason: `${f}${value === undefined ? '' : ` ${excerpt(value)}`} (op ${index}) completed with ${excerpt(result)}, but the model ignores the results of ${f}`,
        }),
      );
  }
}

function isAcknowledgement(result: Json): boolean {
  if (result === null || result === true) return true;
  return typeof result !== 'number' && /^(?:":?ok"|:ok|""|\{\})$/i.test(withoutTags(JSON.stringify(result)));
}
