/**
 * Explains why a register or key cannot have held the value that was observed.
 *
 * The terms are the standard ones. A stale read returns a value that had certainly been overwritten. A lost write is
 * still missing at the end. A dirty read returns a value that a failed operation wrote.
 */
import { formatValue } from '../../history/notation.ts';
import type { Json } from '../../history/op.ts';
import type { ObjectContext } from './object-context.ts';
import {
  latestCompletionIndex,
  isBefore,
  isInProgress,
  lastToEnd,
  mayTakeEffect,
  type ObservedOperation,
} from './operation.ts';
import { explainOverlappingValues } from './lifetimes.ts';
import { lostWriteSentence } from './lost-write.ts';
import {
  invokedAt,
  describeFailedWithEffect,
  describeAcknowledgement,
  typeHint,
  describeProcess,
  describeOperation,
  type ViolationText,
} from './phrases.ts';
import { isSameValue, displayValue, textOf } from './value.ts';
import {
  possibleWriters,
  valueObservedBy,
  type ValueChange,
  type ValueObservation,
  type Versions,
} from './versions.ts';
import { shellWord } from '../words/shell-words.ts';

export function explainObservation(
  last: ValueObservation,
  versions: Versions,
  about: ObjectContext,
): ViolationText | undefined {
  return (
    explainImpossibleValue(last, versions, about) ??
    explainOverwrittenValue(last, versions, about) ??
    explainReappearingValue(last, versions) ??
    explainDoubleReplacement(last, versions) ??
    explainDisagreement(last, versions) ??
    explainOverlappingValues(last, versions)
  );
}

function explainImpossibleValue(
  { act: last, saw }: ValueObservation,
  { changes, initial }: Versions,
  about: ObjectContext,
): ViolationText | undefined {
  if (initial === undefined || isSameValue(saw, initial)) return undefined;
  const attempts = changes
    .filter(({ to, act }) => isSameValue(to, saw) && act !== last)
    .map(({ act }) => act);
  // Ignore failed writes that began after `last` completed, because they cannot have written the value.
  const writers = attempts.filter((act) => act.op < last.end || mayTakeEffect(act));
  const inTime = writers.filter(({ op }) => op < last.end);
  if (writers.length === 0) {
    const elsewhere = about.elsewhere(saw);
    const never =
      saw === null
        ? 'No operation ever cleared the value'
        : `No operation ever wrote ${displayValue(saw)} to it`;
    const hints = typeHint(saw, [...changes.map(({ to }) => to), initial]);
    const mayBeFirst =
      !about.isOurs && !changes.some(({ act }) => act.outcome === 'ok' && isBefore(act, last));
    return {
      pattern: 'phantom value',
      sentences: [
        elsewhere === undefined ? `${never}.` : `${never}; it was written to key ${displayValue(elsewhere)}.`,
        ...hints,
        ...(mayBeFirst && hints.length === 0 && elsewhere === undefined
          ? [
              `If its initial value was ${saw === null ? 'null' : displayValue(saw)}, pass --init ${shellWord(formatValue(saw))}.`,
            ]
          : []),
      ],
    };
  }
  if (inTime.length === 0) {
    const [first] = writers;
    return {
      pattern: 'early value',
      sentences: [
        `${displayValue(saw)} was written only after this operation had completed, by ${describeOperation(first!)}${invokedAt(first!)}.`,
      ],
    };
  }
  if (inTime.some(mayTakeEffect)) return undefined;
  const only =
    writers.length === 1
      ? 'The only operation that would have written it'
      : 'Every attempt to write it before this answer failed. The first';
  return { pattern: 'dirty read', sentences: describeFailedWithEffect(inTime[0]!, only) };
}

/** Formats a value as a shell argument. */
/** Detects that a later write, acknowledged before `last` began, had overwritten the observed value. */
function explainOverwrittenValue(
  last: ValueObservation,
  versions: Versions,
  about: ObjectContext,
): ViolationText | undefined {
  const { act, saw } = last;
  const makers = possibleWriters(saw, versions, act).map((maker) => maker.act);
  const made = latestCompletionIndex(makers);
  const later = versions.changes.filter(
    (change) =>
      change.act.outcome === 'ok' &&
      !isSameValue(change.to, saw) &&
      isBefore(change.act, act) &&
      made < change.act.op,
  );
  // A compare-and-set that expected a different value cannot have overwritten the observed value.
  const replacing = later.filter(
    (change) => change.act.f !== 'cas' || isSameValue(valueObservedBy(change.act)!, saw),
  );
  const over = lastToEnd((replacing.length > 0 ? replacing : later).map((change) => change.act));
  if (over === undefined) return undefined;
  const writer = lastToEnd(makers);
  const isOnly = versions.changes.every(
    ({ act: other, to }) =>
      other === over ||
      !mayTakeEffect(other) ||
      isSameValue(to, saw) ||
      other.op > over.end ||
      other.end < (writer?.op ?? -1),
  );
  const how =
    saw === null
      ? 'A value had already been written by'
      : replacing.length === 0
        ? `${displayValue(saw)} had been overwritten before`
        : `${displayValue(saw)} had been overwritten${isOnly ? '' : ', at the latest'} by`;
  const loss = lostWriteText(over, later, last, versions, about);
  return {
    pattern: loss === undefined ? 'stale read' : 'lost write',
    sentences: [
      `${how} ${describeOperation(over)}, ${describeAcknowledgement(over, act)}.`,
      ...(writer === undefined || saw === null
        ? []
        : [`That write began after ${displayValue(saw)} had been written (op ${writer.op}).`]),
      ...(loss === undefined ? [] : [loss]),
    ],
  };
}

