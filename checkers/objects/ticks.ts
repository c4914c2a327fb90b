/**
 * Checks that a system's clock never runs backwards: a request made after a response must not return an earlier time
 * than that response.
 *
 * The condition is sufficient: if no two responses violate it, sorting by returned time, with ties broken by
 * invocation, gives an order that respects real time. Each response is therefore compared only with the highest time
 * returned before its invocation, which takes linear time. Unknown outcomes are ignored.
 *
 * Function: `tick` returns a number. `details`: `TicksDetails`.
 */
import type { Op } from '../../history/op.ts';
import { TOO_FEW_OPERATIONS, valid } from '../conclusion.ts';
import { toTruncatedList, type TruncatedList } from '../listed.ts';
import { plural } from '../../history/wording.ts';
import { MalformedOpError, PerObjectChecker, type Judgement, type ObjectJudge } from './objects.ts';

export const TICKS_FUNCTIONS = ['tick'] as const;

export type TicksDetails = {
  readonly attempted: number;
  readonly acknowledged: number;
  /** The violations, in completion order. */
  readonly backwards: TruncatedList<TimeReversal>;
};

/** Two responses, in which the later request got the earlier time. Indices refer to completions. */
type TimeReversal = {
  readonly before: number;
  readonly told: number;
  readonly after: number;
  readonly then: number;
};

interface TickResponse {
  readonly index: number;
  readonly time: number;
}

export function createTicksChecker(): PerObjectChecker {
  return new PerObjectChecker({ name: 'ticks', functions: TICKS_FUNCTIONS, judge: () => new TicksJudge() });
}

class TicksJudge implements ObjectJudge<TicksDetails> {
  /** The highest time returned so far. `#lowerBounds` holds its value at each pending invocation, by index. */
  #highestTick: TickResponse | undefined;
  readonly #lowerBounds = new Map<number, TickResponse | undefined>();
  readonly #reversals: TimeReversal[] = [];
  #attemptCount = 0;
  #acknowledgedCount = 0;

  onInvocation({ index }: Op): void {
    this.#attemptCount++;
    this.#lowerBounds.set(index, this.#highestTick);
  }

  onCompletion(invocation: Op, completion: Op): void {
    const floor = this.#lowerBounds.get(invocation.index);
    this.#lowerBounds.delete(invocation.index);
    if (completion.type !== 'ok') return;
    const { value: time, index } = completion;
    if (typeof time !== 'number') throw new MalformedOpError(completion, 'expected a time, as a number');
    this.#acknowledgedCount++;
    if (floor !== undefined && time < floor.time) {
      this.#reversals.push({ before: floor.index, told: floor.time, after: index, then: time });
    }
    if (this.#highestTick === undefined || time > this.#highestTick.time) this.#highestTick = { index, time };
  }

  finish(): Judgement<TicksDetails> {
    const details: TicksDetails = {
      attempted: this.#attemptCount,
      acknowledged: this.#acknowledgedCount,
      backwards: toTruncatedList(this.#reversals, (pair) => pair),
    };
    const [first] = this.#reversals;
    if (first !== undefined) {
      const { before, told, after, then } = first;
      const moreSuffix = this.#reversals.length > 1 ? `, and ${this.#reversals.length - 1} more` : '';
      const summary = `time ran backwards: ${then} (op ${after}) was returned to a request that began after ${told} was returned (op ${before})${moreSuffix}`;
      return { verdict: 'invalid', summary, details };
    }
    if (this.#acknowledgedCount === 0)
      return { ...TOO_FEW_OPERATIONS, summary: 'no timestamp was returned', details };
    return {
      ...valid(this.#acknowledgedCount),
      summary: `${plural(this.#acknowledgedCount, 'timestamp')}, none decreasing`,
      details,
    };
  }
}
