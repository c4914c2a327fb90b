/**
 * Checks stacks. A history is linearizable if and only if the elements can be nested (`nesting.ts`) and every operation
 * that saw the stack empty spans a time at which no element is certainly present (`occupied.ts`). An element that is
 * never certainly present can be pushed and popped at one instant, on top of anything.
 *
 * A pop of unknown outcome may have removed any element with no known removal. The history is invalid if it stays
 * invalid when every such element gets the earliest unknown pop, or if the unknown pops come too late for the
 * deadlines. Otherwise the algorithm guesses which pop removed which element. If no guess works, the history is
 * undecided.
 */
import { refutedBy, type AlgorithmResult } from '../algorithm.ts';
import type { Budget } from '../budget.ts';
import { computeDeadlines, type Deadline } from './deadlines.ts';
import { computeLifetime, type Lifetime } from './lifetime.ts';
import { nestLifetimes, type StackEvent } from './nesting.ts';
import { findCoveringChain, OccupiedIntervals } from './occupied.ts';
import type { ParsedHistory, Span, ElementSpan } from './parse-history.ts';
import { mergeByCallTime, type EmptyObservation, type LinearizationPoint } from './sequence.ts';

/** Maximum number of guesses. */
const MAX_GUESSES = 20;

export function checkStackHistory(parsedHistory: ParsedHistory, budget: Budget): AlgorithmResult {
  const { elementSpans, unknownRemovals } = parsedHistory;
  const answer = orderAsStack(elementSpans, parsedHistory, budget);
  if (answer.kind === 'valid' || unknownRemovals.length === 0) return answer;
  const called = [...unknownRemovals].sort((a, b) => a.call - b.call);
  const everyOne = orderAsStack(
    elementSpans.map((elementSpan) => ({ ...elementSpan, remove: elementSpan.remove ?? called[0] })),
    parsedHistory,
    budget,
  );
  if (everyOne.kind === 'invalid') return everyOne;
  return assignUnknownPops(parsedHistory, called, budget);
}

/**
 * Assigns the pops of unknown outcome to the elements with the earliest deadlines. If the result cannot be nested,
 * retries with earlier deadlines for the elements involved.
 */
function assignUnknownPops(
  parsedHistory: ParsedHistory,
  calledSpans: readonly Span[],
  budget: Budget,
): AlgorithmResult {
  let left = computeDeadlines(parsedHistory, budget);
  // Pair the earliest deadline with the earliest call. If this pairing misses a deadline, every pairing does.
  const isLate = ({ time }: Deadline, i: number): boolean => time < (calledSpans[i]?.call ?? Infinity);
  if (left.some(isLate)) return refutedBy('no remover');
  for (let attempt = 0; attempt < MAX_GUESSES && !left.some(isLate); attempt++) {
    const assignedRemovals = new Map(left.map(({ element }, i) => [element, calledSpans[i]]));
    const answer = orderAsStack(
      parsedHistory.elementSpans.map((elementSpan) => ({
        ...elementSpan,
        remove: elementSpan.remove ?? assignedRemovals.get(elementSpan),
      })),
      parsedHistory,
      budget,
    );
    if (answer.kind !== 'invalid') return answer;
    left = tightenDeadlines(left, parsedHistory, new Set(answer.suspects));
  }
  return { kind: 'undecided', why: 'pops with an unknown outcome may have removed different elements' };
}

/**
 * Returns the removal deadlines for the next guess. Each element involved in the failed guess (`suspects`) must now be
 * removed before the last involved pop or empty observation returns.
 */
function tightenDeadlines(
  left: readonly Deadline[],
  parsedHistory: ParsedHistory,
  suspects: ReadonlySet<number>,
): Deadline[] {
  let end = -Infinity;
  for (const { remove } of parsedHistory.elementSpans)
    if (remove && suspects.has(remove.id)) end = Math.max(end, remove.return);
  for (const empty of parsedHistory.emptyObservations)
    if (suspects.has(empty.id)) end = Math.max(end, empty.return);
  return left
    .map(({ element, time }) => ({
      element,
      time: suspects.has(element.insert.id) ? Math.min(time, end) : time,
    }))
    .sort((a, b) => (a.time === b.time ? 0 : a.time - b.time));
}

