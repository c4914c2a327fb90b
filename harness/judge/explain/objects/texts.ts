/** Explains reads of appended strings by splitting them into the pieces that were appended. */
import { isList } from '../../../../history/json.ts';
import type { Json } from '../../../../history/op.ts';
import { isBefore, lastCompleted, mayTakeEffect, type ObservedOperation } from '../operation.ts';
import { lostWriteSentence } from '../lost-write.ts';
import type { ViolationText } from '../phrases.ts';
import { explainDuplicateAppend, explainSequence, missedAppend, type Sequence } from './sequences.ts';
import { explainSettledValue } from '../settled.ts';
import type { ViolationInput } from '../object-context.ts';
import { displayValue } from '../value.ts';
import { valueObservedBy } from '../versions.ts';

/** Explains why the operation `last` cannot have read the string `readText`. With `putsOnlyLead`, a put's value counts only
 * at the start of a string, so that "12" is not also the puts "1" and "2". */
export function explainText(
  readText: string,
  subject: ViolationInput,
  putsOnlyLead = false,
): ViolationText | undefined {
  const { failingOperation, operations, context } = subject;
  const adders = operations.filter(
    ({ f, value }) => (f === 'append' || f === 'put') && typeof value === 'string' && value !== '',
  );
  const resets = operations.filter(
    ({ f, outcome }) => (f === 'put' || f === 'delete' || f === 'cas') && outcome !== 'mismatch',
  );
  const pieces = new Set(adders.map(({ value }) => value as string));
  const laterPieces = putsOnlyLead
    ? new Set(adders.flatMap(({ f, value }) => (f === 'append' ? (value as string) : [])))
    : pieces;
  const lossOf = (write: ObservedOperation): string | undefined => {
    const hasWrite = (text: Json): boolean =>
      typeof text === 'string' && text.includes(write.value as string);
    const sights = operations.flatMap((operation) => {
      const text = operation === failingOperation ? readText : valueObservedBy(operation);
      return text === undefined ? [] : [{ operation, observedValue: text }];
    });
    return lostWriteSentence(
      { write, failingOperation, observations: sights, hasWrite, lacksWrite: (text) => !hasWrite(text) },
      context,
    );
  };
  // Split the string only if all its text came from known writes: a compare-and-set or an initial value adds other
  // text.
  if (!resets.some(({ f }) => f === 'cas') && (context.initialValue ?? '') === '') {
    const lengths = lengthsOf(pieces);
    const parts = decomposeText(readText, pieces, pieces, lengths);
    if ('rest' in parts) return explainUnwrittenText(readText, parts.rest);
    const seen = (operation: ObservedOperation): Sequence | undefined => {
      const text = operation === failingOperation ? readText : valueObservedBy(operation);
      const found = typeof text === 'string' ? decomposeText(text, pieces, laterPieces, lengths) : undefined;
      return found !== undefined && 'only' in found ? { pieces: found.only, from: 0 } : undefined;
    };
    const finding = explainSequence({
      failingOperation,
      appends: adders,
      resets,
      operations,
      sequenceReadBy: seen,
      describeLoss: lossOf,
    });
    if (finding !== undefined) return finding;
  }
  const changes = [...new Set([...adders, ...resets])];
  const lost = findMissingWrite(readText, failingOperation, adders, resets);
  return lost
    ? missedAppend(lost, failingOperation, lossOf(lost))
    : explainSettledValue(readText, subject, changes, resets);
}

/** Finds a piece that was appended too often to whatever value the string began with, even one that a compare-and-set wrote. */
export function explainRepeatedPiece(readText: string, subject: ViolationInput): ViolationText | undefined {
  const parts = splitAfterAnyWrite(readText, subject);
  if (parts === undefined) return undefined;
  const { first, rest, isWhole } = parts;
  // A first piece that may have been either appended or written whole cannot be counted.
  if (isWhole && rest.includes(first)) return undefined;
  const appends = subject.operations.filter(({ f }) => f === 'append');
  return explainDuplicateAppend({ pieces: isWhole ? rest : [first, ...rest] }, { ...subject, appends });
}

/** Returns the value that was written whole, and from which appends have built `readText`, if only one can have been. */
export function wholeStartOf(readText: string, subject: ViolationInput): string | undefined {
  const parts = splitAfterAnyWrite(readText, subject);
  return parts?.isWhole && !parts.isAppended ? parts.first : undefined;
}

