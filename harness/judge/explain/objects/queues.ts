/** Explains why a queue or stack cannot have returned an element, or cannot have been empty. */
import type { Json } from '../../../../history/op.ts';
import type { ViolationInput } from '../object-context.ts';
import { isBefore, lastCompleted, mayTakeEffect, type ObservedOperation } from '../operation.ts';
import { explainImpossibleOrigin } from '../origin.ts';
import {
  describeAcknowledgement,
  formatTimes,
  typeHint,
  describeProcess,
  describeOperation,
  type ViolationText,
} from '../phrases.ts';
import { isSameValue, formatValueList, displayValue, canonicalText } from '../value.ts';

export type RemovalOrder = 'fifo' | 'lifo' | 'least' | 'any';

interface QueueOperations {
  readonly failingOperation: ObservedOperation;
  readonly verb: 'pushed' | 'enqueued';
  readonly puts: readonly ObservedOperation[];
  /** Dequeues or pops that returned an element. */
  readonly removals: readonly ObservedOperation[];
  /** Dequeues or pops with an unknown outcome, which may have removed any element. */
  readonly unknownTakes: readonly ObservedOperation[];
}

export function explainQueue(
  { failingOperation, operations }: ViolationInput,
  order: RemovalOrder,
): ViolationText | undefined {
  const take = order === 'lifo' ? 'pop' : 'dequeue';
  if (failingOperation.f !== take && failingOperation.f !== 'peek') return undefined;
  const takers = operations.filter(
    (operation) =>
      operation.f === take && operation !== failingOperation && operation.op < failingOperation.end,
  );
  const moves: QueueOperations = {
    failingOperation,
    verb: order === 'lifo' ? 'pushed' : 'enqueued',
    puts: operations.filter(({ f }) => f === 'enqueue' || f === 'push'),
    removals: takers.filter((operation) => operation.outcome === 'ok' && operation.result !== null),
    unknownTakes: takers.filter((operation) => operation.outcome === 'unknown'),
  };
  const element = failingOperation.result;
  if (element === null) return explainFalselyEmpty(moves);
  return (
    explainImpossibleElement(element, moves) ??
    explainDuplicateRemoval(element, moves) ??
    (order === 'any' ? undefined : explainOutOfOrderRemoval(element, moves, order))
  );
}

