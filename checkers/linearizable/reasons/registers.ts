/**
 * Finds why a register or key cannot have held the value that was observed.
 *
 * The terms are the standard ones. A stale read returns a value that had certainly been overwritten. A lost write is
 * still missing at the end. A dirty read returns a value that a failed operation wrote.
 */
import type { Json } from '../../../history/op.ts';
import { identityKey, isSameValue } from '../../identity.ts';
import {
  isBefore,
  isInProgress,
  lastCompleted,
  latestCompletionIndex,
  mayPrecede,
  mayTakeEffect,
  type ObservedOperation,
} from '../../observed.ts';
import { overlappingValues } from './lifetimes.ts';
import { lossOf } from './lost-write.ts';
import { impossibleOrigin } from './origin.ts';
import { argument, type Argument, type Subject } from './reason.ts';
import {
  expectedValueOf,
  operationsWith,
  possibleWriters,
  valueObservedBy,
  type Access,
  type Versions,
} from './versions.ts';

/** All pairs of so many recent observations are compared. */
const MAX_OBSERVATIONS = 60;

/** `value` is what the failing operation observed. */
type Finder = (value: Json, versions: Versions, subject: Subject) => Argument | undefined;

const operationsOf = (accesses: readonly Access[]): readonly ObservedOperation[] =>
  accesses.map(({ operation }) => operation);

export const ofObservation: Finder = (value, versions, subject) =>
  impossibleValue(value, versions, subject) ??
  overwrittenValue(value, versions, subject) ??
  reappearingValue(value, versions, subject) ??
  doubleReplacement(value, versions, subject) ??
  disagreement(versions, subject.failing) ??
  overlappingValues(versions, subject.failing) ??
  ruledOutValue(value, versions, subject);

const impossibleValue: Finder = (value, { changes, initialValue }, { failing, otherKey, isFaultlineRun }) => {
  if (initialValue === undefined || isSameValue(value, initialValue)) return undefined;
  const attempts = operationsWith(value, changes).filter((one) => one !== failing);
  const written = (): Json[] => [...changes.map((one) => one.value), initialValue];
  const found = impossibleOrigin(value, 'written', attempts, failing, written);
  if (found?.pattern !== 'phantom value') return found;

  const [, hint] = found.claims;
  const mayBeFirst =
    !isFaultlineRun &&
    otherKey === undefined &&
    !changes.some(({ operation }) => operation.outcome === 'ok' && isBefore(operation, failing));
  return argument(
    found.pattern,
    { is: 'never written', value, verb: 'written', otherKey },
    hint ?? (mayBeFirst && { is: 'may be initial', value }),
  );
};

/** Detects that a later write, acknowledged before the failing operation began, had overwritten the value. */
export const overwrittenValue: Finder = (value, versions, subject) => {
  const { failing } = subject;
  const writers = possibleWriters(value, versions, failing);
  const lastWriteEnd = latestCompletionIndex(writers);
  const others = versions.changes.filter((one) => !isSameValue(one.value, value));
  const later = others.filter(
    ({ operation: one }) => one.outcome === 'ok' && isBefore(one, failing) && lastWriteEnd < one.op,
  );
  // A compare-and-set that expected a different value cannot have overwritten this one.
  const replacing = operationsOf(later).filter(
    (one) => one.f !== 'cas' || isSameValue(valueObservedBy(one)!, value),
  );
  const write = lastCompleted(replacing.length > 0 ? replacing : operationsOf(later));
  if (write === undefined) return undefined;

  const writer = lastCompleted(writers);
  const isOnly = operationsOf(others).every(
    (one) => one === write || !mayTakeEffect(one) || one.op > write.end || one.end < (writer?.op ?? -1),
  );
  // The write is not lost if any read returns the value of one of the later writes.
  const written = new Set(later.map((one) => identityKey(one.value)));
  const pieces = later.flatMap((one) => (one.operation.f === 'append' ? String(one.value) : []));
  const hasWrite = (seen: Json): boolean =>
    written.has(identityKey(seen)) || (typeof seen === 'string' && pieces.some((one) => seen.includes(one)));
  const lacksWrite = (seen: Json): boolean => isSameValue(seen, value);
  const loss = lossOf({ write, observations: versions.observations, hasWrite, lacksWrite }, subject);
  const when = replacing.length === 0 ? 'before' : isOnly ? 'by' : 'at the latest';
  return argument(
    loss ? 'lost write' : 'stale read',
    { is: 'overwritten', value, by: write.op, when },
    writer && value !== null && { is: 'written earlier', value, by: writer.op },
    loss,
  );
};

/** Detects that another value was observed, or first written, after all possible writes of this one had ended. */
const reappearingValue: Finder = (value, versions, { failing }) => {
  const { changes, observations, initialValue } = versions;
  const writers = possibleWriters(value, versions, failing);
  const lastWriteEnd = latestCompletionIndex(writers);
  const firstWrites = new Map(initialValue === undefined ? [] : [[identityKey(initialValue), -1]]);
  for (const { operation, value: written } of initialValue === undefined ? [] : changes)
    if (mayTakeEffect(operation) && operation.op < failing.end)
      firstWrites.getOrInsert(identityKey(written), operation.op);

  let last: Access | undefined;
  for (const one of observations) {
    if (!isBefore(one.operation, failing) || isSameValue(one.value, value)) continue;
    const isLater = lastWriteEnd < Math.max(one.operation.op, firstWrites.get(identityKey(one.value)) ?? -1);
    if (isLater && one.operation.end > (last?.operation.end ?? -1)) last = one;
  }
  if (last === undefined) return undefined;

  const { operation: read, value: seen } = last;
  if (read.f === 'cas' || isInProgress(operationsOf(changes), read, failing)) {
    const writes = lastWriteEnd < read.op ? writers.length : 'earlier';
    return argument('order flip', { is: 'superseded', value, seen, by: read.op, writes });
  }
  const hasTwoWrites = writers.length === 1 && possibleWriters(seen, versions, failing).length === 1;
  return argument('stale read', { is: 'settled otherwise', value, seen, by: read.op, hasTwoWrites });
};

