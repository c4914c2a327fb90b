/**
 * Deadlines for stack elements with no known removal. Such an element must be removed:
 * - before the removal of an element that is certainly below it returns;
 * - before an operation returns that saw the stack empty after the element was certainly inserted.
 *
 * Each deadline is necessary, but meeting all deadlines is not sufficient.
 */
import type { Budget } from '../budget.ts';
import { countUpTo } from './ascending.ts';
import { computeLifetime } from './lifetime.ts';
import type { ParsedHistory, ElementSpan } from './parse-history.ts';
import { RangeMaxTree } from './tournament.ts';

export interface Deadline {
  readonly element: ElementSpan;
  /** The deadline, or Infinity if the element may stay on the stack. */
  readonly time: number;
}

/** Returns the deadlines, earliest first. Among equal deadlines, the element inserted last comes first. */
export function computeDeadlines(
  { elementSpans, emptyObservations }: ParsedHistory,
  budget: Budget,
): Deadline[] {
  const removed = elementSpans.filter(({ remove }) => remove).map(computeLifetime);
  const byEnd = [...removed].sort((a, b) => a.earliestRemove - b.earliestRemove);
  const ends = Float64Array.from(byEnd, ({ earliestRemove: removeFrom }) => removeFrom);
  const position = new Map(byEnd.map((one, i) => [one, i]));
  const below = new RangeMaxTree(byEnd.length);
  const byStart = [...removed].sort((a, b) => a.latestInsert - b.latestInsert);
  const sortedObservations = [...emptyObservations].sort((a, b) => a.call - b.call);
  const calls = Float64Array.from(sortedObservations, ({ call }) => call);
  const earliest = new Float64Array(sortedObservations.length + 1).fill(Infinity);
  for (let i = sortedObservations.length - 1; i >= 0; i--)
    earliest[i] = Math.min(earliest[i + 1]!, sortedObservations[i]!.return);
  const left = elementSpans.filter(({ remove }) => !remove).sort((a, b) => a.insert.call - b.insert.call);
  let under = 0;
  const found = left.map((elementSpan) => {
    budget.tick();
    const { call, return: end } = elementSpan.insert;
    for (; under < byStart.length && byStart[under]!.latestInsert < call; under++) {
      const lower = byStart[under]!;
      below.set(position.get(lower)!, -lower.latestRemove);
    }
    const first = below.positionOfMax(countUpTo(ends, end), byEnd.length);
    const out = first < 0 ? Infinity : -below.get(first);
    return { element: elementSpan, time: Math.min(out, earliest[countUpTo(calls, end)]!) };
  });
  return found.reverse().sort((a, b) => (a.time === b.time ? 0 : a.time - b.time));
}
