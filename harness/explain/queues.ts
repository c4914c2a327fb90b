/** Explains why a queue or stack cannot have returned an element, or cannot have been empty. */
import type { Json } from '../../history/op.ts';
import type { ViolationInput } from './object-context.ts';
import { isBefore, lastCompleted, mayTakeEffect, type ObservedOperation } from './operation.ts';
import { explainImpossibleOrigin } from './origin.ts';
import {
  describeAcknowledgement,
  formatTimes,
  typeHint,
  describeProcess,
  describeOperation,
  type ViolationText,
} from './phrases.ts';
import { isSameValue, formatValueList, displayValue, canonicalText } from './value.ts';

export type RemovalOrder = 'fifo' | 'lifo' | 'least' | 'any';

interface QueueOperations {
  readonly last: ObservedOperation;
  readonly puts: readonly ObservedOperation[];
  /** Dequeues or pops that returned an element. */
  readonly takes: readonly ObservedOperation[];
  /** Dequeues or pops with an unknown outcome, which may have removed any element. */
  readonly unknownTakes: readonly ObservedOperation[];
}

export function explainQueue(
  { last, operations }: ViolationInput,
  order: RemovalOrder,
): ViolationText | undefined {
  if (last.f !== 'dequeue' && last.f !== 'pop') return undefined;
  const takers = operations.filter((act) => act.f === last.f && act !== last && act.op < last.end);
  const moves: QueueOperations = {
    last,
    puts: operations.filter(({ f }) => f === 'enqueue' || f === 'push'),
    takes: takers.filter((act) => act.outcome === 'ok' && act.result !== null),
    unknownTakes: takers.filter((act) => act.outcome === 'unknown'),
  };
  const element = last.result;
  if (element === null) return explainFalselyEmpty(moves);
  return (
    explainImpossibleElement(element, moves) ??
    explainDuplicateRemoval(element, moves) ??
    (order === 'any' ? undefined : explainOutOfOrderRemoval(element, moves, order))
  );
}

const putVerb = ({ f }: ObservedOperation): string => (f === 'pop' ? 'pushed' : 'enqueued');

function explainImpossibleElement(element: Json, { last, puts }: QueueOperations): ViolationText | undefined {
  const verb = putVerb(last);
  const attempts = puts.filter(({ value }) => isSameValue(value, element));
  const values = puts.filter(mayTakeEffect).map(({ value }) => value);
  return explainImpossibleOrigin(attempts, last, {
    verb,
    noun: 'element',
    explainNeverAdded: () => ({
      pattern: 'phantom element',
      sentences: [`${displayValue(element)} was never ${verb}.`, ...typeHint(element, values)],
    }),
  });
}

function explainDuplicateRemoval(
  element: Json,
  { last, puts, takes }: QueueOperations,
): ViolationText | undefined {
  // Count only removals that ended before `last`: a later removal may have taken a copy that was added later.
  const before = takes.filter((act) => isSameValue(act.result, element) && act.end < last.end);
  const own = puts.filter(
    (act) => isSameValue(act.value, element) && mayTakeEffect(act) && act.op < last.end,
  );
  if (before.length < own.length) return undefined;
  const often = before.length === 1 ? '' : ` ${formatTimes(before.length)}, including`;
  const bound = own.every((act) => act.end < last.end) ? '' : 'at most ';
  return {
    pattern: 'duplicate element',
    sentences: [
      `${displayValue(element)} had already been returned${often} to ${describeProcess(lastCompleted(before)!)}. It was ${putVerb(last)} ${bound}${formatTimes(own.length)} by then.`,
    ],
  };
}

/** A value that was added more often than it can have been removed. Equal values are indistinguishable. */
interface RemainingValue {
  readonly value: Json;
  readonly puts: readonly ObservedOperation[];
  readonly taken: number;
}

