/**
 * Checks queues and bags. A queue history is linearizable if and only if:
 * - no element is removed before its insertion, twice, or without an insertion (`parse-history.ts`);
 * - no two elements are certainly inserted in one order and removed in the other (`fifo.ts`);
 * - every operation that saw the queue empty spans a time at which no element is certainly present (`occupied.ts`).
 *
 * Henzinger, Sezgin and Vafeiadis identified these violations ("Aspect-oriented linearizability proofs", 2013), and
 * Bouajjani, Emmi, Enea and Hamza proved the list complete ("On reducing linearizability to state reachability", 2015).
 * Abdulla and others ("Efficient linearizability monitoring", 2025) and Lee and Mathur ("Efficient decrease-and-conquer
 * linearizability monitoring", 2025) detect them in O(n log n), as this code does. The second condition does not apply
 * to a bag.
 *
 * Sufficiency: given the first two conditions, `fifo.ts` orders the elements so that, if each is inserted and removed
 * as early as possible after its predecessors, every operation falls within its interval and every insertion precedes
 * its removal. Observations of the empty queue split the elements without affecting that order: if u must precede v,
 * and v must be inserted before a time at which no element is certainly present, then so must u. For unknown outcomes,
 * see `parse-history.ts` and `lifetime.ts`.
 */
import { refutedBy, type AlgorithmResult } from '../algorithm.ts';
import type { Budget } from '../budget.ts';
import { findFifoOrder } from './fifo.ts';
import { assignLifetimes, narrowByPeeks, type Lifetime } from './lifetime.ts';
import { findCoveringChain, OccupiedIntervals } from './occupied.ts';
import type { ElementSpan, ParsedHistory, Span } from './parse-history.ts';
import { buildLinearization, type EmptyObservation } from './sequence.ts';

export function checkQueueHistory(parsedHistory: ParsedHistory, budget: Budget): AlgorithmResult {
  const { elementSpans, unknownRemovals } = parsedHistory;
  return checkLifetimes(assignLifetimes(elementSpans, unknownRemovals), parsedHistory, budget);
}

/**
 * Like `checkQueueHistory`, but does not ignore peeks. They add to the order of the elements, so the assignment of removals
 * of unknown outcome is then only a guess. If it fails, it is repeated for the elements without peeks, for which it is optimal,
 * and all others share the earliest such removal. That allows every linearization and more, so a violation that remains is real.
 */
export function checkQueueWithPeeks(parsedHistory: ParsedHistory, budget: Budget): AlgorithmResult {
  const { elementSpans, unknownRemovals } = parsedHistory;
  const check = (spans: readonly ElementSpan[]): AlgorithmResult => {
    const lifetimes = assignLifetimes(spans, unknownRemovals).map((lifetime, i) =>
      narrowByPeeks(lifetime, spans[i]!.peeks),
    );
    return checkLifetimes(lifetimes, parsedHistory, budget);
  };

  const guessed = check(elementSpans);
  if (guessed.kind === 'valid' || unknownRemovals.length === 0) return guessed;

  const earliest = unknownRemovals.reduce((first, removal) => (removal.call < first.call ? removal : first));
  const relaxed = check(
    elementSpans.map((span) => (span.peeks ? { ...span, remove: span.remove ?? earliest } : span)),
  );
  if (relaxed.kind === 'invalid') return relaxed;
  return {
    kind: 'undecided',
    why: 'dequeues with an unknown outcome may have removed elements that were peeked at',
  };
}

function checkLifetimes(
  lifetimes: readonly Lifetime[],
  parsedHistory: ParsedHistory,
  budget: Budget,
): AlgorithmResult {
  const passed = findFifoOrder(lifetimes, budget);
  if (passed.kind === 'order') return placeEmptyObservations(passed.order, parsedHistory, true);
  return invalidResult(parsedHistory, [passed.first, passed.second]);
}

export function decideBag(parsedHistory: ParsedHistory): AlgorithmResult {
  return placeEmptyObservations(
    assignLifetimes(parsedHistory.elementSpans, parsedHistory.unknownRemovals),
    parsedHistory,
    false,
  );
}

function placeEmptyObservations(
  order: readonly Lifetime[],
  parsedHistory: ParsedHistory,
  isQueue: boolean,
): AlgorithmResult {
  const occupiedIntervals = new OccupiedIntervals(order);
  const emptyObservations: EmptyObservation[] = [];
  for (const span of parsedHistory.emptyObservations) {
    const at = occupiedIntervals.nextFreeTime(span.call);
    if (at > span.return)
      return invalidResult(parsedHistory, findCoveringChain(order, span.call, span.return), span);
    emptyObservations.push({ span, at });
  }
  return {
    kind: 'valid',
    witness: buildLinearization(order, emptyObservations, parsedHistory.noOps, isQueue),
  };
}

/**
 * Builds an `invalid` answer with the operations that probably show the violation. An element with no known removal is
 * considered present only because the removals of unknown outcome were assigned to earlier elements, so those
 * insertions and removals are included too.
 */
function invalidResult(
  { elementSpans, unknownRemovals }: ParsedHistory,
  lifetimes: readonly Lifetime[],
  ...seenSpans: Span[]
): AlgorithmResult {
  const suspects = new Set<number>(seenSpans.map(({ id }) => id));
  const left = new Set(elementSpans.filter(({ remove }) => !remove).map(({ insert }) => insert));
  let last = -Infinity;
  let end = seenSpans.reduce((latest, span) => Math.max(latest, span.return), -Infinity);
  for (const { insert, remove, peeks = [], latestInsert: insertBy, latestRemove: removeBy } of lifetimes) {
    suspects.add(insert.id);
    for (const { id } of peeks) suspects.add(id);
    if (left.has(insert)) last = Math.max(last, insertBy);
    else {
      suspects.add(remove!.id);
      end = Math.max(end, removeBy);
    }
  }
  const called = unknownRemovals.filter(({ call }) => call <= end);
  if (last === -Infinity || called.length === 0)
    return refutedBy(seenSpans.length > 0 ? 'missed' : 'cycle', suspects);
  for (const insert of left) if (insert.return <= last) suspects.add(insert.id);
  for (const { id } of called) suspects.add(id);
  return refutedBy('no remover', suspects);
}
