/**
 * Checks priority queues, element by element from the smallest (after Lee and Mathur, "Efficient decrease-and-conquer
 * linearizability monitoring", 2025). An operation that finds an element, or finds none, needs a *free* time: one at
 * which no smaller element is present. Larger elements do not matter to it. So each element is kept for as short as
 * possible: it is inserted as late, and removed as early, as the free times allow. Every linearization keeps it at least
 * that long, so the history is invalid if an operation finds no free time.
 *
 * A removal of unknown outcome may have taken any element that has no known removal. The history is invalid if it stays
 * so when every such element gets the earliest of those removals, or if they come too late for the deadlines that this
 * implies. Otherwise the algorithm guesses which removal took which element. If no guess works, the history is undecided.
 */
import { refutedBy, type AlgorithmResult } from '../algorithm.ts';
import type { Budget } from '../budget.ts';
import { countBelow, countUpTo } from './ascending.ts';
import { FreeTimes } from './free-times.ts';
import { computeLifetime } from './lifetime.ts';
import { findCoveringChain } from './occupied.ts';
import type { ElementSpan, ParsedHistory, Span } from './parse-history.ts';
import { mergeByCallTime, type LinearizationPoint } from './sequence.ts';
import { RangeMaxTree } from './tournament.ts';

const MAX_GUESSES = 50;

/** An operation that needs the first `rank` elements to be absent, and the earliest time for it. */
interface Observation {
  readonly span: Span;
  readonly rank: number;
  readonly at: number;
}

/** Operations at the same time take effect in ascending `order`. */
interface OrderedPoint extends LinearizationPoint {
  readonly order: number;
}

interface Placement {
  readonly points: OrderedPoint[];
  readonly observations: readonly Observation[];
  /** The observations that found no free time. */
  readonly failures: readonly Observation[];
}

export function checkPriorityQueueHistory(history: ParsedHistory, budget: Budget): AlgorithmResult {
  const elements = [...history.elementSpans].sort((a, b) => Number(a.key) - Number(b.key));
  const takes = [...history.unknownRemovals].sort((a, b) => a.call - b.call);
  const times = timesOf(history);
  const placeWith = (takeOf: (rank: number) => Span | undefined): Placement =>
    place(elements, history.emptyObservations, takeOf, times, budget);

  let placement = placeWith(() => takes[0]);
  const [failure] = [...placement.failures].sort((a, b) => a.span.return - b.span.return);
  if (failure) return refutedBy('missed', suspectsOf(failure, elements, takes[0]));
  if (takes.length === 0) return toLinearization(placement, history);

  const deadlines = computeDeadlines(elements, placement.observations, times);
  for (let guess = 0; guess < MAX_GUESSES; guess++) {
    // Pair the earliest deadline with the earliest call. If this pairing misses a deadline, every pairing does.
    const due = [...deadlines].sort(([a, one], [b, other]) => (one === other ? a - b : one - other));
    if (due.some(([, time], i) => time < (takes[i]?.call ?? Infinity))) {
      if (guess === 0) return refutedBy('no remover');
      break;
    }

    const assigned = new Map(due.map(([rank], i) => [rank, takes[i]]));
    placement = placeWith((rank) => assigned.get(rank));
    if (placement.failures.length === 0) return toLinearization(placement, history);
    if (!tightenDeadlines(deadlines, elements, placement.failures, budget)) break;
  }
  return { kind: 'undecided', why: 'dequeues with an unknown outcome may have removed different elements' };
}

function timesOf({ elementSpans, unknownRemovals, emptyObservations }: ParsedHistory): Float64Array {
  const times = [Infinity];
  const add = (span: Span): void => void times.push(span.call, span.return);
  for (const { insert, remove, peeks } of elementSpans) {
    add(insert);
    if (remove) add(remove);
    peeks?.forEach(add);
  }
  unknownRemovals.forEach(add);
  emptyObservations.forEach(add);
  return Float64Array.from(times).sort();
}

/**
 * At one time, elements are seen and removed from the smallest, then the queue may be empty, and then the elements that
 * stay are inserted from the largest. An observation that fails is taken to happen at its return.
 */