function explainImpossibleElement(
  element: Json,
  { failingOperation, verb, puts }: QueueOperations,
): ViolationText | undefined {
  const attempts = puts.filter(({ value }) => isSameValue(value, element));
  const values = puts.filter(mayTakeEffect).map(({ value }) => value);
  return explainImpossibleOrigin(attempts, failingOperation, {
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
  { failingOperation, verb, puts, removals }: QueueOperations,
): ViolationText | undefined {
  // Count only removals that ended before `failingOperation`: a later removal may have taken a copy that was added later.
  const before = removals.filter(
    (operation) => isSameValue(operation.result, element) && operation.end < failingOperation.end,
  );
  const elementPuts = puts.filter(
    (operation) =>
      isSameValue(operation.value, element) &&
      mayTakeEffect(operation) &&
      operation.op < failingOperation.end,
  );
  if (before.length < elementPuts.length) return undefined;
  const timesText = before.length === 1 ? '' : ` ${formatTimes(before.length)}, including`;
  const bound = elementPuts.every((operation) => operation.end < failingOperation.end) ? '' : 'at most ';
  return {
    pattern: failingOperation.f === 'peek' ? 'removed element' : 'duplicate element',
    sentences: [
      `${displayValue(element)} had already been returned${timesText} to ${describeProcess(lastCompleted(before)!)}. It was ${verb} ${bound}${formatTimes(elementPuts.length)} by then.`,
    ],
  };
}

/** A value that was added more often than it can have been removed. Equal values are indistinguishable. */
interface RemainingValue {
  readonly value: Json;
  readonly puts: readonly ObservedOperation[];
  readonly taken: number;
}

/** Returns the values that were certainly present throughout `failingOperation`, using only the puts that `counts` accepts. */
function certainlyPresentValues(
  { failingOperation, puts, removals, unknownTakes }: QueueOperations,
  counts: (put: ObservedOperation) => boolean = () => true,
): readonly RemainingValue[] {
  if (unknownTakes.length > 0) return [];
  const byValue = new Map<string, { value: Json; puts: ObservedOperation[]; taken: number }>();
  for (const operation of puts) {
    if (operation.outcome !== 'ok' || !isBefore(operation, failingOperation) || !counts(operation)) continue;
    const text = canonicalText(operation.value);
    if (!byValue.get(text)?.puts.push(operation))
      byValue.set(text, { value: operation.value, puts: [operation], taken: 0 });
  }
  for (const { result } of removals) {
    const surplus = byValue.get(canonicalText(result));
    if (surplus !== undefined) surplus.taken++;
  }
  return [...byValue.values()].filter((one) => one.puts.length > one.taken);
}

/** Prefers a value that was never removed, because the operation that added it then says everything, and one of the proof. */
function clearestExample(inside: readonly RemainingValue[]): readonly RemainingValue[] {
  const untaken = inside.filter(({ taken }) => taken === 0);
  const proven = untaken.filter(({ puts }) => puts[0]!.isInProof);
  return [proven, untaken].find((some) => some.length > 0) ?? inside;
}

function explainFalselyEmpty(moves: QueueOperations): ViolationText | undefined {
  const { failingOperation } = moves;
  const presentValues = certainlyPresentValues(moves);
  const operation = lastCompleted(clearestExample(presentValues).flatMap(({ puts }) => puts));
  if (operation === undefined) return undefined;
  const { value, puts, taken } = presentValues.find((one) => one.puts.includes(operation))!;
  const left =
    taken === 0
      ? 'had not been removed'
      : `had been ${moves.verb} at least ${formatTimes(puts.length)} and removed at most ${formatTimes(taken)}`;
  return {
    pattern: 'wrongly empty',
    sentences: [
      `The collection was not empty: ${describeOperation(operation)} was ${describeAcknowledgement(operation, failingOperation)}, and ${displayValue(value)} ${left}.`,
      ...(presentValues.length > 1
        ? [`It held at least ${formatValueList(presentValues.map((one) => one.value))}.`]
        : []),
    ],
  };
}

/** Finds another element that had to be removed first. */
function explainOutOfOrderRemoval(
  element: Json,
  moves: QueueOperations,
  order: Exclude<RemovalOrder, 'any'>,
): ViolationText | undefined {
  const { failingOperation } = moves;
  const elementPuts = moves.puts.filter(
    (operation) =>
      isSameValue(operation.value, element) &&
      mayTakeEffect(operation) &&
      operation.op < failingOperation.end,
  );
  const isAhead = (operation: ObservedOperation): boolean => {
    if (isSameValue(operation.value, element)) return false;
    if (order === 'least')
      return typeof operation.value === 'number' && typeof element === 'number' && operation.value < element;
    return elementPuts.every((one) =>
      order === 'fifo' ? isBefore(operation, one) : isBefore(one, operation),
    );
  };
  const [valueAhead] = clearestExample(certainlyPresentValues(moves, isAhead));
  if (valueAhead === undefined) return undefined;
  const { puts, taken } = valueAhead;
  const first = puts[0]!;
  const other = displayValue(valueAhead.value);
  const it = displayValue(element);
  const timesText = `at least ${formatTimes(puts.length)}`;
  const removalsText = `had been removed at most ${formatTimes(taken)}`;
  const reason =
    taken === 0
      ? {
          fifo: `${other} had been enqueued before ${it} was, by ${describeOperation(first)}, and was still in the queue`,
          lifo: `${other} had been pushed after ${it}, by ${describeOperation(first)}, and was still above it`,
          least: `${other} is smaller and was in the queue: ${describeOperation(first)} was ${describeAcknowledgement(first, failingOperation)}, and it had not been removed`,
        }
      : {
          fifo: `${other} had been enqueued ${timesText} before ${it} was, and ${removalsText}`,
          lifo: `${other} had been pushed ${timesText} after ${it}, and ${removalsText}`,
          least: `${other} is smaller and was in the queue: it had been enqueued ${timesText}, and ${removalsText}`,
        };
  return { pattern: 'wrong order', sentences: [`${reason[order]}.`] };
}
