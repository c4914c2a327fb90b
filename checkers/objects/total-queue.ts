/**
 * Checks that every enqueued element is dequeued, in any order. Follows Jepsen's `total-queue`, with exact handling of
 * unknown outcomes. Elements are counted by value:
 *
 * - *lost*: an enqueue succeeded before the last successful `drain` was invoked, but the element never came out.
 *   Each dequeue of unknown outcome excuses one lost element, and such a drain excuses all. Excused losses make
 *   the verdict unknown instead of invalid.
 * - *remaining*: an enqueue succeeded, the element did not come out, and no drain followed. The element may still
 *   be in the queue, so the verdict is unknown.
 * - *unexpected*: came out before it was enqueued.
 * - *refused*: came out although every enqueue failed. A violation unless `refused: 'report'` is set.
 * - *duplicated*: came out more often than it was enqueued. At-least-once queues may do this, so it is a violation
 *   only with `duplicates: 'violation'`.
 * - *recovered*: came out although no enqueue is known to have succeeded, but one may have.
 *
 * A dequeue that finds the queue empty during the final reads counts as a drain, since no more elements are added.
 *
 * Functions: `enqueue` takes the element, `dequeue` returns one (null if empty), `drain` returns all removed elements.
 * `details`: `TotalQueueDetails`.
 */
import { TrackedElement } from './set-elements.ts';
import {
  anomalyOfProof,
  proveExcessDequeues,
  proveLoss,
  proveNoSource,
  type ElementProof,
  type ElementProofs,
  type LossProof,
  type Success,
} from './element-proofs.ts';
import { isList } from '../../history/json.ts';
import type { Json, Op } from '../../history/op.ts';
import { invalidResultFields } from '../anomalies.ts';
import { TOO_FEW_OPERATIONS, UNFINISHED, valid, type Conclusion } from '../conclusion.ts';
import { identityKey } from '../identity.ts';
import { toTruncatedList, type TruncatedList } from '../listed.ts';
import { plural } from '../../history/wording.ts';
import { MalformedOpError, PerObjectChecker, type Judgement, type ObjectJudge } from './objects.ts';

export const QUEUE_FUNCTIONS = ['enqueue', 'dequeue', 'drain'] as const;

export interface TotalQueueOptions {
  /** How to treat a dequeued element whose enqueues all failed. Defaults to `violation`. */
  readonly refused?: 'violation' | 'report';
  /** How to treat an element that is dequeued too often. Defaults to `report`. */
  readonly duplicates?: 'violation' | 'report';
}

export type ElementCount = { readonly element: Json; readonly times: number };

export type TotalQueueDetails = ElementProofs & {
  readonly attempted: number;
  readonly acknowledged: number;
  readonly dequeued: number;
  readonly lost: TruncatedList<ElementCount>;
  readonly remaining: TruncatedList<ElementCount>;
  readonly unexpected: TruncatedList<ElementCount>;
  readonly refused: TruncatedList<ElementCount>;
  readonly duplicated: TruncatedList<ElementCount>;
  readonly recovered: TruncatedList<ElementCount>;
  /** The number of elements that removals of unknown outcome may have taken, or null for any number. */
  readonly excused: number | null;
  /** The invocation index of the last successful drain, or of an equivalent empty dequeue. */
  readonly drained: number | null;
};

export function createTotalQueueChecker(options: TotalQueueOptions = {}): PerObjectChecker {
  return new PerObjectChecker({
    name: 'total-queue',
    functions: QUEUE_FUNCTIONS,
    judge: () => new TotalQueueJudge(options),
  });
}

/** The counts for one value. */
interface ElementTally {
  readonly element: Json;
  readonly enqueues: TrackedElement;
  /** One for each copy that came out, in the order of their completions. */
  readonly dequeues: Success[];
  /** The numbers of enqueues invoked and failed so far. */
  attemptedCount: number;
  failedCount: number;
  /** The completion indices of the successful enqueues, in ascending order. */
  readonly acknowledgementIndices: number[];
  /** How often the value was dequeued before any enqueue. */
  unexpectedCount: number;
  /** The largest amount by which dequeues exceeded attempted enqueues. */
  maxExcessDequeues: number;
}

class TotalQueueJudge implements ObjectJudge<TotalQueueDetails> {
  readonly #options: TotalQueueOptions;
  readonly #tallies = new Map<number | string, ElementTally>();
  /** The numbers of removals that are pending or of unknown outcome. */
  #dequeues = 0;
  #drains = 0;
  #drainedAt: number | undefined;
  /** The invocation index of the last dequeue that found the queue empty. */
  #lastEmptyDequeue: number | undefined;

