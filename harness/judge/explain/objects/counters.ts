/** Explains why a counter cannot have had the value that was read. */
import type { Json } from '../../../../history/op.ts';
import type { ViolationInput } from '../object-context.ts';
import { isBefore, lastCompleted, mayTakeEffect, type ObservedOperation } from '../operation.ts';
import { describeOperation, describeProcess, type ViolationText } from '../phrases.ts';
import { describeType } from '../value.ts';

export function explainCounter({
  failingOperation,
  operations,
  context,
}: ViolationInput): ViolationText | undefined {
  const read = failingOperation.result;
  if (failingOperation.f !== 'read')
    return explainWrongUpdateResult({ failingOperation, operations, context });
  if (typeof read !== 'number') {
    const hint =
      typeof read === 'string' && read.trim() !== '' && Number.isFinite(Number(read))
        ? `: the client must return ${read.trim()}`
        : '';
    return {
      pattern: 'no number',
      sentences: [
        `A counter holds a number, but ${read === null ? 'nothing' : describeType(read)} was read${hint}.`,
      ],
    };
  }
  const initial = typeof context.initialValue === 'number' ? context.initialValue : 0;
  const changes = operations.filter(
    (operation) =>
      counterDeltaOf(operation) !== 0 && mayTakeEffect(operation) && operation.op < failingOperation.end,
  );
  const completedChanges = changes.filter((operation) => isBefore(operation, failingOperation));
  const open = changes.filter((operation) => !isBefore(operation, failingOperation));
  const certainTotal = initial + sum(completedChanges);
  const low = certainTotal + sum(open.filter(isDecrement));
  const high = certainTotal + sum(open.filter((operation) => !isDecrement(operation)));
  if (read < low || read > high)
    return explainOutOfBounds(read, [low, high], completedChanges, open, initial, context.isFaultlineRun);
  return explainCounterJump(read, failingOperation, operations, changes);
}

/** Detects two equal updates with the same result, although no opposite change can have come between them. */
export function explainRepeatedResult({
  failingOperation,
  operations,
}: ViolationInput): ViolationText | undefined {
  const { f, result } = failingOperation;
  const delta = counterDeltaOf(failingOperation);
  const rival = operations.find(
    (one) =>
      one.isInProof &&
      one !== failingOperation &&
      one.f === f &&
      counterDeltaOf(one) === delta &&
      one.result === result,
  );
  if (rival === undefined || delta === 0 || typeof result !== 'number') return undefined;
  const mayUndo = (one: ObservedOperation): boolean =>
    counterDeltaOf(one) * delta < 0 &&
    mayTakeEffect(one) &&
    one.end > Math.min(rival.op, failingOperation.op);
  if (operations.some(mayUndo)) return undefined;

  const sentence = `${result} was also returned to ${describeOperation(rival)}, but each of the two must change the counter.`;
  return { pattern: 'wrong result', sentences: [sentence] };
}

/** Detects a result that does not fit the result of an equal call before it, given the changes in between. */
export function explainMissedChanges({
  failingOperation,
  operations,
}: ViolationInput): ViolationText | undefined {
  const { f, result } = failingOperation;
  const isEqualCall = (one: ObservedOperation): boolean =>
    one.f === f && counterDeltaOf(one) === counterDeltaOf(failingOperation);
  const earlier = lastCompleted(
    operations.filter((one) => isEqualCall(one) && one.outcome === 'ok' && isBefore(one, failingOperation)),
  );
  if (typeof result !== 'number' || typeof earlier?.result !== 'number') return undefined;

  const changes = operations.filter(
    (one) =>
      one !== failingOperation && mayTakeEffect(one) && one.end > earlier.op && one.op < failingOperation.end,
  );
  const isCertain = (one: ObservedOperation): boolean =>
    one === earlier || (isBefore(earlier, one) && isBefore(one, failingOperation));
  const low = earlier.result + sum(changes.filter((one) => isCertain(one) || isDecrement(one)));
  const high = earlier.result + sum(changes.filter((one) => isCertain(one) || !isDecrement(one)));
  if (result >= low && result <= high) return undefined;

  const range = low === high ? low : `between ${low} and ${high}`;
  if (f !== 'read') {
    const sentence = `Before it began, ${describeOperation(earlier)} had returned ${earlier.result}. With the changes since then, its result could only have been ${range}.`;
    return { pattern: 'wrong result', sentences: [sentence] };
  }
  return {
    pattern: result < low ? 'count too low' : 'count too high',
    sentences: [
      `${earlier.result} had been read by ${describeProcess(earlier)}. The changes between the two reads total ${sum(changes.filter(isCertain))}, so the counter could only have been ${range}.`,
    ],
  };
}

