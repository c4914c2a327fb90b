/**
 * Checks each element of a set that is added to and read repeatedly. Follows Jepsen's `set-full`.
 *
 * Reads are ordered by invocation. For each element:
 *
 * - *known* is the completion of its add or of the first read that contains it, whichever is earlier.
 * - *last present* and *last absent* are the last reads with and without it.
 * - It is *stable* if last present follows last absent.
 * - It is *stale* if it is stable and last absent was invoked after known. That delay is its *latency*.
 * - It is *lost* if last absent follows last present and was invoked after known. Its latency is the time from
 *   known to last present, or 0 if it was never seen.
 * - Otherwise it is *never read*: no read shows whether it is in the set.
 *
 * Reads may also contain elements that are *recovered* (no add is known to have succeeded, but one may have), *refused*
 * (every add failed, as in `set.ts`), *early* (seen before an add was invoked), *phantom* (never added) or *duplicated*
 * (more than once in a read).
 *
 * Lost, phantom, early, duplicated and refused elements are violations. With `linearizable`, so are stale elements and
 * any other non-linearizable order (an exact check, see `set-order.ts`); otherwise stale reads are only reported. If no
 * element is stable, the verdict is unknown. It is also unknown if an element was never seen and no final read succeeded,
 * because the earlier reads may have been stale.
 *
 * Stores state per element, but not the contents of reads. Functions: `add` takes the element, `read` returns all
 * elements. `details`: `SetFullDetails`.
 */
import {
  anomalyOfProof,
  proveLoss,
  proveNoSource,
  type ElementProof,
  type ElementProofs,
  type LossProof,
} from './element-proofs.ts';
import type { Json, Op } from '../../history/op.ts';
import { invalidResultFields } from '../anomalies.ts';
import { TOO_FEW_OPERATIONS, UNFINISHED, valid } from '../conclusion.ts';
import { identityKey } from '../identity.ts';
import { toTruncatedList, type TruncatedList } from '../listed.ts';
import { plural } from '../../history/wording.ts';
import { PerObjectChecker, type Judgement, type ObjectJudge } from './objects.ts';
import { quantiles, type Quantiles } from './quantiles.ts';
import { elementsReadBy, TrackedElement, ElementTable, type Provenance } from './set-elements.ts';
import {
  describeOrder,
  SetOrder,
  type OperationInterval,
  type ElementWithLevel,
  type OrderViolation,
} from './set-order.ts';
import {
  outcomeOf,
  emptyTimeline,
  type OpPosition,
  type Outcome,
  type ElementTimeline,
} from './set-timeline.ts';
import { SET_FUNCTIONS, type SetOptions } from './set.ts';

export interface SetFullOptions extends SetOptions {
  /** Requires each read to contain every element known at its invocation. Defaults to false. */
  readonly linearizable?: boolean;
}

export type ElementDetails = {
  readonly element: Json;
  /** Indices of the invocations of its adds. */
  readonly adds: readonly number[];
  readonly known: OpPosition | null;
  readonly lastPresent: OpPosition | null;
  readonly lastAbsent: OpPosition | null;
  /** The element's latency in ms, or null if the element is neither stale nor lost. */
  readonly latency: number | null;
};

export type SetFullDetails = ElementProofs & {
  readonly linearizable: boolean;
  readonly attempted: number;
  readonly acknowledged: number;
  readonly reads: number;
  readonly stable: number;
  /** The number of lost elements that `mayBeLost` allows. Absent if there are none. */
  readonly excused?: number;
  readonly neverRead: number;
  /** The number of acknowledged elements that were never read. */
  readonly unproven: number;
  /** The stale elements, highest latency first. */
  readonly stale: TruncatedList<ElementDetails>;
  readonly lost: TruncatedList<ElementDetails>;
  readonly recovered: TruncatedList<ElementDetails>;
  readonly refused: TruncatedList<ElementDetails>;
  readonly early: TruncatedList<ElementDetails>;
  readonly phantom: TruncatedList<ElementDetails>;
  /** `times` is the highest number of occurrences in one read. */
  readonly duplicated: TruncatedList<{ readonly element: Json; readonly times: number }>;
  /** The latency in ms of all stable elements, counting 0 for those that were never stale. */
  readonly stableLatency: Quantiles | null;
  readonly lostLatency: Quantiles | null;
  /** With `linearizable`, two operations that cannot be ordered consistently. */
  readonly order: OrderViolation | null;
};