/**
 * Returns a sentence if the write `over` was lost. The write counts as not lost if any read returns the value of one of
 * the `later` writes.
 */
function lostWriteText(
  over: ObservedOperation,
  later: readonly ValueChange[],
  last: ValueObservation,
  { sights }: Versions,
  about: ObjectContext,
): string | undefined {
  const written = new Set(later.map(({ to }) => textOf(to)));
  const appended = later.flatMap(({ act }) => (act.f === 'append' ? [String(act.value)] : []));
  const hasWrite = (saw: Json): boolean =>
    written.has(textOf(saw)) || (typeof saw === 'string' && appended.some((piece) => saw.includes(piece)));
  const lacksWrite = (saw: Json): boolean => isSameValue(saw, last.saw);
  return lostWriteSentence({ write: over, last: last.act, sights, hasWrite, lacksWrite }, about);
}

/** Detects a value that reappeared: another value was observed after all possible writes of this one had ended. */
function explainReappearingValue(
  { act: last, saw }: ValueObservation,
  versions: Versions,
): ViolationText | undefined {
  const makers = possibleWriters(saw, versions, last).map(({ act }) => act);
  const made = latestCompletionIndex(makers);
  const begun = firstWriteIndices(versions, last);
  let first: ValueObservation | undefined;
  for (const sight of versions.sights) {
    const { act } = sight;
    if (act === last || !isBefore(act, last) || isSameValue(sight.saw, saw)) continue;
    // The other value was observed, or first written, after all writes of `saw` had ended.
    const isLater = made < act.op || made < (begun.get(textOf(sight.saw)) ?? -1);
    if (isLater && (first === undefined || act.end > first.act.end)) first = sight;
  }
  if (first === undefined) return undefined;
  const changes = versions.changes.map((change) => change.act);
  const others = possibleWriters(first.saw, versions, last);
  const isQuiet = first.act.f !== 'cas' && !isInProgress(changes, first.act, last);
  const [seen, back] = [displayValue(first.saw), displayValue(saw)];
  const when = `${displayValue(first.saw)} was seen by ${describeProcess(first.act)}, before this operation began.`;
  if (isQuiet && makers.length === 1 && others.length === 1) {
    return {
      pattern: 'stale read',
      sentences: [
        `${seen} was read after both writes had completed, so no later operation can see ${back}.`,
        when,
        NO_WRITE,
      ],
    };
  }
  if (isQuiet) {
    return {
      pattern: 'stale read',
      sentences: [
        `${seen} was read after all earlier writes had completed, so no later operation can see ${back}.`,
        when,
        NO_WRITE,
      ],
    };
  }
  const over =
    made < first.act.op
      ? makers.length === 0
        ? `${seen} had already been read, and no operation wrote ${back} again, so no later operation can see it.`
        : `${seen} was read after ${makers.length === 1 ? 'the only write' : 'every write'} of ${back} had completed, so no later operation can see ${back}.`
      : `${seen} had already been read, and it was written after ${back}, so no later operation can see ${back}.`;
  return { pattern: 'order flip', sentences: [over, when] };
}

const NO_WRITE = 'No write was in progress between the two reads.';

/** Maps each value except the initial one to its first write's invocation index. Empty if `initial` is unknown. */
function firstWriteIndices(
  { changes, initial }: Versions,
  last: ObservedOperation,
): ReadonlyMap<string, number> {
  const begun = new Map<string, number>();
  for (const { act, to } of changes) {
    const value = textOf(to);
    if (mayTakeEffect(act) && act.op < last.end && !begun.has(value)) begun.set(value, act.op);
  }
  if (initial === undefined) return new Map();
  begun.delete(textOf(initial));
  return begun;
}

