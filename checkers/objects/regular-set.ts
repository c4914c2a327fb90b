/**
 * Checks read-after-write for grow-only sets: a read contains every element that was acknowledged before it began, and
 * only elements whose addition began before it ended and did not fail. An element whose addition is in progress or has
 * an unknown outcome may come and go, as it does in a quorum store.
 *
 * Functions: `add` takes the element, and `read` returns a list. `details`: `BreachDetails` for each invalid key.
 */
import { isList } from '../../history/json.ts';
import { formatValue } from '../../history/notation.ts';
import type { Json, Op } from '../../history/op.ts';
import { judgementOfBreaches, type RuleViolation } from '../breaches.ts';
import { TOO_FEW_OPERATIONS, valid } from '../conclusion.ts';
import { identityKey } from '../identity.ts';
import { plural } from '../../history/wording.ts';
import { Additions } from './additions.ts';
import { MalformedOpError, PerObjectChecker, type Judgement, type ObjectJudge } from './objects.ts';
import { SET_FUNCTIONS } from './set.ts';
import type { StalenessLimit } from './staleness-limit.ts';

export function createRegularSetChecker(limit?: StalenessLimit): PerObjectChecker {
  return new PerObjectChecker({
    name: 'regular-set',
    functions: SET_FUNCTIONS,
    judge: () => new RegularSetJudge(limit),
  });
}

interface AcknowledgedElement {
  readonly element: Json;
  /** The indices of the invocation and the completion of its addition. */
  readonly start: number;
  readonly end: number;
  readonly endTime: number;
  /** The invocation of the first read that should have contained the element and did not. */
  firstMiss?: Op;
  /** The invocation of the last read so far, if it missed the element too. */
  lastMiss?: Op | undefined;
}

class RegularSetJudge implements ObjectJudge {
  readonly #additions = new Additions();
  /** In the order of acknowledgement. */
  readonly #acknowledged = new Map<string | number, AcknowledgedElement>();
  readonly #limit: StalenessLimit | undefined;
  #readCount = 0;

  constructor(limit: StalenessLimit | undefined) {
    this.#limit = limit;
  }

  onInvocation(invocation: Op): void {
    if (invocation.f === 'add') this.#additions.onInvocation(invocation);
  }

  onCompletion(invocation: Op, completion: Op): void {
    if (invocation.f === 'read')
      return completion.type === 'ok' ? this.#onRead(invocation, completion) : undefined;
    this.#additions.onCompletion(invocation, completion);
    const element = invocation.value!;
    if (completion.type === 'ok' && !this.#acknowledged.has(identityKey(element)))
      this.#acknowledged.set(identityKey(element), {
        element,
        start: invocation.index,
        end: completion.index,
        endTime: completion.time,
      });
  }

  finish(finalReads = Infinity): Judgement {
    if (this.#readCount === 0) return { ...TOO_FEW_OPERATIONS, summary: 'no read succeeded', details: null };
    const misses = [...this.#acknowledged.values()].flatMap(
      ({ element, start, endTime, firstMiss, lastMiss }): RuleViolation[] => {
        if (firstMiss === undefined) return [];
        const isLost = lastMiss !== undefined && lastMiss.index > finalReads;
        const { index: read, time } = isLost ? lastMiss : firstMiss;
        const what = `the ${isLost ? 'final ' : ''}read in op ${read} lacks ${formatValue(element)}, whose addition had been acknowledged (op ${start})`;
        const breach = { kind: isLost ? 'lost element' : 'stale read', what, ops: [start, read] };
        const age = time - endTime;
        return [this.#limit ? { ...breach, what: what + this.#limit.describeExcess(age), age } : breach];
      },
    );
    const breaches = [...misses, ...this.#additions.breaches()];
    if (breaches.length > 0) return judgementOfBreaches(breaches);
    const summary = `${plural(this.#readCount, 'read')} of ${plural(this.#acknowledged.size, 'acknowledged element')} missed none that came before${this.#limit ? ', within the limit on staleness' : ''}`;
    return { ...valid(this.#readCount), summary, details: null };
  }

  #onRead(invocation: Op, completion: Op): void {
    const elements = completion.value ?? [];
    if (!isList(elements)) throw new MalformedOpError(completion, 'expected a list of elements');
    this.#readCount++;
    for (const element of elements) this.#additions.onResult(element, invocation);
    const present = new Set(elements.map(identityKey));
    let stalest: number | undefined;
    for (const [identity, acknowledged] of this.#acknowledged) {
      if (acknowledged.end > invocation.index) break;
      acknowledged.lastMiss = undefined;
      if (present.has(identity)) continue;

      const age = invocation.time - acknowledged.endTime;
      stalest ??= age;
      if (this.#limit?.allows(age)) continue;
      acknowledged.lastMiss = invocation;
      acknowledged.firstMiss ??= invocation;
    }
    if (stalest !== undefined) this.#limit?.countStaleRead(stalest);
  }
}