export function createSetFullChecker(options: SetFullOptions = {}): PerObjectChecker {
  return new PerObjectChecker({
    name: 'set-full',
    functions: SET_FUNCTIONS,
    judge: () => new SetFullJudge(options),
  });
}

/** Stores the state on the element itself, because every read lists all elements again. */
class SeenElement extends TrackedElement implements ElementWithLevel {
  readonly line = emptyTimeline();
  level = Infinity;
  /** The number of the last read that contained the element, and the occurrences in that read. */
  read = 0;
  occurrenceCount = 0;
}

class SetFullJudge implements ObjectJudge<SetFullDetails> {
  readonly #options: SetFullOptions;
  readonly #elements = new ElementTable((value) => new SeenElement(value));
  readonly #order: SetOrder | undefined;
  /** Maps an element to its highest number of occurrences in one read, and to that read's invocation. */
  readonly #duplicates = new Map<SeenElement, { readonly times: number; readonly read: number }>();
  #readCount = 0;
  /** The index of the latest invocation of a successful read. */
  #lastRead = -1;
  #unapplied: number | string | undefined;

  constructor(options: SetFullOptions) {
    this.#options = options;
    this.#order = options.linearizable ? new SetOrder() : undefined;
  }

  onInvocation(invocation: Op): void {
    if (invocation.f !== 'add') return;
    this.#elements.elementAddedBy(invocation).recordAddInvocation(invocation);
  }

  onCompletion(invocation: Op, completion: Op): void {
    if (invocation.f === 'read') {
      if (completion.type === 'ok') this.#recordRead(invocation, completion);
      return;
    }
    const element = this.#elements.elementAddedBy(invocation);
    element.recordAddCompletion(invocation.index, completion);
    if (completion.type === 'ok') element.line.known ??= positionOf(completion);
  }

  onUnappliedWrite(value: Json): void {
    this.#unapplied = identityKey(value);
  }

  finish(finalReads: number | undefined): Judgement<SetFullDetails> {
    const lacksFinalRead =
      finalReads !== undefined && this.#lastRead <= finalReads && !this.#options.linearizable;
    const { pending, proofs, ...details } = this.#buildDetails(lacksFinalRead);
    if (proofs.length > 0)
      return { ...invalidResultFields(proofs.map(anomalyOfProof)), details: { ...details, proofs } };
    // Lost and stale elements also violate the order, but their own messages are clearer.
    if (details.order) {
      const summary = `not linearizable: ${describeOrder(details.order)}`;
      return { ...invalidResultFields([{ kind: 'no order explains it', summary }]), details };
    }

    const summary =
      pending > 0
        ? `${plural(pending, 'acknowledged element')} had not appeared yet, and no final read succeeded`
        : stabilitySummary(details);
    return {
      ...(pending > 0 ? UNFINISHED : details.stable === 0 ? TOO_FEW_OPERATIONS : valid(details.stable)),
      summary,
      details,
    };
  }

