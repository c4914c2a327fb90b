/** Explains why a counter cannot have had the value that was read. */
import type { Json } from '../../../../history/op.ts';
import { plural } from '../../../../platform/text/text.ts';
import type { ObjectContext, ViolationInput } from '../object-context.ts';
import { isBefore, lastCompleted, mayTakeEffect, type ObservedOperation } from '../operation.ts';
import { describeOperation, describeProcess, type ViolationText } from '../phrases.ts';
import { describeType } from '../value.ts';

/** An explanation, together with the operations that its sentences name or add up (`basis`). Those may be more than the proof has. */
interface Argument extends ViolationText {
  readonly basis: readonly ObservedOperation[];
}

function explainCounter(subject: ViolationInput): ViolationText | undefined {
  const found = inTermsOfProof(explainWrongCount(subject), subject);
  return found?.pattern === 'count too low' || found === undefined
    ? (explainLoss(subject, found) ?? found)
    : found;
}

export const COUNTER_REASONS = {
  'wrong count': explainCounter,
  'repeated result': explainRepeatedResult,
  'missed changes': (subject: ViolationInput) => inTermsOfProof(explainMissedChanges(subject), subject),
  'skipped value': explainSkippedValue,
};

/**
 * Tells a lost addition from a stale read, so that one does not hide the other as a known finding. An addition is lost if the last
 * final read is too low. A read that lacks more than that one does was also stale.
 */
function explainLoss(subject: ViolationInput, found: ViolationText | undefined): ViolationText | undefined {
  const { failingOperation, operations, context } = subject;
  const shortfallOf = (read: ObservedOperation): number => {
    const counted = operations.filter(
      (one) => mayPrecede(one, read) && (isDecrement(one) || isBefore(one, read)),
    );
    return initialValueOf(context) + sum(counted) - Number(read.result);
  };
  const last = operations.findLast(({ f, result }) => f === 'read' && typeof result === 'number');
  if (failingOperation.f !== 'read' || last === undefined || last.op < (context.finalReads ?? Infinity))
    return undefined;

  const lost = shortfallOf(last);
  if (lost <= 0 || shortfallOf(failingOperation) > lost) return undefined;
  const sentence = `After all faults were healed, the counter was still ${lost} below the total of its acknowledged changes, so an addition is lost.`;
  return { pattern: 'lost addition', sentences: [...(found?.sentences ?? []), sentence] };
}

/**
 * The pattern follows from the whole history, but a proof has only as many changes as it needs. A reader compares the sums
 * with that table, so the sentences are replaced if they count other changes.
 */
function inTermsOfProof(argument: Argument | undefined, subject: ViolationInput): ViolationText | undefined {
  if (argument === undefined || argument.basis.every(({ isInProof }) => isInProof)) return argument;

  const { failingOperation, operations } = subject;
  const listed = operations.filter((one) => one.isInProof && isBefore(one, failingOperation));
  const anchors = listed.filter((one) => isEqualCall(one, failingOperation)).reverse();
  // The count starts at an earlier equal call, or at the initial value (`undefined`). The latter suits only a read, because an
  // update may return the value either before or after its change.
  const starts = failingOperation.f === 'read' && listed.length > 0 ? [...anchors, undefined] : anchors;
  for (const anchor of starts) {
    const sentences = describeBrokenBound(anchor, subject);
    if (sentences !== undefined) return { pattern: argument.pattern, sentences };
  }
  return argument;
}