function place(
  elements: readonly ElementSpan[],
  empties: readonly Span[],
  takeOf: (rank: number) => Span | undefined,
  times: Float64Array,
  budget: Budget,
): Placement {
  const free = new FreeTimes(times);
  const points: OrderedPoint[] = [];
  const observations: Observation[] = [];
  const failures: Observation[] = [];
  const observe = (span: Span, rank: number, from: number): number => {
    const at = free.next(Math.max(span.call, from));
    (at > span.return ? failures : observations).push({ span, rank, at });
    return Math.min(at, span.return);
  };

  for (const [rank, { insert, remove = takeOf(rank), peeks = [] }] of elements.entries()) {
    budget.tick();
    const seenBy = peeks.reduce(
      (last, peek) => Math.max(last, observe(peek, rank, insert.call)),
      insert.call,
    );
    const removeAt = remove ? observe(remove, rank, seenBy) : Infinity;
    const peekTimes = peeks.map((peek) => free.previous(Math.min(peek.return, removeAt)));
    const insertAt = peekTimes.reduce((first, at) => Math.min(first, at), Math.min(insert.return, removeAt));
    free.occupy(insertAt, removeAt);

    const orderAt = (at: number): number =>
      3 * (at === insertAt && at < removeAt ? 2 * elements.length - rank : rank);
    points.push({ id: insert.id, at: insertAt, order: orderAt(insertAt) });
    peekTimes.forEach((at, i) => points.push({ id: peeks[i]!.id, at, order: orderAt(at) + 1 }));
    if (removeAt < Infinity) points.push({ id: remove!.id, at: removeAt, order: 3 * rank + 2 });
  }

  for (const span of empties)
    points.push({ id: span.id, at: observe(span, elements.length, -Infinity), order: 3 * elements.length });
  return { points, observations, failures };
}

function toLinearization({ points }: Placement, { noOps }: ParsedHistory): AlgorithmResult {
  points.sort((a, b) => (a.at === b.at ? a.order - b.order : a.at - b.at));
  return { kind: 'valid', witness: mergeByCallTime(points, noOps) };
}

/**
 * Returns, by rank, the time by which each element without a known removal must be gone: the first return of an
 * observation that needs it absent and cannot happen before its insertion returned.
 */
function computeDeadlines(
  elements: readonly ElementSpan[],
  observations: readonly Observation[],
  times: Float64Array,
): Map<number, number> {
  const returnsByTime = new RangeMaxTree(times.length);
  const deadlines = new Map<number, number>();
  let next = observations.length - 1;
  for (let rank = elements.length - 1; rank >= 0; rank--) {
    for (; next >= 0 && observations[next]!.rank > rank; next--) {
      const { span, at } = observations[next]!;
      const position = countBelow(times, at);
      returnsByTime.set(position, Math.max(returnsByTime.get(position), -span.return));
    }

    const element = elements[rank]!;
    if (element.remove) continue;
    const first = returnsByTime.positionOfMax(countUpTo(times, insertedBy(element)), times.length);
    deadlines.set(rank, first < 0 ? Infinity : -returnsByTime.get(first));
  }
  return deadlines;
}

/** Gives each failed observation's deadline to the first element that is in its way. Returns whether any changed. */
function tightenDeadlines(
  deadlines: Map<number, number>,
  elements: readonly ElementSpan[],
  failures: readonly Observation[],
  budget: Budget,
): boolean {
  const before = [...deadlines].sort(([a], [b]) => insertedBy(elements[a]!) - insertedBy(elements[b]!));
  let hasChanged = false;
  for (const { span, rank } of failures) {
    budget.spend(before.length >> 4);
    const [obstacle] = before.find(([other, time]) => other < rank && time > span.return) ?? [];
    if (obstacle === undefined || insertedBy(elements[obstacle]!) >= span.return) continue;
    deadlines.set(obstacle, Math.min(deadlines.get(obstacle)!, span.return));
    hasChanged = true;
  }
  return hasChanged;
}

function insertedBy({ insert, peeks = [] }: ElementSpan): number {
  return peeks.reduce((first, peek) => Math.min(first, peek.return), insert.return);
}

/** Returns the failed observation, and the operations on its element and on smaller ones that cover its interval. */
function suspectsOf(
  { span, rank }: Observation,
  elements: readonly ElementSpan[],
  take: Span | undefined,
): number[] {
  const lifetimes = elements
    .slice(0, rank)
    .map((one) => computeLifetime({ ...one, remove: one.remove ?? take }));
  const own = elements[rank];
  const from = Math.max(span.call, own?.insert.call ?? -Infinity);
  const inserts = new Set(findCoveringChain(lifetimes, from, span.return).map(({ insert }) => insert));
  const involved = elements.filter((one) => one === own || inserts.has(one.insert));
  const spans = involved.flatMap(({ insert, remove = take, peeks = [] }) => [
    insert,
    remove ?? insert,
    ...peeks,
  ]);
  return [...new Set([span, ...spans].map(({ id }) => id))];
}