  #recordRead(invocation: Op, completion: Op): void {
    this.#readCount++;
    this.#lastRead = Math.max(this.#lastRead, invocation.index);
    const read = positionOf(invocation);
    const presentElements: SeenElement[] = [];
    for (const value of elementsReadBy(completion)) {
      const element = this.#elements.getOrCreate(value);
      if (element.read === this.#readCount) this.#recordDuplicate(element, invocation.index);
      else {
        element.read = this.#readCount;
        element.occurrenceCount = 1;
        presentElements.push(element);
        recordPresent(element.line, read, completion);
      }
    }
    if (presentElements.length < this.#elements.size) {
      for (const { read: last, line } of this.#elements.elements()) {
        if (last !== this.#readCount) recordAbsent(line, read);
      }
    }
    this.#order?.addRead(invocation, completion, presentElements);
  }

  #recordDuplicate(element: SeenElement, read: number): void {
    const times = ++element.occurrenceCount;
    if (times > (this.#duplicates.get(element)?.times ?? 0)) this.#duplicates.set(element, { times, read });
  }

  #buildDetails(
    lacksFinalRead: boolean,
  ): SetFullDetails & Required<ElementProofs> & { readonly pending: number } {
    const all = [...this.#elements.elements()].map((element) => ({
      element,
      outcome: outcomeOf(element.line),
    }));
    const attemptedElements = all.filter(({ element }) => element.wasAttempted);
    const ended = (kind: Outcome['kind']): ElementOutcome[] =>
      attemptedElements.filter(({ outcome }) => outcome.kind === kind);
    const from = (provenance: Provenance): ElementOutcome[] =>
      all.filter((one) => provenanceOf(one) === provenance);
    const stable = ended('stable');
    const stale = ended('stale').sort(compareByLatencyDescending);
    const missing = ended('lost').filter(({ element }) => identityKey(element.value) !== this.#unapplied);
    const neverRead = ended('never-read');
    const unexcused = missing.filter(
      ({ element: { firstPossibleAddIndex: mayBeFrom, line } }) =>
        // Without an add that may have succeeded, no write was too young to be durable.
        mayBeFrom === Infinity ||
        !this.#options.mayBeLost?.({
          added: mayBeFrom,
          known: line.known!.index,
          missed: line.lastAbsent!.index,
        }),
    );
    const lost = unexcused.filter(({ element }) => !lacksFinalRead || element.line.firstSeen !== undefined);
    return {
      pending: unexcused.length - lost.length,
      proofs: this.#proofsOf(lost, stale, from),
      ...(unexcused.length < missing.length && { excused: missing.length - unexcused.length }),
      linearizable: this.#options.linearizable === true,
      attempted: attemptedElements.length,
      acknowledged: attemptedElements.filter(({ element }) => element.firstAcknowledgedAddIndex < Infinity)
        .length,
      reads: this.#readCount,
      stable: stable.length + stale.length,
      neverRead: neverRead.length,
      unproven: neverRead.filter(({ element }) => element.firstAcknowledgedAddIndex < Infinity).length,
      stale: toTruncatedList(stale, elementDetails),
      lost: toTruncatedList(lost, elementDetails),
      recovered: toTruncatedList(from('recovered'), elementDetails),
      refused: toTruncatedList(from('refused'), elementDetails),
      early: toTruncatedList(from('early'), elementDetails),
      phantom: toTruncatedList(from('phantom'), elementDetails),
      duplicated: toTruncatedList([...this.#duplicates], ([{ value }, { times }]) => ({
        element: value,
        times,
      })),
      stableLatency: quantiles([...stable, ...stale].map(latencyOf)),
      lostLatency: quantiles(lost.map(latencyOf)),
      order: this.#order?.violation(possibleAddIntervals(attemptedElements)) ?? null,
    };
  }

  #proofsOf(
    lost: readonly ElementOutcome[],
    stale: readonly ElementOutcome[],
    from: (provenance: Provenance) => readonly ElementOutcome[],
  ): ElementProof[] {
    const { linearizable, refused } = this.#options;
    const unsourced = (name: 'phantom' | 'early' | 'refused'): ElementProof[] => {
      const found = from(name);
      return found
        .slice(0, 1)
        .map(({ element }) => proveNoSource(name, found.length, element, element.line.firstSeen!));
    };
    const duplicates = [...this.#duplicates]
      .slice(0, 1)
      .map(([{ value }, { times, read }]): ElementProof => ({
        class: 'duplicated',
        count: this.#duplicates.size,
        element: value,
        times,
        reads: [read],
      }));

    return [
      ...(lost.length === 0 ? [] : [proveAbsence(lost)]),
      ...unsourced('phantom'),
      ...unsourced('early'),
      ...duplicates,
      ...(linearizable && stale.length > 0
        ? [{ ...proveAbsence(stale.slice(0, 1)), class: 'stale' as const, count: stale.length }]
        : []),
      ...(linearizable || refused !== 'report' ? unsourced('refused') : []),
    ];
  }
}