/** Counts from the result of `anchor`, or else from the initial value. As in the proof, the changes outside it are optional. */
function describeBrokenBound(
  anchor: ObservedOperation | undefined,
  { failingOperation, operations, context }: ViolationInput,
): readonly string[] | undefined {
  const { f, result } = failingOperation;
  const start = anchor ? anchor.result : initialValueOf(context);
  if (typeof start !== 'number' || typeof result !== 'number') return undefined;

  const changes = operations.filter(
    (one) => one.end > (anchor?.op ?? -1) && one !== anchor && mayPrecede(one, failingOperation),
  );
  const isCertain = (one: ObservedOperation): boolean =>
    one.isInProof === true && one.op > (anchor?.end ?? -1) && isBefore(one, failingOperation);
  const certain = changes.filter(isCertain);
  const expected = start + sum(certain) + counterDeltaOf(failingOperation);
  const direction = Math.sign(result - expected);
  const slack = sum(changes.filter((one) => !isCertain(one) && counterDeltaOf(one) * direction > 0));
  if (Math.abs(result - expected) <= Math.abs(slack)) return undefined;

  const [verb, bound] = direction < 0 ? ['lowered', 'at least'] : ['raised', 'at most'];
  const origin =
    anchor === undefined
      ? `The counter started at ${start}`
      : f === 'read'
        ? `${start} had been read before this operation began, by ${describeProcess(anchor)}`
        : `Before it began, ${describeOperation(anchor)} had returned ${start}`;
  const since =
    certain.length === 0
      ? ''
      : `, and the proof has ${plural(certain.length, 'change')} ${anchor ? 'between the two' : 'before the read'}, with a total of ${sum(certain)}`;
  const other = certain.length === 0 && f === 'read' ? '' : 'other ';
  const rest =
    slack === 0
      ? `No ${other}change can have ${verb} it since then`
      : `The ${other}changes since then can have ${verb} it by at most ${Math.abs(slack)}`;
  return [`${origin}${since}.`, `${rest}, so the result had to be ${bound} ${expected + slack}.`];
}

