/** Finds why a counter cannot have had a value. Most arguments count from an anchor: an earlier result, or else the initial value. */
import {
  isBefore,
  lastCompleted,
  mayPrecede,
  mayTakeEffect,
  type ObservedOperation,
} from '../../observed.ts';
import { argument, type Argument, type Claim, type Subject } from './reason.ts';

type Operations = readonly ObservedOperation[];

/** The result that follows from an anchor is between `low` and `high`. The `open` changes may or may not have come in between. */
interface Range {
  readonly anchor: ObservedOperation | undefined;
  readonly start: number;
  readonly certain: Operations;
  readonly open: Operations;
  readonly low: number;
  readonly high: number;
}

export const COUNTER_ARGUMENTS = {
  'wrong count': wrongCount,
  'repeated result': repeatedResult,
  'missed changes': missedChanges,
  'skipped value': skippedValue,
};

function deltaOf({ f, value }: ObservedOperation): number {
  if (f === 'inc') return 1;
  if (f === 'dec') return -1;
  return f === 'add' && typeof value === 'number' ? value : 0;
}

const sum = (operations: Operations): number => operations.reduce((total, one) => total + deltaOf(one), 0);
const isEqualCall = (a: ObservedOperation, b: ObservedOperation): boolean =>
  a.f === b.f && deltaOf(a) === deltaOf(b);
const initialOf = ({ initialValue }: Subject): number =>
  typeof initialValue === 'number' ? initialValue : 0;
const changesBefore = (observer: ObservedOperation, { operations }: Subject): Operations =>
  operations.filter((one) => deltaOf(one) !== 0 && mayPrecede(one, observer));
const isOutside = (value: number, { low, high }: Range): boolean => value < low || value > high;

/** With `isOfProof`, the changes outside the counterexample are optional, as they are in it. */
function rangeOf(
  observer: ObservedOperation,
  subject: Subject,
  anchor?: ObservedOperation,
  isOfProof = false,
): Range {
  const changes = changesBefore(observer, subject).filter(
    (one) => one !== anchor && one.end > (anchor?.op ?? -1),
  );
  const { certain = [], open = [] } = Object.groupBy(changes, (one) =>
    (one.isInProof || !isOfProof) && one.op > (anchor?.end ?? -1) && isBefore(one, observer)
      ? 'certain'
      : 'open',
  );
  const start = anchor ? Number(anchor.result) : initialOf(subject);
  // Two equal calls are one of their changes apart, whether they return the old or the new value.
  const base = start + sum(certain) + (anchor ? deltaOf(anchor) : 0);
  const fall = sum(open.filter((one) => deltaOf(one) < 0));
  return { anchor, start, certain, open, low: base + fall, high: base + sum(open) - fall };
}

/** A reader compares the sums with the counterexample, so they count only its changes if those are enough. */
function claimsOf(range: Range, subject: Subject): readonly Claim[] {
  const { failing, operations, isFaultlineRun } = subject;
  const result = Number(failing.result);
  const isListed = !range.anchor && [...range.certain, ...range.open].every(({ isInProof }) => isInProof);
  const listed = isListed ? [] : operations.filter((one) => one.isInProof && isBefore(one, failing));
  const anchors = listed
    .filter((one) => isEqualCall(one, failing) && typeof one.result === 'number')
    .reverse();
  // The initial value suits only a read, because an update may return the value either before or after its change.
  const ofProof = (failing.f === 'read' && listed.length > 0 ? [...anchors, undefined] : anchors)
    .values()
    .map((anchor) => rangeOf(failing, subject, anchor, true))
    .find((one) => isOutside(result, one));

  const { anchor, start, certain, open, low, high } = ofProof ?? range;
  const counts = { start, certain: certain.length, total: sum(certain) };
  if (!ofProof && !anchor) {
    const claim: Claim = { is: 'range', ...counts, low, high, open: open.length };
    const mayBeInitial = failing.f === 'read' && certain.length + open.length === 0 && !isFaultlineRun;
    return mayBeInitial ? [claim, { is: 'may be initial', value: result }] : [claim];
  }
  const limit = result < low ? low : high;
  const slack = limit - start - counts.total - deltaOf(failing);
  return [
    { is: 'bound', by: anchor?.op, ...counts, isOfProof: ofProof !== undefined },
    { is: 'slack', slack, limit, hasOthers: certain.length > 0 || failing.f !== 'read' },
  ];
}

function brokenRange(range: Range, subject: Subject): Argument {
  const { f, result } = subject.failing;
  const pattern =
    f !== 'read' ? 'wrong result' : Number(result) < range.low ? 'count too low' : 'count too high';
  return argument(pattern, ...claimsOf(range, subject));
}

function wrongCount(subject: Subject): Argument | undefined {
  const { failing } = subject;
  const { f, result } = failing;
  if (typeof result !== 'number')
    return f === 'read' ? argument('no number', { is: 'no number' }) : undefined;
  const range = rangeOf(failing, subject);
  const isBroken = isOutside(result, range) && isOutside(result - deltaOf(failing), range);
  if (f !== 'read') return isBroken ? brokenRange(range, subject) : undefined;

  const found = isBroken ? brokenRange(range, subject) : jump(result, subject);
  return found === undefined || found.pattern === 'count too low'
    ? (lostAddition(subject, found) ?? found)
    : found;
}

