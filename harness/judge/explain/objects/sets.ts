/** Explains why a set cannot have contained, or lacked, an element as a result claims. */
import { identityKey } from '../../../../checkers/identity.ts';
import { isList } from '../../../../history/json.ts';
import type { Json } from '../../../../history/op.ts';
import { joinWithAnd } from '../../../../history/wording.ts';
import type { ViolationInput } from '../object-context.ts';
import {
  isBefore,
  lastCompleted,
  latestCompletionIndex,
  mayTakeEffect,
  type ObservedOperation,
} from '../operation.ts';
import { explainImpossibleOrigin } from '../origin.ts';
import {
  describeAcknowledgement,
  formatTimes,
  GENERAL_PATTERN,
  typeHint,
  describeProcess,
  describeOperation,
  type ViolationText,
} from '../phrases.ts';
import { isSameValue, formatValueList, displayValue } from '../value.ts';

interface Subject {
  readonly failingOperation: ObservedOperation;
  readonly operations: readonly ObservedOperation[];
  /** The updates of each element, by `identityKey`. */
  readonly changes: ReadonlyMap<Json, readonly ObservedOperation[]>;
}

const MAX_NAMED_OPERATIONS = 4;

/** Returns whether the failing operation found an element to be absent. */
type Missing = (element: Json) => boolean;

export function explainSet({ failingOperation, operations: all }: ViolationInput): ViolationText | undefined {
  const { f, result } = failingOperation;
  // An update that returned false changed nothing, and no update can have found its own effect.
  const operations = all.filter(
    (one) =>
      !isUpdate(one) || (one.op !== failingOperation.op && (one.result !== false || one.value === false)),
  );
  const subject = {
    failingOperation,
    operations,
    changes: Map.groupBy(operations.filter(isUpdate), ({ value }) => identityKey(value)),
  };
  if (f === 'contains' || isUpdate(failingOperation)) {
    const { value } = failingOperation;
    return result === (f !== 'add')
      ? explainUnexpectedElement([value], subject)
      : explainMissingElement((element) => isSameValue(element, value), subject);
  }
  if (failingOperation.f !== 'read') return undefined;
  const elements = isList(failingOperation.result)
    ? failingOperation.result
    : failingOperation.result === null
      ? []
      : undefined;
  if (elements === undefined)
    return { pattern: 'no set', sentences: ['The result is not a list of elements.'] };
  const readElements = new Set(elements.map(identityKey));
  const isMissing: Missing = (element) => !readElements.has(identityKey(element));
  return (
    (readElements.size < elements.length ? explainDuplicateElement(elements) : undefined) ??
    explainUnexpectedElement(elements, subject) ??
    explainMissingElement(isMissing, subject) ??
    explainIncomparableReads(isMissing, subject)
  );
}

/**
 * Puts a proof about one or two elements into words. Only a long history gets such a proof, so the pattern stays the general one:
 * a signature must not change when a history is shrunk.
 */
export function describeElementProof({
  failingOperation,
  operations,
  context,
}: ViolationInput): ViolationText | undefined {
  if (context.part === undefined) return undefined;
  const listed = operations.filter((one) => one.isInProof && one !== failingOperation);
  const needed = listed.filter(({ isNeeded }) => isNeeded).map(describeOperation);
  const timedOut = listed.find(({ outcome }) => outcome === 'unknown');
  const together = needed.length === 0 ? '' : ` together with ${joinWithAnd(needed, MAX_NAMED_OPERATIONS)}`;
  return {
    pattern: GENERAL_PATTERN,
    sentences: [
      ...(failingOperation.f === 'read'
        ? describeMissedUpdate(failingOperation, listed.filter(isUpdate))
        : []),
      `No order of the operations on ${context.part} allows this result${together}.`,
      ...(timedOut
        ? [`The outcome of ${describeOperation(timedOut)} is unknown, but it can take effect only once.`]
        : []),
    ],
  };
}

