/** Finds why a string cannot have been read, by splitting it into the pieces that were appended. */
import type { Json } from '../../../history/op.ts';
import type { ObservedOperation } from '../../observed.ts';
import { lossOf } from './lost-write.ts';
import { argument, type Argument, type Claim, type Subject } from './reason.ts';
import { overwrittenValue } from './registers.ts';
import { duplicateAppend, lastMissed, missedAppend, ofSequence, type Sequence } from './sequences.ts';
import { settledValue } from './settled.ts';
import { accessesOf, possibleWriters, valueObservedBy, valueWrittenBy, versionsOf } from './versions.ts';

/** With `putsOnlyLead`, a put's value counts only at the start of a string, so that "12" is not also the puts "1" and "2". */
export function ofText(readText: string, subject: Subject, putsOnlyLead = false): Argument | undefined {
  const { failing, operations, initialValue } = subject;
  const appends = operations.filter(
    ({ f, value }) => (f === 'append' || f === 'put') && typeof value === 'string' && value !== '',
  );
  const resets = operations.filter(
    ({ f, outcome }) => (f === 'put' || f === 'delete' || f === 'cas') && outcome !== 'mismatch',
  );
  const textReadBy = (one: ObservedOperation): Json | undefined =>
    one === failing ? readText : valueObservedBy(one);
  const lossOfAppend = (write: ObservedOperation): Claim | undefined => {
    const hasWrite = (text: Json): boolean =>
      typeof text === 'string' && text.includes(write.value as string);
    const observations = accessesOf(operations, textReadBy);
    return lossOf({ write, observations, hasWrite, lacksWrite: (text) => !hasWrite(text) }, subject);
  };

  // A compare-and-set or an initial value adds text that is no piece.
  if (!resets.some(({ f }) => f === 'cas') && (initialValue ?? '') === '') {
    const pieces = new Set(appends.map(({ value }) => value as string));
    const laterPieces = putsOnlyLead
      ? new Set(appends.flatMap(({ f, value }) => (f === 'append' ? (value as string) : [])))
      : pieces;
    const lengths = lengthsOf(pieces);
    const parts = decomposeText(readText, pieces, pieces, lengths);
    if ('rest' in parts) {
      const known = readText.slice(0, parts.rest);
      const rest = readText.slice(parts.rest);
      return argument('phantom value', { is: 'unwritten text', known, rest });
    }
    const sequenceReadBy = (operation: ObservedOperation): Sequence | undefined => {
      const text = textReadBy(operation);
      const found = typeof text === 'string' ? decomposeText(text, pieces, laterPieces, lengths) : undefined;
      return found !== undefined && 'only' in found ? { pieces: found.only, from: 0 } : undefined;
    };
    const found = ofSequence({ failing, operations, appends, resets, sequenceReadBy, lossOf: lossOfAppend });
    if (found) return found;
  }

  // This needs no boundaries between pieces.
  const missed = lastMissed({ failing, appends, resets }, ({ value }) => !readText.includes(value as string));
  return missed
    ? missedAppend(missed, lossOfAppend(missed))
    : settledValue(readText, subject, [...new Set([...appends, ...resets])], resets);
}

/** Finds a piece that was appended too often to whatever value the string began with, even one that a compare-and-set wrote. */
export function repeatedPiece(readText: string, subject: Subject): Argument | undefined {
  const parts = splitAfterAnyWrite(readText, subject);
  if (parts === undefined) return undefined;
  const { first, rest, isWhole } = parts;
  // A first piece that may have been either appended or written whole cannot be counted.
  if (isWhole && rest.includes(first)) return undefined;
  const appends = subject.operations.filter(({ f }) => f === 'append');
  return duplicateAppend(isWhole ? rest : [first, ...rest], appends, subject.failing);
}

/** A value that was written whole is stale once it is overwritten, as in a register. So is any text that appends built from it. */
export function overwrittenStart(text: string, subject: Subject): Argument | undefined {
  const { failing, operations, initialValue } = subject;
  const isBuilt = operations.some(({ f, value }) => f === 'append' && text.endsWith(String(value)));
  const parts = isBuilt ? splitAfterAnyWrite(text, subject) : undefined;
  if (isBuilt && (!parts?.isWhole || parts.isAppended)) return undefined;
  const value = parts?.first ?? text;
  const versions = versionsOf(
    operations.filter(({ f }) => f !== 'append'),
    initialValue,
  );
  if (possibleWriters(value, versions, failing).length === 0) return undefined;
  // Observations have whole texts, and cannot be compared with the start of one.
  const found = overwrittenValue(value, isBuilt ? { ...versions, observations: [] } : versions, subject);
  return found && argument(found.pattern, isBuilt && { is: 'built from', value }, ...found.claims);
}

interface SplitText {
  readonly first: string;
  /** Whether `first` was ever the whole value, and whether it was ever appended. */
  readonly isWhole: boolean;
  readonly isAppended: boolean;
  readonly rest: readonly Json[];
}

/** Returns undefined unless the text has exactly one split. */
function splitAfterAnyWrite(readText: string, { operations, initialValue }: Subject): SplitText | undefined {
  const textsOf = (values: readonly (Json | undefined)[]): Set<string> =>
    new Set(values.filter((value): value is string => typeof value === 'string' && value !== ''));
  const appended = textsOf(operations.filter(({ f }) => f === 'append').map(({ value }) => value));
  const written = operations.filter(({ f }) => f === 'cas' || f === 'put').map(valueWrittenBy);
  const wholeValues = textsOf([initialValue, ...written]);

  const parts = decomposeText(readText, wholeValues.union(appended), appended);
  if (!('only' in parts) || parts.only.length === 0) return undefined;
  const [first, ...rest] = parts.only as [string, ...string[]];
  return { first, rest, isWhole: wholeValues.has(first), isAppended: appended.has(first) };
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
