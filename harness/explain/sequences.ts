/** Explains impossible reads of an append-only sequence, such as a log or an appended string. */
import type { Json } from '../../history/op.ts';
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
import { isSameValue, displayValue, canonicalText } from './value.ts';

export interface Sequence {
  /** The elements that a read returned. */
  readonly pieces: readonly Json[];
  /** Position of the first element. */
  readonly from: number;
}

export interface AppendHistory {
  readonly last: ObservedOperation;
  /** All append operations. The `value` of each is the appended element. */
  readonly appends: readonly ObservedOperation[];
  /** All operations that may have replaced the whole sequence. */
  readonly resets: readonly ObservedOperation[];
  /** Returns the sequence that `act` read, or undefined if `act` is not a read. */
  sequenceReadBy(act: ObservedOperation): Sequence | undefined;
  readonly operations: readonly ObservedOperation[];
  /** Returns the position of an appended element, if the append reported one. */
  positionOf?(adder: ObservedOperation): number | undefined;
  /** Returns a sentence if an append that the last read lacks is lost and not only late. */
  describeLoss?(adder: ObservedOperation): string | undefined;
}

export function explainSequence(growth: AppendHistory): ViolationText | undefined {
  const seen = growth.sequenceReadBy(growth.last);
  if (seen === undefined) return undefined;
  return (
    explainUnappendedElement(seen, growth) ??
    explainDuplicateAppend(seen, growth) ??
    explainMissingAppend(seen, growth) ??
    explainWrongOrder(seen, growth) ??
    explainDivergentReads(seen, growth)
  );
}

/** Detects an element that was never appended, was appended only later, or whose append failed. */
function explainUnappendedElement(
  { pieces }: Sequence,
  { last, appends }: AppendHistory,
): ViolationText | undefined {
  const byPiece = groupByValue(appends);
  for (const piece of pieces) {
    const origin = explainImpossibleOrigin(byPiece.get(canonicalText(piece)) ?? [], last, {
      verb: 'appended',
      noun: 'value',
      explainNeverAdded: () => ({
        pattern: 'phantom value',
        sentences: [
          `No operation ever appended ${displayValue(piece)} to it.`,
          ...typeHint(
            piece,
            appends.filter(mayTakeEffect).map(({ value }) => value),
          ),
        ],
      }),
    });
    if (origin !== undefined) return origin;
  }
  return undefined;
}

function explainDuplicateAppend(
  { pieces }: Sequence,
  { last, appends: adders }: AppendHistory,
): ViolationText | undefined {
  const held = new Map<string, number>();
  for (const piece of pieces) held.set(canonicalText(piece), (held.get(canonicalText(piece)) ?? 0) + 1);
  const asked = groupByValue(adders.filter((act) => mayTakeEffect(act) && act.op < last.end));
  for (const piece of pieces) {
    const [count, appends] = [held.get(canonicalText(piece))!, asked.get(canonicalText(piece)) ?? []];
    if (count <= appends.length) continue;
    const bound = appends.every((act) => act.end < last.end) ? '' : 'at most ';
    const sentence = `The result contains ${displayValue(piece)} ${formatTimes(count)}, but it had been appended ${bound}${formatTimes(appends.length)}.`;
    return { pattern: 'duplicate append', sentences: [sentence] };
  }
  return undefined;
}

/** Detects a missing element whose append was acknowledged before the read began. */
function explainMissingAppend({ pieces, from }: Sequence, growth: AppendHistory): ViolationText | undefined {
  const { last, appends } = growth;
  const held = new Set(pieces.map(canonicalText));
  // A read from an offset need not contain an element, unless the append reported a position in that range.
  const isAsked = (act: ObservedOperation): boolean => from === 0 || (growth.positionOf?.(act) ?? -1) >= from;
  const lost = lastCompleted(
    appends.filter(
      (act) =>
        act.outcome === 'ok' &&
        isBefore(act, last) &&
        isAsked(act) &&
        !held.has(canonicalText(act.value)) &&
        cannotBeOverwrittenSince(act, growth),
    ),
  );
  if (lost === undefined) return undefined;
  const loss = growth.describeLoss?.(lost);
  // If the same value was appended more than once, a later read may show another copy instead of the missing one.
  const isUnique = appends.every(
    (act) => act === lost || !mayTakeEffect(act) || !isSameValue(act.value, lost.value),
  );
  const isLate =
    isUnique &&
    growth.operations.some(
      (act) => isBefore(last, act) && containsPiece(growth.sequenceReadBy(act), lost.value),
    );
  return missedAppend(lost, last, loss, isLate);
}