/** The last read that lacks one lost element is the last of all, so it lacks the others too. */
function proveAbsence(missing: readonly ElementOutcome[]): LossProof {
  return proveLoss(
    missing.map(({ element: { value, acknowledgedAdds, line } }) => ({
      element: value,
      write: acknowledgedAdds[0],
      seen: line.firstSeen,
    })),
    missing[0]!.element.line.lastAbsent!.index,
  );
}

function recordPresent(line: ElementTimeline, read: OpPosition, completion: Op): void {
  line.known ??= positionOf(completion);
  line.firstSeen ??= { invocationIndex: read.index, completionIndex: completion.index };
  if (!line.lastPresent || line.lastPresent.index < read.index) line.lastPresent = read;
}

function recordAbsent(line: ElementTimeline, read: OpPosition): void {
  if (!line.lastAbsent || line.lastAbsent.index < read.index) line.lastAbsent = read;
}

interface ElementOutcome {
  readonly element: SeenElement;
  readonly outcome: Outcome;
}

function elementDetails({ element, outcome }: ElementOutcome): ElementDetails {
  const { line } = element;
  return {
    element: element.value,
    adds: element.invocationIndices,
    known: line.known ?? null,
    lastPresent: line.lastPresent ?? null,
    lastAbsent: line.lastAbsent ?? null,
    latency: outcome.kind === 'stale' || outcome.kind === 'lost' ? outcome.latency : null,
  };
}

/** Returns undefined if the element was never seen. */
function provenanceOf({ element }: ElementOutcome): Provenance | undefined {
  const seen = element.line.firstSeen?.completionIndex;
  return seen === undefined ? undefined : element.provenance(seen);
}

/**
 * Yields the add intervals for the order check. Skips elements whose adds all failed, and elements that were neither
 * acknowledged nor seen.
 */
function* possibleAddIntervals(
  elementOutcomes: readonly ElementOutcome[],
): Generator<readonly [ElementWithLevel, OperationInterval]> {
  for (const { element } of elementOutcomes) {
    const invocationIndex = element.firstPossibleAddIndex;
    const completionIndex = element.firstAcknowledgedAddIndex;
    if (
      invocationIndex === Infinity ||
      (completionIndex === Infinity && element.line.firstSeen === undefined)
    )
      continue;
    yield [element, { invocationIndex, completionIndex }];
  }
}

function latencyOf({ outcome }: ElementOutcome): number {
  return outcome.kind === 'never-read' ? 0 : outcome.latency;
}

function compareByLatencyDescending(a: ElementOutcome, b: ElementOutcome): number {
  return latencyOf(b) - latencyOf(a);
}

export function stabilitySummary({
  stable,
  stale,
  recovered,
  neverRead,
  unproven,
  reads,
  linearizable,
  excused,
}: SetFullDetails): string {
  if (stable === 0) return `no element became stable in ${plural(reads, 'read')}`;
  const parts = [`${plural(stable, 'element')} stable in ${plural(reads, 'read')}`];
  if (linearizable) parts.push('linearizable');
  if (stale.count > 0) parts.push(`${stale.count} stale for up to ${stale.first[0]!.latency!.toFixed(1)} ms`);
  if (excused !== undefined) parts.push(`${excused} lost within \`durableAfter\``);
  if (recovered.count > 0) parts.push(`${recovered.count} recovered`);
  if (neverRead > 0) parts.push(`${neverRead} never read, ${unproven} of them acknowledged`);
  return parts.join(', ');
}

function positionOf({ index, time }: Op): OpPosition {
  return { index, time };
}