/** Names the last of `updates` that `read` contradicts, and a later one of another element with which it agrees. */
function describeMissedUpdate(
  read: ObservedOperation,
  updates: readonly ObservedOperation[],
): readonly string[] {
  const agrees = (update: ObservedOperation): boolean => sawElement(read, update.value) === isAdd(update);
  const finding = ({ value }: ObservedOperation): string =>
    `${sawElement(read, value) ? 'has' : 'lacks'} ${displayValue(value)}`;
  const missed = updates.filter((one) => one.outcome === 'ok' && !agrees(one)).sort((a, b) => b.end - a.end);
  for (const earlier of missed) {
    const later = updates.findLast(
      (one) => agrees(one) && isBefore(earlier, one) && !isSameValue(one.value, earlier.value),
    );
    if (later && later.op > read.op)
      return [
        `The result ${finding(later)}, as after ${describeOperation(later)}. But it ${finding(earlier)}, although ${describeOperation(earlier)} had completed before that began.`,
      ];
  }
  // Name a contradicted update only if the proof needs it. Otherwise an opposite update may have followed, and the sentence would mislead.
  return missed
    .filter(({ isNeeded }) => isNeeded)
    .slice(0, 1)
    .map((one) => `The result ${finding(one)}, in spite of ${describeOperation(one)}.`);
}

const isAdd = ({ f }: ObservedOperation): boolean => f === 'add';

function isUpdate({ f }: ObservedOperation): boolean {
  return f === 'add' || f === 'remove';
}

function explainDuplicateElement(elements: readonly Json[]): ViolationText {
  const copies = Map.groupBy(elements, identityKey)
    .values()
    .find(({ length }) => length > 1)!;
  const sentence = `The result contains ${displayValue(copies[0]!)} ${formatTimes(copies.length)}, but a set cannot contain duplicates.`;
  return { pattern: 'duplicate element', sentences: [sentence] };
}

/** Detects an element that is present but cannot be. */
function explainUnexpectedElement(elements: readonly Json[], subject: Subject): ViolationText | undefined {
  const { failingOperation, operations, changes } = subject;
  for (const element of elements) {
    const updates = changes.get(identityKey(element)) ?? [];
    const adds = updates.filter(isAdd);
    const origin = explainImpossibleOrigin(adds, failingOperation, {
      verb: 'added',
      noun: 'element',
      explainNeverAdded() {
        const added = operations.filter((one) => isAdd(one) && mayTakeEffect(one)).map(({ value }) => value);
        return {
          pattern: 'phantom element',
          sentences: [`${displayValue(element)} was never added.`, ...typeHint(element, added)],
        };
      },
    });
    if (origin !== undefined) return origin;
    const lastRemoval =
      adds.length < updates.length && lastDecisiveUpdate('remove', updates, failingOperation);
    if (lastRemoval) {
      return {
        pattern: 'removed element',
        sentences: [
          `${displayValue(element)} had been removed by ${describeOperation(lastRemoval)}, ${describeAcknowledgement(lastRemoval, failingOperation)}, and was not added again in between.`,
        ],
      };
    }
  }
  return undefined;
}

/** Of the `updates` of one element, returns an `f` that came before `observer`, and after every opposite update that it can have seen. */
function lastDecisiveUpdate(
  f: string,
  updates: readonly ObservedOperation[],
  observer: ObservedOperation,
): ObservedOperation | undefined {
  const undoneBy = endOfOpposites(f, updates, observer);
  return lastCompleted(
    updates.filter(
      (one) => one.f === f && one.outcome === 'ok' && isBefore(one, observer) && one.op > undoneBy,
    ),
  );
}

/** Returns the last completion among the `updates` other than `f` that may have taken effect before `observer`. */
function endOfOpposites(
  f: string,
  updates: readonly ObservedOperation[],
  observer: ObservedOperation,
): number {
  return latestCompletionIndex(
    updates.filter((one) => one.f !== f && mayTakeEffect(one) && one.op < observer.end),
  );
}

