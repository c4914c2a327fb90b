/**
 * Groups the history of a queue, stack or bag by element, pairing each insertion with its removal.
 *
 * Unnecessary operations of unknown outcome are dropped here without changing the verdict. Dropping all operations on
 * one element keeps a sequence legal, so a linearizable history has a linearization in which:
 * - every insertion of unknown outcome is omitted, unless a known removal or peek returned its element;
 * - every removal of unknown outcome either removes an element that was certainly inserted or is omitted.
 */
import { refutedBy, type InvalidResult, type PlainReason } from '../algorithm.ts';
import type { Budget } from '../budget.ts';
import type { Collection, ElementKey, Operation } from '../model.ts';

/** The id and time interval of an operation. */
export interface Span {
  readonly id: number;
  readonly call: number;
  readonly return: number;
}

/** The insertion of an element, and its removal if known. */
export interface ElementSpan {
  readonly key: ElementKey;
  readonly insert: Span;
  readonly remove: Span | undefined;
  /** The completed peeks that found the element. */
  readonly peeks: readonly Span[] | undefined;
}

export interface ParsedHistory {
  readonly kind: 'reading';
  /** The elements that were certainly inserted. */
  readonly elementSpans: readonly ElementSpan[];
  /** Removals of unknown outcome. */
  readonly unknownRemovals: readonly Span[];
  /** Operations that saw the collection empty. */
  readonly emptyObservations: readonly Span[];
  /** Completed no-ops, which only need a place in the linearization. */
  readonly noOps: readonly Span[];
}

export type ParseFailure = { readonly kind: 'undecided'; readonly why: string } | InvalidResult;

export function parseHistory<I, O>(
  collection: Collection<I, O>,
  operations: readonly Operation<I, O>[],
  budget: Budget,
): ParsedHistory | ParseFailure {
  const inserts = new Map<ElementKey, Span>();
  const removes = new Map<ElementKey, Span>();
  const peeksByElement = new Map<ElementKey, Span[]>();
  const takes: Span[] = [];
  const empties: Span[] = [];
  const others: Span[] = [];
  let twice: readonly Span[] | undefined;
  for (const operation of operations) {
    budget.tick();
    const event = collection.event(operation.input, operation.output);
    const isOutcomeKnown = operation.return !== Infinity;
    switch (event?.kind) {
      case 'insert':
        if (inserts.has(event.element)) return undecidedResult(`${event.element} is inserted more than once`);
        inserts.set(event.element, operation);
        break;
      case 'remove': {
        if (!isOutcomeKnown)
          return undecidedResult(`operation ${operation.id} may or may not have removed its element`);
        const other = removes.get(event.element);
        if (other) twice ??= [other, operation];
        else removes.set(event.element, operation);
        break;
      }
      case 'peek':
        if (isOutcomeKnown && !peeksByElement.get(event.element)?.push(operation))
          peeksByElement.set(event.element, [operation]);
        break;
      case 'take':
        if (isOutcomeKnown)
          return undecidedResult(`operation ${operation.id} returned, but its result is unknown`);
        takes.push(operation);
        break;
      case 'empty':
        if (isOutcomeKnown) empties.push(operation);
        break;
      case 'noop':
        if (isOutcomeKnown) others.push(operation);
        break;
      default:
        return undecidedResult(
          `operation ${operation.id} does not apply to a collection of distinct elements`,
        );
    }
  }
  if (twice) return invalidResult('used twice', twice);
  const stays: ElementSpan[] = [];
  let matched = 0;
  for (const [element, insert] of inserts) {
    const remove = removes.get(element);
    const peeks = peeksByElement.get(element);
    if (remove) matched++;
    if (remove && remove.return < insert.call) return invalidResult('never supplied', [insert, remove]);
    const early = peeks?.find((peek) => peek.return < insert.call);
    if (early) return invalidResult('never supplied', [insert, early]);
    const late = remove && peeks?.find((peek) => remove.return < peek.call);
    if (late) return invalidResult('cycle', [insert, remove, late]);
    if (remove || peeks || insert.return !== Infinity) stays.push({ key: element, insert, remove, peeks });
  }
  if (matched < removes.size)
    for (const [element, remove] of removes)
      if (!inserts.has(element)) return invalidResult('never supplied', [remove]);
  for (const [element, peeks] of peeksByElement)
    if (!inserts.has(element)) return invalidResult('never supplied', [peeks[0]!]);
  return {
    kind: 'reading',
    elementSpans: stays,
    unknownRemovals: takes,
    emptyObservations: empties,
    noOps: others,
  };
}

function undecidedResult(reason: string): ParseFailure {
  return { kind: 'undecided', why: reason };
}

function invalidResult(reason: PlainReason, suspects: readonly Span[]): ParseFailure {
  return refutedBy(
    reason,
    suspects.map(({ id }) => id),
  );
}