function orderAsStack(
  stays: readonly ElementSpan[],
  { emptyObservations, noOps }: ParsedHistory,
  budget: Budget,
): AlgorithmResult {
  const lifetimes = stays.map(computeLifetime);
  const occupiedIntervals = new OccupiedIntervals(lifetimes);
  const glimpses: EmptyObservation[] = [];
  for (const span of emptyObservations) {
    const at = occupiedIntervals.nextFreeTime(span.call);
    if (at > span.return) return invalidResult(findCoveringChain(lifetimes, span.call, span.return), span);
    glimpses.push({ span, at });
  }
  const nesting = nestLifetimes(lifetimes.filter(hasCertainPresenceInterval), budget);
  if (nesting.kind === 'bottomless') return invalidResult(coveringLifetimes(nesting.lifetimes));
  const passing = lifetimes.filter((one) => !hasCertainPresenceInterval(one)).flatMap(immediatePushAndPop);
  return {
    kind: 'valid',
    witness: mergeByCallTime(mergeEmptyObservations(nesting.moves, glimpses), [...noOps, ...passing]),
  };
}

/**
 * Returns a few elements whose lifetimes together cover the whole interval in which nesting failed. None of those
 * elements can be at the bottom of the stack either.
 */
function coveringLifetimes(lifetimes: readonly Lifetime[]): Lifetime[] {
  const begins = lifetimes[0]!.latestInsert;
  const first = lifetimes
    .filter(({ latestInsert: insertBy }) => insertBy === begins)
    .reduce((a, b) => (b.earliestRemove > a.earliestRemove ? b : a));
  return [first, ...findCoveringChain(lifetimes, first.earliestRemove, Infinity)];
}

function hasCertainPresenceInterval({
  latestInsert: insertBy,
  earliestRemove: removeFrom,
}: Lifetime): boolean {
  return insertBy < removeFrom;
}

/** Returns the push and pop of an element, both at the earliest possible common instant. */
function immediatePushAndPop({ insert, remove, earliestRemove: removeFrom }: Lifetime): Span[] {
  return [insert, remove!].map((span) => ({ ...span, call: removeFrom }));
}

/**
 * Merges the operations that saw the stack empty into the pushes and pops. At equal times, such an operation comes
 * after pops and before pushes.
 */
function mergeEmptyObservations(
  moves: readonly StackEvent[],
  emptyObservations: readonly EmptyObservation[],
): LinearizationPoint[] {
  const waiting = [...emptyObservations].sort((a, b) => a.at - b.at);
  const moments: LinearizationPoint[] = [];
  let next = 0;
  for (const move of moves) {
    const { insert, remove } = move.lifetime;
    for (; next < waiting.length; next++) {
      const { span, at } = waiting[next]!;
      if (move.isRemoval ? at >= move.at : at > move.at) break;
      moments.push({ id: span.id, at });
    }
    if (!move.isRemoval) moments.push({ id: insert.id, at: move.at });
    else if (remove && move.at < Infinity) moments.push({ id: remove.id, at: move.at });
  }
  for (const { span, at } of waiting.slice(next)) moments.push({ id: span.id, at });
  return moments;
}

function invalidResult(lifetimes: readonly Lifetime[], ...seenSpans: readonly Span[]): AlgorithmResult {
  const suspects = new Set(seenSpans.map(({ id }) => id));
  for (const { insert, remove } of lifetimes) {
    suspects.add(insert.id);
    if (remove) suspects.add(remove.id);
  }
  return refutedBy(seenSpans.length > 0 ? 'missed' : 'cycle', suspects);
}