/** Detects an update that returned a value that the counter cannot have had, either before or after the update. */
function explainWrongUpdateResult({
  failingOperation,
  operations,
  context,
}: ViolationInput): ViolationText | undefined {
  const { result } = failingOperation;
  if (typeof result !== 'number') return undefined;
  const changes = operations.filter(
    (operation) =>
      operation !== failingOperation && mayTakeEffect(operation) && operation.op < failingOperation.end,
  );
  const open = changes.filter((operation) => !isBefore(operation, failingOperation));
  const certainTotal =
    (typeof context.initialValue === 'number' ? context.initialValue : 0) + sum(changes) - sum(open);
  const low = certainTotal + sum(open.filter(isDecrement));
  const high = certainTotal + sum(open.filter((operation) => !isDecrement(operation)));
  if ([result, result - counterDeltaOf(failingOperation)].some((before) => before >= low && before <= high))
    return undefined;
  const range = low === high ? `${low}` : `between ${low} and ${high}`;
  return {
    pattern: 'wrong result',
    sentences: [
      `The counter was ${range} before this ${failingOperation.f}, so ${result} is neither its old nor its new value.`,
    ],
  };
}

function explainOutOfBounds(
  read: number,
  [low, high]: readonly [number, number],
  over: readonly ObservedOperation[],
  openOperations: readonly ObservedOperation[],
  initial: number,
  isOurs: boolean,
): ViolationText {
  const could = low === high ? `${low}` : `between ${low} and ${high}`;
  const before =
    over.length === 0
      ? 'no addition had completed when the read began'
      : `the additions before the read began total ${sum(over)}`;
  const concurrentText =
    openOperations.length === 0
      ? ''
      : `, and ${openOperations.length === 1 ? 'one more change' : `${openOperations.length} more changes`} may have taken effect before it ended`;
  const start = initial === 0 ? '' : `it started at ${initial}; `;
  const from = read - (low - initial);
  return {
    pattern: read < low ? 'count too low' : 'count too high',
    sentences: [
      `The counter could only have been ${could}: ${start}${before}${concurrentText}.`,
      ...(over.length === 0 && openOperations.length === 0 && !isOurs
        ? [`If its initial value was ${from}, pass --init ${from}.`]
        : []),
    ],
  };
}

/** Detects a change between two reads that the updates in between cannot account for. */
function explainCounterJump(
  read: number,
  failingOperation: ObservedOperation,
  operations: readonly ObservedOperation[],
  changes: readonly ObservedOperation[],
): ViolationText | undefined {
  const earlierChanges = changes.toSorted((a, b) => (a.end === b.end ? 0 : a.end - b.end));
  const laterChanges: ObservedOperation[] = [];
  let fall = 0;
  let rise = 0;
  for (const operation of operations.toReversed()) {
    const before: Json = operation.result;
    if (
      operation.f !== 'read' ||
      operation.outcome !== 'ok' ||
      !isBefore(operation, failingOperation) ||
      typeof before !== 'number'
    )
      continue;
    while ((earlierChanges.at(-1)?.end ?? -1) > operation.op) {
      const change = earlierChanges.pop()!;
      laterChanges.push(change);
      if (isDecrement(change)) fall += counterDeltaOf(change);
      else rise += counterDeltaOf(change);
    }
    const low = before + fall;
    const high = before + rise;
    if (read >= low && read <= high) continue;
    const allowed = low === high ? `only ${low}` : `only ${low} to ${high}`;
    const laterChangesText =
      laterChanges.length === 0 ? 'nothing changed it after that' : `the later changes allow ${allowed}`;
    return {
      pattern: read < low ? 'count went back' : 'count jumped',
      sentences: [
        `${before} had been read before this operation began, by ${describeProcess(operation)}, and ${laterChangesText}.`,
      ],
    };
  }
  return undefined;
}

function counterDeltaOf({ f, value }: ObservedOperation): number {
  if (f === 'inc') return 1;
  if (f === 'dec') return -1;
  return f === 'add' && typeof value === 'number' ? value : 0;
}

const isDecrement = (operation: ObservedOperation): boolean => counterDeltaOf(operation) < 0;
const sum = (operations: readonly ObservedOperation[]): number =>
  operations.reduce((total, operation) => total + counterDeltaOf(operation), 0);