/** Detects elements that are missing but must be present. */
function explainMissingElement(isMissing: Missing, subject: Subject): ViolationText | undefined {
  const { failingOperation, operations, changes } = subject;
  const missing = changes
    .values()
    .filter(([first]) => isMissing(first!.value))
    .map((updates) => lastDecisiveUpdate('add', updates, failingOperation))
    .filter((add) => add !== undefined)
    .toArray();
  const act = lastCompleted(missing);
  if (act !== undefined) {
    const others =
      missing.length > 1
        ? [`In total, the result lacks ${formatValueList(missing.map(({ value }) => value))}.`]
        : [];
    const laterRead = operations.find((one) => isBefore(failingOperation, one) && sawElement(one, act.value));
    // If the element was added again, the later read may have seen the second add instead.
    const isAddedAgain = operations.some(
      (one) =>
        one !== act &&
        one.f === 'add' &&
        mayTakeEffect(one) &&
        isSameValue(one.value, act.value) &&
        one.op < (laterRead?.end ?? -1),
    );
    return {
      pattern: laterRead ? 'stale read' : 'lost element',
      sentences: [
        `${displayValue(act.value)} had been added by ${describeOperation(act)}, ${describeAcknowledgement(act, failingOperation)}, and no operation removed it in between.`,
        ...others,
        ...(laterRead && !isAddedAgain
          ? [`A later read has ${displayValue(act.value)} again, so it was delayed, not lost.`]
          : []),
      ],
    };
  }
  return explainVanishedElement(isMissing, subject);
}

/** Detects a missing element that was observed earlier and not removed since. */
function explainVanishedElement(
  isMissing: Missing,
  { failingOperation, operations, changes }: Subject,
): ViolationText | undefined {
  const removalEnds = new Map<Json, number>();
  const endOfRemovals = (identity: Json): number =>
    endOfOpposites('add', changes.get(identity) ?? [], failingOperation);
  for (const operation of operations.toReversed()) {
    if (!isBefore(operation, failingOperation)) continue;
    const seen = elementsSeenBy(operation).find(
      (element) =>
        isMissing(element) &&
        removalEnds.getOrInsertComputed(identityKey(element), endOfRemovals) < operation.op,
    );
    if (seen === undefined) continue;
    return {
      pattern: 'order flip',
      sentences: [
        `${displayValue(seen)} had been seen in the set by ${describeProcess(operation)}, and no operation removed it in between.`,
      ],
    };
  }
  return undefined;
}

/** Detects two reads that each have an element the other lacks, although nothing was removed. */
function explainIncomparableReads(
  isMissing: Missing,
  { failingOperation, operations }: Subject,
): ViolationText | undefined {
  if (operations.some((operation) => operation.f === 'remove' && mayTakeEffect(operation))) return undefined;
  for (const operation of operations.toReversed()) {
    if (
      operation === failingOperation ||
      operation.op > failingOperation.end ||
      operation.f !== 'read' ||
      operation.outcome !== 'ok'
    )
      continue;
    const otherElements = elementsSeenBy(operation);
    const onlyThere = otherElements.find(isMissing);
    if (onlyThere === undefined) continue;
    const other = new Set(otherElements.map(identityKey));
    const onlyHere = elementsSeenBy(failingOperation).find((element) => !other.has(identityKey(element)));
    if (onlyHere === undefined) continue;
    return {
      pattern: 'disagreement',
      sentences: [
        `The result contains ${displayValue(onlyHere)} without ${displayValue(onlyThere)}, but ${describeProcess(operation)} read ${displayValue(onlyThere)} without ${displayValue(onlyHere)}. Nothing was removed, so whichever read came second must have both.`,
      ],
    };
  }
  return undefined;
}

function elementsSeenBy({ f, outcome, value, result }: ObservedOperation): readonly Json[] {
  if (outcome !== 'ok') return [];
  if (f === 'contains') return result === true ? [value] : [];
  return f === 'read' && isList(result) ? result : [];
}

function sawElement(operation: ObservedOperation, element: Json): boolean {
  return elementsSeenBy(operation).some((one) => isSameValue(one, element));
}
