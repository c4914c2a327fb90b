/** Finds why a set cannot have contained, or lacked, an element as a result claims. */
import { isList } from '../../../history/json.ts';
import type { Json } from '../../../history/op.ts';
import { identityKey, isSameValue } from '../../identity.ts';
import {
  isBefore,
  lastCompleted,
  latestCompletionIndex,
  mayPrecede,
  mayTakeEffect,
  type ObservedOperation,
} from '../../observed.ts';
import { impossibleOrigin } from './origin.ts';
import {
  argument,
  FIRST_ELEMENTS,
  GENERAL_PATTERN,
  type Argument,
  type Claim,
  type Subject,
} from './reason.ts';

interface SetHistory extends Pick<Subject, 'failing' | 'operations'> {
  /** The updates of each element, by `identityKey`. */
  readonly changes: ReadonlyMap<Json, readonly ObservedOperation[]>;
}

/** Returns whether the failing operation found an element to be absent. */
type Missing = (element: Json) => boolean;

const MAX_NAMED_OPERATIONS = 4;

const isAdd = ({ f }: ObservedOperation): boolean => f === 'add';
const isUpdate = ({ f }: ObservedOperation): boolean => f === 'add' || f === 'remove';

export function ofSet({ failing, operations: all }: Subject): Argument | undefined {
  const { f, value, result } = failing;
  // An update that returned false changed nothing, and no update can have found its own effect.
  const operations = all.filter(
    (one) => !isUpdate(one) || (one !== failing && (one.result !== false || one.value === false)),
  );
  const changes = Map.groupBy(operations.filter(isUpdate), (one) => identityKey(one.value));
  const history = { failing, operations, changes };
  if (f === 'contains' || isUpdate(failing))
    return result === (f !== 'add')
      ? unexpectedElement([value], history)
      : missingElement((element) => isSameValue(element, value), history);

  if (f !== 'read') return undefined;
  const elements = result ?? [];
  if (!isList(elements)) return argument('no set', { is: 'no list' });
  const read = Map.groupBy(elements, identityKey);
  const copies = read.values().find(({ length }) => length > 1);
  if (copies)
    return argument('duplicate element', { is: 'repeated element', value: copies[0]!, count: copies.length });
  const isMissing: Missing = (element) => !read.has(identityKey(element));
  return (
    unexpectedElement(elements, history) ??
    missingElement(isMissing, history) ??
    incomparableReads(isMissing, history)
  );
}

/**
 * Follows a proof about one or two elements. Only a long history gets such a proof, so the pattern stays the general one: a signature
 * must not change when a history is shrunk.
 */
export function ofElementProof({ failing, operations, part }: Subject): Argument | undefined {
  if (part === undefined) return undefined;
  const listed = operations.filter((one) => one.isInProof && one !== failing);
  const needed = listed.filter(({ isNeeded }) => isNeeded).map(({ op }) => op);
  const timedOut = listed.find(({ outcome }) => outcome === 'unknown');
  return argument(
    GENERAL_PATTERN,
    failing.f === 'read' && contradictedUpdate(failing, listed.filter(isUpdate)),
    { is: 'no order of part', part, among: needed.slice(0, MAX_NAMED_OPERATIONS), count: needed.length },
    timedOut && { is: 'at most once', by: timedOut.op },
  );
}

/** Finds the last of `updates` that `read` contradicts, and a later one of another element with which it agrees. */
function contradictedUpdate(
  read: ObservedOperation,
  updates: readonly ObservedOperation[],
): Claim | undefined {
  const agrees = (update: ObservedOperation): boolean => sawElement(read, update.value) === isAdd(update);
  const missed = updates.filter((one) => one.outcome === 'ok' && !agrees(one)).sort((a, b) => b.end - a.end);
  for (const earlier of missed) {
    const later = updates.findLast(
      (one) => agrees(one) && isBefore(earlier, one) && !isSameValue(one.value, earlier.value),
    );
    if (later && later.op > read.op) return { is: 'against update', by: earlier.op, other: later.op };
  }
  // Unless the proof needs the update, an opposite one may have followed, and the claim would mislead.
  const needed = missed.find(({ isNeeded }) => isNeeded);
  return needed && { is: 'against update', by: needed.op };
}

