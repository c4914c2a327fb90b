/**
 * Checks grow-only sets with full reads and membership tests. The sets returned by full reads must form a chain under
 * inclusion. So the reads, and the insertions that each read is first to see, form layers. The history is linearizable
 * if and only if no operation ended before an operation of an earlier layer began.
 *
 * An insertion that no read saw comes last or, if its outcome is unknown, never. An element must be inserted before the
 * end of each test that found it, and after the start of each test that missed it. Those tests can then be placed
 * independently of other elements. Apart from sorting, the time is linear in the number of elements read.
 */
import type { AlgorithmResult } from '../algorithm.ts';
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

export function growOnly<I, O>(
  collection: Collection<I, O>,
  operations: readonly Operation<I, O>[],
  budget: Budget,
): AlgorithmResult {
  const stories = new Map<ElementKey, ElementOperations>();
  const looks: { readonly element: ElementKey; readonly isThere: boolean; readonly span: Span }[] = [];
  const reads: SetRead[] = [];
  const loose: LinearizationPoint[] = [];
  for (const span of operations) {
    budget.tick();
    const event = collection.event(span.input, span.output);
    const known = span.return !== Infinity;
    switch (event?.kind) {
      case 'insert':
        if (stories.has(event.element)) return undecided(`${event.element} is inserted more than once`);
        stories.set(event.element, { insert: span, found: [], missed: [] });
        break;
      case 'present':
      case 'absent':
        if (known) looks.push({ element: event.element, isThere: event.kind === 'present', span });
        break;
      case 'whole':
        if (known) reads.push({ step: stepOf(span), elements: event.elements });
        break;
      case 'noop':
        if (known) loose.push({ id: span.id, at: span.call });
        break;
      default:
        return undecided(`operation ${span.id} does not apply to a grow-only set`);
    }
  }
  for (const { element, isThere, span } of looks) {
    const story = stories.get(element);
    if (isThere && !story) return { kind: 'invalid', suspects: [span.id] };
    if (isThere) story!.found.push(span);
    else story?.missed.push(span);
    if (!isThere) loose.push({ id: span.id, at: span.call });
  }
  return decideGrowOnly(stories, reads, loose, budget);
}

function decideGrowOnly(
  stories: ReadonlyMap<ElementKey, ElementOperations>,
  reads: readonly SetRead[],
  loose: readonly LinearizationPoint[],
  budget: Budget,
): AlgorithmResult {
  const inserts = new Map([...stories].map(([element, story]) => [element, insertionStep(story)]));
  const seen = new Map([...stories.values()].map((story) => [story.insert.id, story]));
  const layered = assignLayers(inserts, reads, budget);
  if (layered.kind !== 'layers') return layered;
  const placed: LinearizationPoint[] = [];
  const found: LinearizationPoint[] = [];
  let latest = { step: stepOf({ id: -1, call: -Infinity, return: Infinity }), layer: 0 };
  for (const next of layered.steps) {
    if (next.step.earliest >= latest.step.earliest) latest = next;
    const at = latest.step.earliest;
    if (next.step.latest < at) {
      const between = layered.readBetween(latest.layer, next.layer);
      const suspects = [
        ...latest.step.evidenceIds,
        ...next.step.evidenceIds,
        ...(between ? [between.id] : []),
      ];
      return { kind: 'invalid', suspects: [...new Set(suspects)] };
    }
    placed.push({ id: next.step.id, at });
    for (const { id, call } of seen.get(next.step.id)?.found ?? [])
      found.push({ id, at: Math.max(call, at) });
  }
  // At equal times, tests that missed an element come first and tests that found it come last.
  const moments = [...loose, ...placed, ...found].sort((a, b) => a.at - b.at);
  return { kind: 'valid', witness: moments.map(({ id }) => id) };
}

function stepOf({ id, call, return: returned }: Span): SetStep {
  return { id, earliest: call, latest: returned, evidenceIds: [id] };
}

function insertionStep({ insert, found, missed }: ElementOperations): SetStep {
  let { call: from, return: by } = insert;
  const because = new Set([insert.id]);
  const last = missed.reduce<Span | undefined>((a, b) => (a && a.call >= b.call ? a : b), undefined);
  const first = found.reduce<Span | undefined>((a, b) => (a && a.return <= b.return ? a : b), undefined);
  if (last && last.call > from) {
    from = last.call;
    because.add(last.id);
  }
  if (first && first.return < by) {
    by = first.return;
    because.add(first.id);
  }
  return { id: insert.id, earliest: from, latest: by, evidenceIds: [...because] };
}

function undecided(why: string): AlgorithmResult {
  return { kind: 'undecided', why };
}