/** Detects that a compare-and-set had already replaced the observed value, which was present only once. */
function explainDoubleReplacement(
  { act: last, saw }: ValueObservation,
  versions: Versions,
): ViolationText | undefined {
  if (!hasSingleOrigin(saw, versions, last)) return undefined;
  const other = versions.sights.find(
    ({ act, saw: found }) =>
      act !== last &&
      act.end < last.end &&
      act.f === 'cas' &&
      isSameValue(found, saw) &&
      !isSameValue(valueWrittenBy(act, versions), saw) &&
      (isBefore(act, last) || (last.f === 'cas' && !isSameValue(valueWrittenBy(last, versions), saw))),
  );
  if (other === undefined) return undefined;
  if (last.f !== 'cas') {
    return {
      pattern: 'stale read',
      sentences: [
        `${displayValue(saw)} was stored only once, and had been replaced by ${describeOperation(other.act)}, ${describeAcknowledgement(other.act, last)}.`,
      ],
    };
  }
  return {
    pattern: 'lost update',
    sentences: [
      `${displayValue(saw)} was also found by ${describeOperation(other.act)}. It was stored only once, and the first of the two operations replaced it, so one update is lost.`,
    ],
  };
}

function valueWrittenBy(act: ObservedOperation, { changes }: Versions): Json {
  return changes.find((change) => change.act === act)!.to;
}

/** Returns whether `value` has exactly one origin: a single write, or the initial state. */
function hasSingleOrigin(value: Json, versions: Versions, last: ObservedOperation): boolean {
  if (versions.initial === undefined) return false;
  return possibleWriters(value, versions, last).length === (isSameValue(value, versions.initial) ? 0 : 1);
}

/** Detects two values that were observed in both orders. */
function explainDisagreement({ act: last }: ValueObservation, versions: Versions): ViolationText | undefined {
  // Limit the search to recent observations, because all pairs are compared.
  const some = versions.sights
    .filter(({ act }) => act.end <= last.end)
    .slice(-MAX_OBSERVATIONS)
    .filter(({ saw }) => hasSingleOrigin(saw, versions, last));
  for (const first of some) {
    for (const second of some) {
      if (isSameValue(first.saw, second.saw) || !isBefore(first.act, second.act)) continue;
      for (const [a, b] of observationPairs(some, second.saw, first.saw)) {
        return { pattern: 'disagreement', sentences: [ordersText([first, second], [a, b])] };
      }
    }
  }
  return undefined;
}

const MAX_OBSERVATIONS = 60;

function* observationPairs(
  sights: readonly ValueObservation[],
  first: Json,
  second: Json,
): Iterable<readonly [ValueObservation, ValueObservation]> {
  const later = sights.filter(({ saw }) => isSameValue(saw, second));
  for (const a of sights) {
    if (!isSameValue(a.saw, first)) continue;
    const b = later.find(({ act }) => isBefore(a.act, act));
    if (b !== undefined) yield [a, b];
  }
}

function ordersText(
  one: readonly [ValueObservation, ValueObservation],
  other: readonly [ValueObservation, ValueObservation],
): string {
  const text = ([a, b]: readonly [ValueObservation, ValueObservation]): string =>
    `process ${a.act.process} saw ${displayValue(a.saw)} (op ${a.act.op}) before process ${b.act.process} saw ${displayValue(b.saw)} (op ${b.act.op})`;
  return `Two contradictory orders were seen: ${text(one)}, and ${text(other)}. Neither value was written more than once.`;
}

/** Explains why a compare-and-set cannot have found a value other than the expected one. */
export function explainMismatch(
  last: ObservedOperation,
  expected: Json,
  versions: Versions,
): ViolationText | undefined {
  const others = versions.changes.filter(
    ({ to, act }) => !isSameValue(to, expected) && mayTakeEffect(act) && act !== last,
  );
  const isThere = (from: number): boolean => others.every(({ act }) => act.end < from || act.op > last.end);
  const writers = versions.changes.filter(
    (change): change is ValueChange =>
      isSameValue(change.to, expected) &&
      change.act.outcome === 'ok' &&
      isBefore(change.act, last) &&
      isThere(change.act.op),
  );
  const writer = lastToEnd(writers.map(({ act }) => act));
  if (writer !== undefined) {
    return {
      pattern: 'wrong mismatch',
      sentences: [
        `The value was ${displayValue(expected)} after ${describeOperation(writer)}, ${describeAcknowledgement(writer, last)}, and no other write was in progress after that.`,
      ],
    };
  }
  if (versions.initial === undefined || !isSameValue(versions.initial, expected) || !isThere(0))
    return undefined;
  return {
    pattern: 'wrong mismatch',
    sentences: [
      `The value was ${displayValue(expected)}: that is the initial value, and no other value had been written.`,
    ],
  };
}