function explainWrongCount({ failingOperation, operations, context }: ViolationInput): Argument | undefined {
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
      basis: [],
      sentences: [
        `A counter holds a number, but ${read === null ? 'nothing' : describeType(read)} was read${hint}.`,
      ],
    };
  }
  const initial = initialValueOf(context);
  const changes = operations.filter((operation) => mayPrecede(operation, failingOperation));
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
function explainRepeatedResult({ failingOperation, operations }: ViolationInput): ViolationText | undefined {
  const { result } = failingOperation;
  const delta = counterDeltaOf(failingOperation);
  const rival = operations.find(
    (one) =>
      one.isInProof &&
      one !== failingOperation &&
      isEqualCall(one, failingOperation) &&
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
function explainMissedChanges({ failingOperation, operations }: ViolationInput): Argument | undefined {
  const { f, result } = failingOperation;
  const earlier = lastCompleted(
    operations.filter(
      (one) => isEqualCall(one, failingOperation) && one.outcome === 'ok' && isBefore(one, failingOperation),
    ),
  );
  if (typeof result !== 'number' || typeof earlier?.result !== 'number') return undefined;

  const changes = operations.filter((one) => one.end > earlier.op && mayPrecede(one, failingOperation));
  const isCertain = (one: ObservedOperation): boolean =>
    one === earlier || (isBefore(earlier, one) && isBefore(one, failingOperation));
  const low = earlier.result + sum(changes.filter((one) => isCertain(one) || isDecrement(one)));
  const high = earlier.result + sum(changes.filter((one) => isCertain(one) || !isDecrement(one)));
  if (result >= low && result <= high) return undefined;

  const range = low === high ? low : `between ${low} and ${high}`;
  const basis = [earlier, ...changes.filter(isCertain)];
  if (f !== 'read') {
    const sentence = `Before it began, ${describeOperation(earlier)} had returned ${earlier.result}. With the changes since then, its result could only have been ${range}.`;
    return { pattern: 'wrong result', sentences: [sentence], basis };
  }
  return {
    pattern: result < low ? 'count too low' : 'count too high',
    basis,
    sentences: [
      `${earlier.result} had been read by ${describeProcess(earlier)}. The changes between the two reads total ${sum(changes.filter(isCertain))}, so the counter could only have been ${range}.`,
    ],
  };
}

/** While the failing update was in progress, it could stand for the skipped value. Its result then leaves another one unexplained. */
function explainSkippedValue(subject: ViolationInput): ViolationText | undefined {
  const { failingOperation, operations } = subject;
  const others = operations.filter((one) => one.isInProof && one.end < failingOperation.end);
  return [failingOperation, ...others]
    .values()
    .map((observer) => explainGapBefore(observer, subject))
    .find(Boolean);
}

/**
 * Detects a value that the changes before it do not add up to, in a counter that moves in one direction. There, the results
 * tell which of the changes in progress came first. The claim must hold whether updates return the old or the new value.
 */
function explainGapBefore(
  observer: ObservedOperation,
  { failingOperation, operations, context }: ViolationInput,
): ViolationText | undefined {
  const { f, result } = observer;
  const changes = operations.filter((one) => mayPrecede(one, observer));
  const updates = f === 'read' ? changes : [...changes, observer];
  const direction = Math.sign(sum(updates));
  const isAlike = (one: ObservedOperation): boolean =>
    one.f === updates[0]!.f && counterDeltaOf(one) * direction > 0;
  if (typeof result !== 'number' || direction === 0 || !updates.every(isAlike)) return undefined;

  const initial = initialValueOf(context);
  const unanswered = changes.filter((one) => one.outcome !== 'ok' || typeof one.result !== 'number');
  const answered = changes.filter((one) => one.outcome === 'ok' && typeof one.result === 'number');
  const readings = [true, false].flatMap((returnsNew) => {
    const foundBy = (one: ObservedOperation): number =>
      Number(one.result) - (returnsNew ? counterDeltaOf(one) : 0);
    if (answered.some((one) => (foundBy(one) - initial) * direction < 0)) return [];
    const found = foundBy(observer);
    const earlier = answered.filter((one) => (found - foundBy(one)) * direction > 0);
    return [{ found, total: sum(earlier), reached: initial + sum(earlier) + sum(unanswered) }];
  });
  if (readings.length === 0 || readings.some(({ found, reached }) => (found - reached) * direction <= 0))
    return undefined;

  const { found, total, reached } = readings[0]!;
  const cause =
    observer === failingOperation ? 'that result' : `the result ${result} of ${describeOperation(observer)}`;
  const unknownText =
    unanswered.length === 0
      ? ''
      : `, and ${plural(unanswered.length, 'change')} without a result can add ${sum(unanswered)}`;
  return {
    pattern:
      observer === failingOperation && f === 'read'
        ? direction > 0
          ? 'count too high'
          : 'count too low'
        : 'wrong result',
    sentences: [
      `The counter skipped a value: ${cause} needs it to reach ${found} first, but the changes bring it only to ${reached}.`,
      `It started at ${initial}, and the changes that returned an earlier value total ${total}${unknownText}. Every other change returned a later value, or began too late.`,
    ],
  };
}

/** Detects an update that returned a value that the counter cannot have had, either before or after the update. */
function explainWrongUpdateResult({
  failingOperation,
  operations,
  context,
}: ViolationInput): Argument | undefined {
  const { result } = failingOperation;
  if (typeof result !== 'number') return undefined;
  const changes = operations.filter((operation) => mayPrecede(operation, failingOperation));
  const open = changes.filter((operation) => !isBefore(operation, failingOperation));
  const certainTotal = initialValueOf(context) + sum(changes) - sum(open);
  const low = certainTotal + sum(open.filter(isDecrement));
  const high = certainTotal + sum(open.filter((operation) => !isDecrement(operation)));
  if ([result, result - counterDeltaOf(failingOperation)].some((before) => before >= low && before <= high))
    return undefined;
  const range = low === high ? `${low}` : `between ${low} and ${high}`;
  return {
    pattern: 'wrong result',
    basis: changes,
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
): Argument {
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
    basis: [...over, ...openOperations],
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
): Argument | undefined {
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
      basis: [operation],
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

/** Returns whether `operation` is a change that may have taken effect before `observer`. */
function mayPrecede(operation: ObservedOperation, observer: ObservedOperation): boolean {
  return (
    operation !== observer &&
    counterDeltaOf(operation) !== 0 &&
    mayTakeEffect(operation) &&
    operation.op < observer.end
  );
}

function isEqualCall(a: ObservedOperation, b: ObservedOperation): boolean {
  return a.f === b.f && counterDeltaOf(a) === counterDeltaOf(b);
}

const initialValueOf = ({ initialValue }: ObjectContext): number =>
  typeof initialValue === 'number' ? initialValue : 0;
const isDecrement = (operation: ObservedOperation): boolean => counterDeltaOf(operation) < 0;
const sum = (operations: readonly ObservedOperation[]): number =>
  operations.reduce((total, operation) => total + counterDeltaOf(operation), 0);