  constructor(options: TotalQueueOptions) {
    this.#options = options;
  }

  onInvocation(invocation: Op): void {
    if (invocation.f === 'dequeue') this.#dequeues++;
    else if (invocation.f === 'drain') this.#drains++;
    else {
      const tally = this.#tallyForEnqueue(invocation);
      tally.attemptedCount++;
      tally.enqueues.recordAddInvocation(invocation);
    }
  }

  onCompletion(invocation: Op, completion: Op): void {
    const { f, type, index, value } = completion;
    if (f === 'enqueue') {
      const tally = this.#tallyForEnqueue(invocation);
      tally.enqueues.recordAddCompletion(invocation.index, completion);
      if (type === 'ok') tally.acknowledgementIndices.push(index);
      else if (type === 'fail') tally.failedCount++;
      return;
    }
    if (type === 'info') return;
    if (f === 'dequeue') this.#dequeues--;
    else this.#drains--;
    if (type === 'fail') return;
    const removal = { invocationIndex: invocation.index, completionIndex: index };
    if (f === 'dequeue') {
      if (value !== undefined && value !== null) this.#recordDequeue(value, removal);
      else this.#lastEmptyDequeue = Math.max(this.#lastEmptyDequeue ?? 0, invocation.index);
      return;
    }
    if (!isList(value)) throw new MalformedOpError(completion, 'expected the list of drained elements');
    for (const element of value) this.#recordDequeue(element, removal);
    this.#drainedAt = Math.max(this.#drainedAt ?? 0, invocation.index);
  }

  finish(finalReads: number | undefined): Judgement<TotalQueueDetails> {
    if (
      finalReads !== undefined &&
      this.#lastEmptyDequeue !== undefined &&
      this.#lastEmptyDequeue > finalReads
    ) {
      this.#drainedAt = Math.max(this.#drainedAt ?? 0, this.#lastEmptyDequeue);
    }
    const details = this.#buildDetails();
    const judgement = (conclusion: Conclusion, summary: string): Judgement<TotalQueueDetails> => ({
      ...conclusion,
      summary,
      details,
    });
    const lost = this.#sumOverTallies((tally) => this.#lostCopies(tally));
    const proofs = this.#proofsOf(details, lost);
    if (proofs.length > 0)
      return { ...invalidResultFields(proofs.map(anomalyOfProof)), details: { ...details, proofs } };
    if (lost > 0) {
      const countText = `${plural(lost, 'acknowledged element')} never dequeued`;
      return judgement(UNFINISHED, `${countText}; dequeues with an unknown outcome may have removed them`);
    }
    const remaining = this.#sumOverTallies((tally) => this.#remainingCopies(tally));
    if (remaining > 0) {
      const countText = `${plural(remaining, 'acknowledged element')} never dequeued`;
      return judgement(UNFINISHED, `${countText}; no later drain shows whether they are still queued`);
    }
    if (details.acknowledged === 0) return judgement(TOO_FEW_OPERATIONS, 'no enqueue was acknowledged');
    return judgement(valid(details.acknowledged), summaryOf(details));
  }

