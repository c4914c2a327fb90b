/** Explains reads of appended strings by splitting them into the pieces that were appended. */
import type { Json } from '../../history/op.ts';
import { isBefore, lastCompleted, mayTakeEffect, type ObservedOperation } from './operation.ts';
import { lostWriteSentence } from './lost-write.ts';
import type { ViolationText } from './phrases.ts';
import { missedAppend, explainSequence, type Sequence } from './sequences.ts';
import { explainSettledValue } from './settled.ts';
import type { ViolationInput } from './object-context.ts';
import { displayValue } from './value.ts';
import { valueObservedBy } from './versions.ts';

/** Explains why the operation `last` cannot have read the string `saw`. */
export function explainText(saw: string, subject: ViolationInput): ViolationText | undefined {
  const { last, operations, context } = subject;
  const adders = operations.filter(
    ({ f, value }) => (f === 'append' || f === 'put') && typeof value === 'string' && value !== '',
  );
  const resets = operations.filter(
    ({ f, outcome }) => (f === 'put' || f === 'delete' || f === 'cas') && outcome !== 'mismatch',
  );
  const pieces = new Set(adders.map(({ value }) => value as string));
  const lossOf = (write: ObservedOperation): string | undefined => {
    const hasWrite = (text: Json): boolean =>
      typeof text === 'string' && text.includes(write.value as string);
    const sights = operations.flatMap((act) => {
      const text = act === last ? saw : valueObservedBy(act);
      return text === undefined ? [] : [{ operation: act, observedValue: text }];
    });
    return lostWriteSentence(
      { write, last, observations: sights, hasWrite, lacksWrite: (text) => !hasWrite(text) },
      context,
    );
  };
  // Split the string only if all its text came from known writes: a compare-and-set or an initial value adds other
  // text.
  if (!resets.some(({ f }) => f === 'cas') && (context.initial ?? '') === '') {
    const parts = decomposeText(saw, pieces);
    if ('rest' in parts) return explainUnwrittenText(saw, parts.rest);
    const seen = (act: ObservedOperation): Sequence | undefined => {
      const text = act === last ? saw : valueObservedBy(act);
      const found = typeof text === 'string' ? decomposeText(text, pieces) : undefined;
      return found !== undefined && 'only' in found ? { pieces: found.only, from: 0 } : undefined;
    };
    const finding = explainSequence({
      last,
      appends: adders,
      resets,
      operations,
      sequenceReadBy: seen,
      describeLoss: lossOf,
    });
    if (finding !== undefined) return finding;
  }
  const changes = [...new Set([...adders, ...resets])];
  const lost = findMissingWrite(saw, last, adders, resets);
  return lost ? missedAppend(lost, last, lossOf(lost)) : explainSettledValue(saw, subject, changes, resets);
}

/** Returns an acknowledged write whose text occurs nowhere in `saw`. Needs no boundaries between pieces. */
function findMissingWrite(
  saw: string,
  last: ObservedOperation,
  adders: readonly ObservedOperation[],
  resets: readonly ObservedOperation[],
): ObservedOperation | undefined {
  return lastCompleted(
    adders.filter(
      (act) =>
        act.outcome === 'ok' &&
        isBefore(act, last) &&
        !saw.includes(act.value as string) &&
        resets.every(
          (reset) => reset === act || !mayTakeEffect(reset) || isBefore(reset, act) || reset.op > last.end,
        ),
    ),
  );
}

function explainUnwrittenText(saw: string, from: number): ViolationText {
  const [before, after] = [saw.slice(0, from), saw.slice(from)];
  const where =
    before === ''
      ? `${displayValue(after)} does not start with any string that was written.`
      : `${displayValue(before)} is followed by ${displayValue(after)}, which does not start with any string that was written.`;
  return { pattern: 'phantom value', sentences: [where] };
}

type TextDecomposition =
  | { readonly only: readonly Json[] }
  /** The string can be split in several ways. */
  | { readonly several: true }
  /** The string cannot be split. `rest` is the length of the longest prefix that can be split. */
  | { readonly rest: number };

/** Splits `text` into consecutive members of `pieces`. */
function decomposeText(text: string, pieces: ReadonlySet<string>): TextDecomposition {
  const lengths = [...new Set([...pieces].map(({ length }) => length))];
  /** For each position: the number of ways to split the prefix, capped at 2, and the length of a last piece. */
  const ways = new Uint8Array(text.length + 1);
  const last = new Uint32Array(text.length + 1);
  ways[0] = 1;
  let furthest = 0;
  for (let at = 0; at < text.length; at++) {
    if (ways[at] === 0) continue;
    furthest = at;
    for (const length of lengths) {
      const end = at + length;
      if (end > text.length || !pieces.has(text.slice(at, end))) continue;
      ways[end] = Math.min(2, ways[end]! + ways[at]!);
      last[end] = length;
    }
  }
  if (ways[text.length] === 0) return { rest: furthest };
  if (ways[text.length]! > 1) return { several: true };
  const only: string[] = [];
  for (let end = text.length; end > 0; end -= last[end]!) only.push(text.slice(end - last[end]!, end));
  return { only: only.reverse() };
}