/** Returns the values that were certainly present throughout `last`, using only the puts that `counts` accepts. */
function certainlyPresentValues(
  { last, puts, takes, unknownTakes }: QueueOperations,
  counts: (put: ObservedOperation) => boolean = () => true,
): readonly RemainingValue[] {
  if (unknownTakes.length > 0) return [];
  const byValue = new Map<string, { value: Json; puts: ObservedOperation[]; taken: number }>();
  for (const act of puts) {
    if (act.outcome !== 'ok' || !isBefore(act, last) || !counts(act)) continue;
    const text = canonicalText(act.value);
    if (!byValue.get(text)?.puts.push(act)) byValue.set(text, { value: act.value, puts: [act], taken: 0 });
  }
  for (const { result } of takes) {
    const surplus = byValue.get(canonicalText(result));
    if (surplus !== undefined) surplus.taken++;
  }
  return [...byValue.values()].filter((one) => one.puts.length > one.taken);
}

/** Prefers a value that was never removed, because the operation that added the value is then a complete proof. */
function clearestExample(inside: readonly RemainingValue[]): readonly RemainingValue[] {
  const untaken = inside.filter(({ taken }) => taken === 0);
  return untaken.length > 0 ? untaken : inside;
}

function explainFalselyEmpty(moves: QueueOperations): ViolationText | undefined {
  const { last } = moves;
  const inside = certainlyPresentValues(moves);
  const act = lastCompleted(clearestExample(inside).flatMap(({ puts }) => puts));
  if (act === undefined) return undefined;
  const { value, puts, taken } = inside.find((one) => one.puts.includes(act))!;
  const left =
    taken === 0
      ? 'had not been removed'
      : `had been ${putVerb(last)} at least ${formatTimes(puts.length)} and removed at most ${formatTimes(taken)}`;
  return {
    pattern: 'wrongly empty',
    sentences: [
      `The collection was not empty: ${describeOperation(act)} was ${describeAcknowledgement(act, last)}, and ${displayValue(value)} ${left}.`,
      ...(inside.length > 1 ? [`It held at least ${formatValueList(inside.map((one) => one.value))}.`] : []),
    ],
  };
}

/** Finds another element that had to be removed first. */
function explainOutOfOrderRemoval(
  element: Json,
  moves: QueueOperations,
  order: Exclude<RemovalOrder, 'any'>,
): ViolationText | undefined {
  const { last } = moves;
  const own = moves.puts.filter(
    (act) => isSameValue(act.value, element) && mayTakeEffect(act) && act.op < last.end,
  );
  const isAhead = (act: ObservedOperation): boolean => {
    if (isSameValue(act.value, element)) return false;
    if (order === 'least')
      return typeof act.value === 'number' && typeof element === 'number' && act.value < element;
    return own.every((one) => (order === 'fifo' ? isBefore(act, one) : isBefore(one, act)));
  };
  const [ahead] = clearestExample(certainlyPresentValues(moves, isAhead));
  if (ahead === undefined) return undefined;
  const { puts, taken } = ahead;
  const [first, other, it] = [puts[0]!, displayValue(ahead.value), displayValue(element)];
  const often = `at least ${formatTimes(puts.length)}`;
  const out = `had been removed at most ${formatTimes(taken)}`;
  const why =
    taken === 0
      ? {
          fifo: `${other} had been enqueued before ${it} was, by ${describeOperation(first)}, and was still in the queue`,
          lifo: `${other} had been pushed after ${it}, by ${describeOperation(first)}, and was still above it`,
          least: `${other} is smaller and was in the queue: ${describeOperation(first)} was ${describeAcknowledgement(first, last)}, and it had not been removed`,
        }
      : {
          fifo: `${other} had been enqueued ${often} before ${it} was, and ${out}`,
          lifo: `${other} had been pushed ${often} after ${it}, and ${out}`,
          least: `${other} is smaller and was in the queue: it had been enqueued ${often}, and ${out}`,
        };
  return { pattern: 'wrong order', sentences: [`${why[order]}.`] };
}