/**
 * Tells a lost addition from a stale read, so that one does not hide the other as a known finding. An addition is lost if the last
 * final read is too low. A read that lacks more than that one does was also stale.
 */
function lostAddition(subject: Subject, found: Argument | undefined): Argument | undefined {
  const shortfallOf = (read: ObservedOperation): number => rangeOf(read, subject).low - Number(read.result);
  const last = subject.operations.findLast(({ f, result }) => f === 'read' && typeof result === 'number');
  if (last === undefined || last.op < subject.finalReads) return undefined;
  const amount = shortfallOf(last);
  if (amount <= 0 || shortfallOf(subject.failing) > amount) return undefined;
  return argument('lost addition', ...(found?.claims ?? []), { is: 'lost amount', amount });
}

/** Detects a change between two reads that no choice of the updates in between accounts for. */
function jump(count: number, subject: Subject): Argument | undefined {
  const { failing, operations } = subject;
  const earlier = changesBefore(failing, subject).toSorted((a, b) => (a.end === b.end ? 0 : a.end - b.end));
  let fall = 0;
  let rise = 0;
  for (const read of operations.toReversed()) {
    const { f, outcome, result } = read;
    if (f !== 'read' || outcome !== 'ok' || !isBefore(read, failing) || typeof result !== 'number') continue;
    while ((earlier.at(-1)?.end ?? -1) > read.op) {
      const delta = deltaOf(earlier.pop()!);
      if (delta < 0) fall += delta;
      else rise += delta;
    }
    if (count >= result + fall && count <= result + rise) continue;
    const pattern = count < result + fall ? 'count went back' : 'count jumped';
    return argument(pattern, ...claimsOf(rangeOf(failing, subject, read), subject));
  }
  return undefined;
}

/** Detects two equal updates with the same result, although no opposite change can have come between them. */
function repeatedResult({ failing, operations }: Subject): Argument | undefined {
  const { result } = failing;
  const delta = deltaOf(failing);
  const rival = operations.find(
    (one) => one.isInProof && one !== failing && isEqualCall(one, failing) && one.result === result,
  );
  if (rival === undefined || delta === 0 || typeof result !== 'number') return undefined;
  const mayUndo = (one: ObservedOperation): boolean =>
    deltaOf(one) * delta < 0 && mayTakeEffect(one) && one.end > Math.min(rival.op, failing.op);
  return operations.some(mayUndo) ? undefined : argument('wrong result', { is: 'same count', by: rival.op });
}

/** Detects a result that does not fit the result of an equal call before it, given the changes in between. */
function missedChanges(subject: Subject): Argument | undefined {
  const { failing, operations } = subject;
  const anchor = lastCompleted(
    operations.filter((one) => isEqualCall(one, failing) && one.outcome === 'ok' && isBefore(one, failing)),
  );
  if (typeof failing.result !== 'number' || typeof anchor?.result !== 'number') return undefined;
  const range = rangeOf(failing, subject, anchor);
  return isOutside(failing.result, range) ? brokenRange(range, subject) : undefined;
}

/** While the failing update was in progress, it could stand for the skipped value. Its result then leaves another one unexplained. */
function skippedValue(subject: Subject): Argument | undefined {
  const { failing, operations } = subject;
  return [failing, ...operations.filter((one) => one.isInProof && one.end < failing.end)]
    .values()
    .map((observer) => gapBefore(observer, subject))
    .find(Boolean);
}

/**
 * Detects a value that the changes before it do not add up to, in a counter that moves in one direction. There, the results
 * tell which of the changes in progress came first. The claim must hold whether updates return the old or the new value.
 */
function gapBefore(observer: ObservedOperation, subject: Subject): Argument | undefined {
  const changes = changesBefore(observer, subject);
  const updates = observer.f === 'read' ? changes : [...changes, observer];
  const direction = Math.sign(sum(updates));
  const isAlike = (one: ObservedOperation): boolean =>
    one.f === updates[0]!.f && deltaOf(one) * direction > 0;
  if (typeof observer.result !== 'number' || direction === 0 || !updates.every(isAlike)) return undefined;

  const start = initialOf(subject);
  const { answered = [], unanswered = [] } = Object.groupBy(changes, ({ outcome, result }) =>
    outcome === 'ok' && typeof result === 'number' ? 'answered' : 'unanswered',
  );
  const readings = [true, false].flatMap((returnsNew) => {
    const foundBy = (one: ObservedOperation): number => Number(one.result) - (returnsNew ? deltaOf(one) : 0);
    if (answered.some((one) => (foundBy(one) - start) * direction < 0)) return [];
    const needed = foundBy(observer);
    const total = sum(answered.filter((one) => (needed - foundBy(one)) * direction > 0));
    return { needed, total, reached: start + total + sum(unanswered) };
  });
  if (readings.length === 0 || readings.some(({ needed, reached }) => (needed - reached) * direction <= 0))
    return undefined;

  const { needed, total, reached } = readings[0]!;
  const isOwnRead = observer === subject.failing && observer.f === 'read';
  return argument(
    !isOwnRead ? 'wrong result' : direction > 0 ? 'count too high' : 'count too low',
    { is: 'skipped count', by: observer.op, needed, reached },
    { is: 'earlier counts', start, total, unanswered: unanswered.length, unansweredTotal: sum(unanswered) },
  );
}
