/**
 * Checks grow-only sets with full reads and membership tests. The sets returned by full reads must form a chain under
 * inclusion. So the reads, and the insertions that each read is first to see, form layers. The history is linearizable
 * if and only if no operation ended before an operation of an earlier layer began.
 *
 * An insertion that no read saw comes last or, if its outcome is unknown, never. An element must be inserted before the
 * end of each test that found it, and after the start of each test that missed it. Those tests can then be placed
 * independently of other elements. Apart from sorting, the time is linear in the number of elements read.
 */
import { refutedBy, type AlgorithmResult } from '../algorithm.ts';
import type { Budget } from '../budget.ts';
import type { Collection, ElementKey, Operation } from '../model.ts';
import { assignLayers, type SetRead, type SetStep } from './layers.ts';
import type { Span } from './parse-history.ts';
import type { LinearizationPoint } from './sequence.ts';

/** The insertion of one element, and the membership tests that found or missed the element. */
interface ElementOperations {
  readonly insert: Span;
  readonly found: Span[];
  readonly missed: Span[];
}

export function checkGrowOnlySet<I, O>(
  collection: Collection<I, O>,
  operations: readonly Operation<I, O>[],
  budget: Budget,
): AlgorithmResult {
  const operationsByElement = new Map<ElementKey, ElementOperations>();
  const looks: { readonly element: ElementKey; readonly isPresent: boolean; readonly span: Span }[] = [];
  const reads: SetRead[] = [];
  const loose: LinearizationPoint[] = [];
  for (const span of operations) {
    budget.tick();
    const event = collection.event(span.input, span.output);
    const isOutcomeKnown = span.return !== Infinity;
    switch (event?.kind) {
      case 'insert':
        if (operationsByElement.has(event.element))
          return createUndecidedResult(`${event.element} is inserted more than once`);
        operationsByElement.set(event.element, { insert: span, found: [], missed: [] });
        break;
      case 'present':
      case 'absent':
        if (isOutcomeKnown) looks.push({ element: event.element, isPresent: event.kind === 'present', span });
        break;
      case 'whole':
        if (isOutcomeKnown) reads.push({ step: spanToSetStep(span), elements: event.elements });
        break;
      case 'noop':
        if (isOutcomeKnown) loose.push({ id: span.id, at: span.call });
        break;
      default:
        return createUndecidedResult(`operation ${span.id} does not apply to a grow-only set`);
    }
  }
  for (const { element, isPresent, span } of looks) {
    const elementOperations = operationsByElement.get(element);
    if (isPresent && !elementOperations) return refutedBy('never supplied', [span.id]);
    if (isPresent) elementOperations!.found.push(span);
    else elementOperations?.missed.push(span);
    if (!isPresent) loose.push({ id: span.id, at: span.call });
  }
  return decideGrowOnly(operationsByElement, reads, loose, budget);
}

function decideGrowOnly(
  operationsByElement: ReadonlyMap<ElementKey, ElementOperations>,
  reads: readonly SetRead[],
  loose: readonly LinearizationPoint[],
  budget: Budget,
): AlgorithmResult {
  const inserts = new Map<ElementKey, SetStep>();
  const foundByInsertion = new Map<number, readonly Span[]>();
  for (const [element, operations] of operationsByElement) {
    inserts.set(element, insertionStep(operations));
    if (operations.found.length > 0) foundByInsertion.set(operations.insert.id, operations.found);
  }
  const layered = assignLayers(inserts, reads, budget);
  if (layered.kind !== 'layers') return layered;
  const placedPoints: LinearizationPoint[] = [];
  const linearizationPoints: LinearizationPoint[] = [];
  let latest = { step: spanToSetStep({ id: -1, call: -Infinity, return: Infinity }), layer: 0 };
  for (const next of layered.steps) {
    if (next.step.earliestTime >= latest.step.earliestTime) latest = next;
    const at = latest.step.earliestTime;
    if (next.step.latestTime < at) {
      // Of the steps that begin too late, the one that ends first shows the violation earliest.
      const first = layered.steps
        .slice(0, layered.steps.indexOf(next))
        .filter(({ step }) => step.earliestTime > next.step.latestTime)
        .reduce((a, b) => (b.step.latestTime < a.step.latestTime ? b : a), latest);
      const interveningRead = layered.readBetween(first.layer, next.layer);
      const suspects = [
        ...first.step.evidenceIds,
        ...next.step.evidenceIds,
        ...(interveningRead ? [interveningRead.id] : []),
      ];
      return refutedBy('cycle', new Set(suspects));
    }
    placedPoints.push({ id: next.step.id, at });
    for (const { id, call } of foundByInsertion.get(next.step.id) ?? [])
      linearizationPoints.push({ id, at: Math.max(call, at) });
  }
  // At equal times, tests that missed an element come first and tests that found it come last.
  const moments = [...loose, ...placedPoints, ...linearizationPoints].sort((a, b) => a.at - b.at);
  return { kind: 'valid', witness: moments.map(({ id }) => id) };
}

function spanToSetStep({ id, call, return: returned }: Span): SetStep {
  return { id, earliestTime: call, latestTime: returned, evidenceIds: [id] };
}

function insertionStep({ insert, found, missed }: ElementOperations): SetStep {
  let { call: from, return: by } = insert;
  const evidenceIds = [insert.id];
  const last = missed.reduce<Span | undefined>((a, b) => (a && a.call >= b.call ? a : b), undefined);
  const first = found.reduce<Span | undefined>((a, b) => (a && a.return <= b.return ? a : b), undefined);
  if (last && last.call > from) {
    from = last.call;
    evidenceIds.push(last.id);
  }
  if (first && first.return < by) {
    by = first.return;
    evidenceIds.push(first.id);
  }
  return { id: insert.id, earliestTime: from, latestTime: by, evidenceIds };
}

function createUndecidedResult(reason: string): AlgorithmResult {
  return { kind: 'undecided', why: reason };
}