/** `loss` is the sentence that says why the append is lost, if it is. */
export function missedAppend(
  append: ObservedOperation,
  last: ObservedOperation,
  loss: string | undefined,
  isLate = false,
): ViolationText {
  return {
    pattern: loss === undefined ? 'stale read' : 'lost write',
    sentences: [
      `The result does not include ${describeOperation(append)}, ${describeAcknowledgement(append, last)}.`,
      ...(loss === undefined ? [] : [loss]),
      ...(isLate ? ['A later read contains it, so it was delayed, not lost.'] : []),
    ],
  };
}

function containsPiece(seen: Sequence | undefined, piece: Json): boolean {
  return seen?.pieces.some((held) => isSameValue(held, piece)) === true;
}

/** Returns whether no operation can have replaced the sequence between `act` and the end of the last read. */
function cannotBeOverwrittenSince(act: ObservedOperation, { last, resets }: AppendHistory): boolean {
  return resets.every(
    (reset) => reset === act || !mayTakeEffect(reset) || isBefore(reset, act) || reset.op > last.end,
  );
}

/** Detects an element that precedes another element that was appended earlier. */
function explainWrongOrder({ pieces }: Sequence, { appends }: AppendHistory): ViolationText | undefined {
  const once = new Map(
    [...groupByValue(appends)].flatMap(([text, all]) => (all.length === 1 ? [[text, all[0]!] as const] : [])),
  );
  // The last-invoked append among the elements so far. No later element's append may have ended before that invocation.
  let newest: ObservedOperation | undefined;
  for (const piece of pieces) {
    const act = once.get(canonicalText(piece));
    if (act === undefined) continue;
    if (newest !== undefined && isBefore(act, newest)) {
      return {
        pattern: 'wrong order',
        sentences: [
          `${displayValue(newest.value)} precedes ${displayValue(act.value)}, but was appended after it: ${describeOperation(act)} completed before ${describeOperation(newest)} began.`,
        ],
      };
    }
    if (newest === undefined || act.op > newest.op) newest = act;
  }
  return undefined;
}

/** Detects two reads that disagree at a position, or a later read that is shorter than an earlier one. */
function explainDivergentReads(seen: Sequence, growth: AppendHistory): ViolationText | undefined {
  const { last, operations, resets } = growth;
  if (resets.some(mayTakeEffect)) return undefined;
  for (const act of operations.toReversed()) {
    const other = act === last || act.op > last.end ? undefined : growth.sequenceReadBy(act);
    if (other === undefined) continue;
    const start = Math.max(seen.from, other.from);
    const end = Math.min(seen.from + seen.pieces.length, other.from + other.pieces.length);
    for (let at = start; at < end; at++) {
      const [here, there] = [seen.pieces[at - seen.from]!, other.pieces[at - other.from]!];
      if (isSameValue(here, there)) continue;
      const sentence = `At the position where this read has ${displayValue(here)}, ${describeProcess(act)} read ${displayValue(there)}. Appends never change earlier content, so both reads cannot be right.`;
      return { pattern: 'disagreement', sentences: [sentence] };
    }
    const isShorter = seen.from + seen.pieces.length < other.from + other.pieces.length;
    if (other.pieces.length === 0 || !isShorter || !isBefore(act, last)) continue;
    const next = other.pieces[Math.max(0, seen.from + seen.pieces.length - other.from)]!;
    return {
      pattern: 'order flip',
      sentences: [
        `${displayValue(next)} had already been read by ${describeProcess(act)}, which completed before this read began. Appended content is never removed.`,
      ],
    };
  }
  return undefined;
}

function groupByValue(
  adders: readonly ObservedOperation[],
): ReadonlyMap<string, readonly ObservedOperation[]> {
  const groups = new Map<string, ObservedOperation[]>();
  for (const act of adders) {
    const text = canonicalText(act.value);
    const group = groups.get(text);
    if (group === undefined) groups.set(text, [act]);
    else group.push(act);
  }
  return groups;
}