/** Like `reappearingValue`, if a failed compare-and-set is what shows that the value was gone. */
const ruledOutValue: Finder = (value, versions, { failing }) => {
  const lastWriteEnd = latestCompletionIndex(possibleWriters(value, versions, failing));
  const changes = operationsOf(versions.changes);
  const mismatch = lastCompleted(
    changes
      .filter((one) => one.outcome === 'mismatch' && isSameValue(expectedValueOf(one), value))
      .filter((one) => lastWriteEnd < one.op && isBefore(one, failing)),
  );
  if (mismatch === undefined) return undefined;
  const pattern = isInProgress(changes, mismatch, failing) ? 'order flip' : 'stale read';
  return argument(pattern, { is: 'ruled out', value, by: mismatch.op });
};

/** Detects that a compare-and-set had already replaced the value, which was present only once. */
const doubleReplacement: Finder = (value, versions, { failing }) => {
  if (!hasSingleOrigin(value, versions, failing)) return undefined;
  const rewrites = new Set(operationsWith(value, versions.changes));
  const replaces = (one: ObservedOperation): boolean => one.f === 'cas' && !rewrites.has(one);
  const other = operationsWith(value, versions.observations).find(
    (one) => one.end < failing.end && replaces(one) && (isBefore(one, failing) || replaces(failing)),
  );
  if (other === undefined) return undefined;
  return failing.f === 'cas'
    ? argument('lost update', { is: 'replaced twice', value, by: other.op })
    : argument('stale read', { is: 'replaced', value, by: other.op });
};

/** Returns whether `value` comes either from a single write or from the initial state. */
function hasSingleOrigin(value: Json, versions: Versions, failing: ObservedOperation): boolean {
  const { initialValue } = versions;
  if (initialValue === undefined) return false;
  return possibleWriters(value, versions, failing).length === (isSameValue(value, initialValue) ? 0 : 1);
}

/** Detects two values that were observed in both orders. */
function disagreement(versions: Versions, failing: ObservedOperation): Argument | undefined {
  const recent = versions.observations
    .filter(({ operation }) => operation.end <= failing.end)
    .slice(-MAX_OBSERVATIONS)
    .filter(({ value }) => hasSingleOrigin(value, versions, failing));

  // The first pair of observations that shows each order of two values.
  const texts = recent.map(({ value }) => identityKey(value));
  const orders = new Map<string, { pair: readonly Access[]; opposite: string }>();
  for (const [i, first] of recent.entries())
    for (const [j, second] of recent.entries())
      if (texts[i] !== texts[j] && isBefore(first.operation, second.operation))
        orders.getOrInsert(`${texts[i]} ${texts[j]}`, {
          pair: [first, second],
          opposite: `${texts[j]} ${texts[i]}`,
        });

  const one = orders.values().find(({ opposite }) => orders.has(opposite));
  if (one === undefined) return undefined;
  const four = [...one.pair, ...orders.get(one.opposite)!.pair];
  const among = four.map(({ operation }) => operation.op);
  return argument('disagreement', { is: 'two orders', values: four.map(({ value }) => value), among });
}

/** Finds why a compare-and-set cannot have found a value other than the expected one. */
export function ofMismatch(failing: ObservedOperation, versions: Versions): Argument | undefined {
  const { changes, observations, initialValue } = versions;
  const value = expectedValueOf(failing);
  const rivals = operationsOf(changes.filter((one) => !isSameValue(one.value, value))).filter((one) =>
    mayPrecede(one, failing),
  );
  const lastRivalEnd = latestCompletionIndex(rivals);
  const isUndisturbed = (one: ObservedOperation): boolean =>
    one.outcome === 'ok' && isBefore(one, failing) && lastRivalEnd < one.op;

  const write = lastCompleted(operationsWith(value, changes).filter(isUndisturbed));
  if (write) return argument('wrong mismatch', { is: 'was expected', value, by: write.op });
  if (initialValue !== undefined && isSameValue(initialValue, value) && rivals.length === 0)
    return argument('wrong mismatch', { is: 'was expected', value });

  // The mirror image of `ruledOutValue`: a read returned the value, and then the compare-and-set did not find it.
  const read = lastCompleted(
    operationsWith(value, observations).filter((one) => one.f !== 'cas' && isUndisturbed(one)),
  );
  if (read === undefined) return undefined;
  const writer = lastCompleted(possibleWriters(value, versions, read));
  const missed = lastCompleted(rivals.filter((one) => writer === undefined || !isBefore(one, writer)));
  return argument(
    missed ? 'stale read' : 'wrong mismatch',
    { is: 'unchanged since read', value, by: read.op, isText: false },
    missed && { is: 'read missed', by: missed.op },
  );
}