  #tallyForEnqueue(invocation: Op): ElementTally {
    if (invocation.value === undefined) throw new MalformedOpError(invocation, 'expected an element');
    return this.#tallyFor(invocation.value);
  }

  #recordDequeue(element: Json, removal: Success): void {
    const tally = this.#tallyFor(element);
    tally.dequeues.push(removal);
    if (tally.attemptedCount === 0) tally.unexpectedCount++;
    tally.maxExcessDequeues = Math.max(tally.maxExcessDequeues, tally.dequeues.length - tally.attemptedCount);
  }

  #tallyFor(element: Json): ElementTally {
    const id = identityKey(element);
    const tally = this.#tallies.getOrInsertComputed(id, () => ({
      element,
      enqueues: new TrackedElement(element),
      dequeues: [],
      attemptedCount: 0,
      failedCount: 0,
      acknowledgementIndices: [],
      unexpectedCount: 0,
      maxExcessDequeues: 0,
    }));
    return tally;
  }

  /** Returns the minimum number of lost copies, by matching dequeues with the enqueues before the drain first. */
  #lostCopies({ acknowledgementIndices, dequeues }: ElementTally): number {
    const drained = this.#drainedAt ?? -1;
    return Math.max(0, acknowledgementIndices.filter((index) => index < drained).length - dequeues.length);
  }

  #remainingCopies(tally: ElementTally): number {
    return Math.max(0, tally.acknowledgementIndices.length - tally.dequeues.length) - this.#lostCopies(tally);
  }

  #sumOverTallies(count: (tally: ElementTally) => number): number {
    return [...this.#tallies.values()].reduce((sum, tally) => sum + count(tally), 0);
  }

  #proofsOf(details: TotalQueueDetails, missing: number): ElementProof[] {
    const ofFirst = (
      name: 'unexpected' | 'refused' | 'duplicated',
      prove: (count: number, tally: ElementTally) => ElementProof,
    ): ElementProof[] => {
      const { count, first } = details[name];
      return count === 0 ? [] : [prove(count, this.#tallyFor(first[0]!.element))];
    };
    const unexpected = ofFirst('unexpected', (count, { enqueues, dequeues }) =>
      proveNoSource('unexpected', count, enqueues, dequeues[0]!),
    );
    const refused = ofFirst('refused', (count, { enqueues, dequeues, unexpectedCount }) =>
      proveNoSource('refused', count, enqueues, dequeues[unexpectedCount]!),
    );
    const duplicated = ofFirst('duplicated', (count, { enqueues, dequeues }) =>
      proveExcessDequeues(count, enqueues, dequeues),
    );

    const { excused } = details;
    return [
      ...(excused !== null && missing > excused
        ? [{ ...this.#proveLoss(), copies: { missing, excused } }]
        : []),
      ...unexpected,
      ...(this.#options.refused === 'report' ? [] : refused),
      ...(this.#options.duplicates === 'violation' ? duplicated : []),
    ];
  }

  /** Cites the first enqueue of each element that no dequeue matches. */
  #proveLoss(): LossProof {
    const lost = [...this.#tallies.values()]
      .filter((tally) => this.#lostCopies(tally) > 0)
      .map(({ element, enqueues, dequeues }) => ({
        element,
        write: enqueues.acknowledgedAdds[dequeues.length],
      }));
    return proveLoss(lost, this.#drainedAt!);
  }

  #buildDetails(): TotalQueueDetails {
    const tallies = [...this.#tallies.values()];
    const elementCounts = (count: (tally: ElementTally) => number): TruncatedList<ElementCount> => {
      const found = tallies.filter((tally) => count(tally) > 0);
      return toTruncatedList(found, (tally) => ({ element: tally.element, times: count(tally) }));
    };
    return {
      attempted: this.#sumOverTallies(({ attemptedCount }) => attemptedCount),
      acknowledged: this.#sumOverTallies(({ acknowledgementIndices }) => acknowledgementIndices.length),
      dequeued: this.#sumOverTallies(({ dequeues }) => dequeues.length),
      lost: elementCounts((tally) => this.#lostCopies(tally)),
      remaining: elementCounts((tally) => this.#remainingCopies(tally)),
      unexpected: elementCounts(({ unexpectedCount }) => unexpectedCount),
      refused: elementCounts(rejectedDequeueCount),
      duplicated: elementCounts(duplicateDequeueCount),
      recovered: elementCounts(recoveredDequeueCount),
      excused: this.#drains > 0 ? null : this.#dequeues,
      drained: this.#drainedAt ?? null,
    };
  }
}

function rejectedDequeueCount({
  attemptedCount,
  failedCount,
  dequeues,
  unexpectedCount,
}: ElementTally): number {
  return attemptedCount === failedCount ? dequeues.length - unexpectedCount : 0;
}

function duplicateDequeueCount({
  attemptedCount,
  failedCount,
  dequeues,
  unexpectedCount,
  maxExcessDequeues,
}: ElementTally): number {
  if (attemptedCount === failedCount) return 0;
  return Math.max(
    0,
    Math.max(maxExcessDequeues, dequeues.length - (attemptedCount - failedCount)) - unexpectedCount,
  );
}

function recoveredDequeueCount({
  attemptedCount,
  failedCount,
  acknowledgementIndices,
  dequeues,
}: ElementTally): number {
  return Math.max(0, Math.min(dequeues.length, attemptedCount - failedCount) - acknowledgementIndices.length);
}

function summaryOf({ acknowledged, dequeued, recovered, duplicated }: TotalQueueDetails): string {
  const parts = [
    `${plural(acknowledged, 'acknowledged element')} dequeued and none lost, ${dequeued} dequeued in total`,
  ];
  if (recovered.count > 0) parts.push(`${recovered.count} recovered`);
  if (duplicated.count > 0) parts.push(`${duplicated.count} more than once`);
  return parts.join(', ');
}