function unexpectedElement(
  elements: readonly Json[],
  { failing, operations, changes }: SetHistory,
): Argument | undefined {
  const added = (): Json[] =>
    operations.filter((one) => isAdd(one) && mayTakeEffect(one)).map(({ value }) => value);
  for (const element of elements) {
    const updates = changes.get(identityKey(element)) ?? [];
    const adds = updates.filter(isAdd);
    const origin = impossibleOrigin(element, 'added', adds, failing, added);
    if (origin) return origin;
    const removal = adds.length < updates.length && lastDecisiveUpdate('remove', updates, failing);
    if (removal) return argument('removed element', { is: 'last update', by: removal.op });
  }
  return undefined;
}

/** Of the `updates` of one element, returns an `f` that came before `observer`, and after every opposite update that it can have seen. */
function lastDecisiveUpdate(
  f: string,
  updates: readonly ObservedOperation[],
  observer: ObservedOperation,
): ObservedOperation | undefined {
  const undone = latestCompletionIndex(updates.filter((one) => one.f !== f && mayPrecede(one, observer)));
  return lastCompleted(
    updates.filter(
      (one) => one.f === f && one.outcome === 'ok' && isBefore(one, observer) && one.op > undone,
    ),
  );
}

function missingElement(isMissing: Missing, history: SetHistory): Argument | undefined {
  const { failing, operations, changes } = history;
  const missing = [...changes.values()]
    .filter(([first]) => isMissing(first!.value))
    .flatMap((updates) => lastDecisiveUpdate('add', updates, failing) ?? []);
  const add = lastCompleted(missing);
  if (add === undefined) return vanishedElement(isMissing, history);

  const laterRead = operations.find((one) => isBefore(failing, one) && sawElement(one, add.value));
  // If the element was added again, the later read may have seen the second add instead.
  const others = changes.get(identityKey(add.value))!.filter((one) => one !== add && isAdd(one));
  const isDelayed = laterRead && !others.some((one) => mayPrecede(one, laterRead));
  const first = missing.slice(0, FIRST_ELEMENTS).map(({ value }) => value);
  return argument(
    laterRead ? 'stale read' : 'lost element',
    { is: 'last update', by: add.op },
    missing.length > 1 && { is: 'all missing', first, count: missing.length },
    isDelayed && { is: 'delayed', value: add.value },
  );
}

/** Detects a missing element that was observed earlier and not removed since. */
function vanishedElement(
  isMissing: Missing,
  { failing, operations, changes }: SetHistory,
): Argument | undefined {
  const removalEnds = new Map<Json, number>();
  const endOfRemovals = (identity: Json): number =>
    latestCompletionIndex(
      (changes.get(identity) ?? []).filter((one) => !isAdd(one) && mayPrecede(one, failing)),
    );
  for (const read of operations.toReversed()) {
    if (!isBefore(read, failing)) continue;
    const value = elementsSeenBy(read).find(
      (one) => isMissing(one) && removalEnds.getOrInsertComputed(identityKey(one), endOfRemovals) < read.op,
    );
    if (value !== undefined) return argument('order flip', { is: 'seen in set', value, by: read.op });
  }
  return undefined;
}

/** Detects two reads that each have an element the other lacks, although nothing was removed. */
function incomparableReads(isMissing: Missing, { failing, operations }: SetHistory): Argument | undefined {
  if (operations.some((one) => one.f === 'remove' && mayTakeEffect(one))) return undefined;
  for (const read of operations.toReversed()) {
    const seen =
      read.f === 'read' && mayPrecede(read, failing) ? elementsSeenBy(read).find(isMissing) : undefined;
    if (seen === undefined) continue;
    const other = new Set(elementsSeenBy(read).map(identityKey));
    const value = elementsSeenBy(failing).find((element) => !other.has(identityKey(element)));
    if (value !== undefined)
      return argument('disagreement', { is: 'incomparable', value, seen, by: read.op });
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