interface SplitText {
  readonly first: string;
  /** Whether `first` was ever the whole value, and whether it was ever appended. */
  readonly isWhole: boolean;
  readonly isAppended: boolean;
  readonly rest: readonly Json[];
}

/** Returns undefined unless the text has exactly one split. */
function splitAfterAnyWrite(
  readText: string,
  { operations, context }: ViolationInput,
): SplitText | undefined {
  const textsOf = (values: readonly (Json | undefined)[]): Set<string> =>
    new Set(values.filter((value): value is string => typeof value === 'string' && value !== ''));
  const appended = textsOf(operations.filter(({ f }) => f === 'append').map(({ value }) => value));
  const written = operations.map(({ f, value }) =>
    f === 'cas' && isList(value) ? value[1] : f === 'put' ? value : null,
  );
  const wholeValues = textsOf([context.initialValue, ...written]);

  const parts = decomposeText(readText, wholeValues.union(appended), appended);
  if (!('only' in parts) || parts.only.length === 0) return undefined;
  const [first, ...rest] = parts.only as [string, ...string[]];
  return { first, rest, isWhole: wholeValues.has(first), isAppended: appended.has(first) };
}

/** Returns an acknowledged write whose text occurs nowhere in `readText`. Needs no boundaries between pieces. */
function findMissingWrite(
  readText: string,
  failingOperation: ObservedOperation,
  adders: readonly ObservedOperation[],
  resets: readonly ObservedOperation[],
): ObservedOperation | undefined {
  const [last, beforeLast] = resets
    .filter((reset) => mayTakeEffect(reset) && reset.op <= failingOperation.end)
    .sort((a, b) => (a.end === b.end ? 0 : b.end - a.end));
  return lastCompleted(
    adders.filter(
      (operation) =>
        operation.outcome === 'ok' &&
        isBefore(operation, failingOperation) &&
        ((operation === last ? beforeLast : last)?.end ?? -1) < operation.op &&
        !readText.includes(operation.value as string),
    ),
  );
}

function explainUnwrittenText(readText: string, from: number): ViolationText {
  const before = readText.slice(0, from);
  const after = readText.slice(from);
  const mismatchText =
    before === ''
      ? `${displayValue(after)} does not start with any string that was written.`
      : `${displayValue(before)} is followed by ${displayValue(after)}, which does not start with any string that was written.`;
  return { pattern: 'phantom value', sentences: [mismatchText] };
}

type TextDecomposition =
  | { readonly only: readonly Json[] }
  /** The string can be split in several ways. */
  | { readonly isAmbiguous: true }
  /** The string cannot be split. `rest` is the length of the longest prefix that can be split. */
  | { readonly rest: number };

const lengthsOf = (pieces: ReadonlySet<string>): readonly number[] => [
  ...new Set(Array.from(pieces, ({ length }) => length)),
];

/** Splits `text` into one of `pieces`, followed by any of `laterPieces`, which are among them. */
function decomposeText(
  text: string,
  pieces: ReadonlySet<string>,
  laterPieces: ReadonlySet<string>,
  lengths = lengthsOf(pieces),
): TextDecomposition {
  /** For each position: the number of ways to split the prefix, capped at 2, and the length of a last piece. */
  const decompositionCounts = new Uint8Array(text.length + 1);
  const last = new Uint32Array(text.length + 1);
  decompositionCounts[0] = 1;
  let furthest = 0;
  for (let at = 0; at < text.length; at++) {
    if (decompositionCounts[at] === 0) continue;
    furthest = at;
    for (const length of lengths) {
      const end = at + length;
      if (end > text.length || !(at === 0 ? pieces : laterPieces).has(text.slice(at, end))) continue;
      decompositionCounts[end] = Math.min(2, decompositionCounts[end]! + decompositionCounts[at]!);
      last[end] = length;
    }
  }
  if (decompositionCounts[text.length] === 0) return { rest: furthest };
  if (decompositionCounts[text.length]! > 1) return { isAmbiguous: true };
  const uniquePieces: string[] = [];
  for (let end = text.length; end > 0; end -= last[end]!)
    uniquePieces.push(text.slice(end - last[end]!, end));
  return { only: uniquePieces.reverse() };
}
