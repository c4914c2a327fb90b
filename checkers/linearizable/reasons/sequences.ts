/** Finds why an append-only sequence, such as a log or an appended string, cannot have had what a read returned. */
import type { Json } from '../../../history/op.ts';
import { identityKey, isSameValue } from '../../identity.ts';
import {
  isBefore,
  lastCompleted,
  mayPrecede,
  mayTakeEffect,
  type ObservedOperation,
} from '../../observed.ts';
import { impossibleOrigin } from './origin.ts';
import { argument, type Argument, type Claim } from './reason.ts';

export interface Sequence {
  /** The elements that a read returned. */
  readonly pieces: readonly Json[];
  /** Position of the first element. */
  readonly from: number;
}

interface AppendHistory {
  readonly failing: ObservedOperation;
  readonly operations: readonly ObservedOperation[];
  /** The `value` of each is the appended element. */
  readonly appends: readonly ObservedOperation[];
  /** All operations that may have replaced the whole sequence. */
  readonly resets: readonly ObservedOperation[];
  /** Returns undefined if `operation` is not a read. */
  sequenceReadBy(operation: ObservedOperation): Sequence | undefined;
  /** Returns the position of an appended element, if the append reported one. */
  positionOf?(append: ObservedOperation): number | undefined;
  /** Returns a claim if an append that the failing read lacks is lost and not only late. */
  lossOf?(append: ObservedOperation): Claim | undefined;
}

const byValue = (appends: readonly ObservedOperation[]) =>
  Map.groupBy(appends, ({ value }) => identityKey(value));

export function ofSequence(growth: AppendHistory): Argument | undefined {
  const { failing, appends } = growth;
  const seen = growth.sequenceReadBy(failing);
  if (seen === undefined) return undefined;
  const attempts = byValue(appends);
  const written = (): Json[] => appends.filter(mayTakeEffect).map(({ value }) => value);
  for (const piece of seen.pieces) {
    const found = impossibleOrigin(
      piece,
      'appended',
      attempts.get(identityKey(piece)) ?? [],
      failing,
      written,
    );
    if (found) return found;
  }
  return (
    duplicateAppend(seen.pieces, appends, failing) ??
    missingAppend(seen, growth) ??
    wrongOrder(seen.pieces.map((piece) => attempts.get(identityKey(piece))!)) ??
    divergentReads(seen, growth)
  );
}

export function duplicateAppend(
  pieces: readonly Json[],
  all: readonly ObservedOperation[],
  failing: ObservedOperation,
): Argument | undefined {
  const possible = byValue(all.filter((one) => mayPrecede(one, failing)));
  for (const [identity, copies] of Map.groupBy(pieces, identityKey)) {
    const appends = possible.get(identity) ?? [];
    if (copies.length <= appends.length) continue;
    const isBound = appends.some(({ end }) => end > failing.end);
    const counts = { count: copies.length, appends: appends.length, isBound };
    return argument('duplicate append', { is: 'appended less', value: copies[0]!, ...counts });
  }
  return undefined;
}

/** Returns the last acknowledged append that `isMissing`, and that no reset can have undone before `failing` ended. */
export function lastMissed(
  { failing, appends, resets }: Pick<AppendHistory, 'failing' | 'appends' | 'resets'>,
  isMissing: (append: ObservedOperation) => boolean,
): ObservedOperation | undefined {
  const [last, beforeLast] = resets
    .filter((reset) => mayTakeEffect(reset) && reset.op < failing.end)
    .sort((a, b) => (a.end === b.end ? 0 : b.end - a.end));
  const isKept = (one: ObservedOperation): boolean =>
    ((one === last ? beforeLast : last)?.end ?? -1) < one.op;
  return lastCompleted(
    appends.filter((one) => one.outcome === 'ok' && isBefore(one, failing) && isKept(one) && isMissing(one)),
  );
}

export const missedAppend = ({ op }: ObservedOperation, loss: Claim | undefined, isLate = false): Argument =>
  argument(
    loss ? 'lost write' : 'stale read',
    { is: 'missed append', by: op },
    loss,
    isLate && { is: 'delayed' },
  );

function missingAppend({ pieces, from }: Sequence, growth: AppendHistory): Argument | undefined {
  const { failing, operations, appends, positionOf, sequenceReadBy } = growth;
  const read = new Set(pieces.map(identityKey));
  // A read from an offset need not contain an element, unless the append reported a position in that range.
  const missed = lastMissed(
    growth,
    (one) => (from === 0 || (positionOf?.(one) ?? -1) >= from) && !read.has(identityKey(one.value)),
  );
  if (missed === undefined) return undefined;

  // If the same value was appended more than once, a later read may show another copy instead of the missing one.
  const isIt = (value: Json): boolean => isSameValue(value, missed.value);
  const isLate =
    appends.every((one) => one === missed || !mayTakeEffect(one) || !isIt(one.value)) &&
    operations.some((one) => isBefore(failing, one) && sequenceReadBy(one)?.pieces.some(isIt));
  return missedAppend(missed, growth.lossOf?.(missed), isLate);
}

/** Detects an element that precedes one that was appended earlier. `attempts` has those of each element, in the order of the result. */
function wrongOrder(attempts: readonly (readonly ObservedOperation[])[]): Argument | undefined {
  let newest: ObservedOperation | undefined;
  for (const append of attempts.filter(({ length }) => length === 1).flat()) {
    if (newest && isBefore(append, newest))
      return argument('wrong order', { is: 'appended later', by: newest.op, other: append.op });
    if (append.op > (newest?.op ?? -1)) newest = append;
  }
  return undefined;
}

/** Detects two reads that disagree at a position, or a later read that is shorter than an earlier one. */
function divergentReads(own: Sequence, growth: AppendHistory): Argument | undefined {
  const { failing, operations, resets } = growth;
  if (resets.some(mayTakeEffect)) return undefined;
  const ownEnd = own.from + own.pieces.length;
  for (const read of operations.toReversed()) {
    const other = read === failing || read.op > failing.end ? undefined : growth.sequenceReadBy(read);
    if (other === undefined) continue;
    const otherEnd = other.from + other.pieces.length;
    for (let at = Math.max(own.from, other.from); at < Math.min(ownEnd, otherEnd); at++) {
      const value = own.pieces[at - own.from]!;
      const seen = other.pieces[at - other.from]!;
      if (!isSameValue(value, seen))
        return argument('disagreement', { is: 'other piece', value, seen, by: read.op });
    }
    if (other.pieces.length === 0 || otherEnd <= ownEnd || !isBefore(read, failing)) continue;
    const seen = other.pieces[Math.max(0, ownEnd - other.from)]!;
    return argument('order flip', { is: 'piece read before', seen, by: read.op });
  }
  return undefined;
}
