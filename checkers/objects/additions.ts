/** Finds the elements that a set or queue returned although no addition that may have succeeded had begun. */
import { formatValue } from '../../history/notation.ts';
import type { Json, Op } from '../../history/op.ts';
import type { RuleViolation } from '../breaches.ts';
import { identityKey } from '../identity.ts';
import { MalformedOpError } from './objects.ts';

interface FirstResult {
  readonly element: Json;
  readonly invocation: Op;
  /** The invocations of the element's additions that had begun when the result arrived. */
  readonly additions: readonly number[];
}

export class Additions {
  readonly #invocations = new Map<string | number, number[]>();
  readonly #failed = new Set<number>();
  /** A later result has more additions to come from, so only the first can be a violation on its own. */
  readonly #firstResults = new Map<string | number, FirstResult>();

  onInvocation(invocation: Op): void {
    if (invocation.value === undefined) throw new MalformedOpError(invocation, 'expected an element');
    const identity = identityKey(invocation.value);
    this.#invocations.getOrInsert(identity, []).push(invocation.index);
  }

  onCompletion(invocation: Op, { type }: Op): void {
    if (type === 'fail') this.#failed.add(invocation.index);
  }

  /** Call when the operation that began with `invocation` returns `element`. */
  onResult(element: Json, invocation: Op): void {
    const identity = identityKey(element);
    if (this.#firstResults.has(identity)) return;
    this.#firstResults.set(identity, {
      element,
      invocation,
      additions: [...(this.#invocations.get(identity) ?? [])],
    });
  }

  breaches(): readonly RuleViolation[] {
    return [...this.#firstResults.values()].flatMap(({ element, invocation: { f, index }, additions }) => {
      if (additions.some((addition) => !this.#failed.has(addition))) return [];
      const result = `the ${f} in op ${index} returned ${formatValue(element)}`;
      const failed = additions.at(-1);
      return failed === undefined
        ? { kind: 'phantom element', what: `${result}, which no client had sent by then`, ops: [index] }
        : { kind: 'dirty read', what: `${result}, whose write failed (op ${failed})`, ops: [failed, index] };
    });
  }
}
