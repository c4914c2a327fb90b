/** Finds the lines of two texts that hold a difference between their words, and quotes what a browser would show of them. */
import type { Json } from '../../history/op.ts';
import { subtract, type Change } from './collections.ts';
import { HIDDEN_WORD } from './masks.ts';
import { segmentsOf, visibleTextOf, withoutTimes, wordsOf } from './values.ts';

const MAX_LINES = 4;
const MAX_LINE_LENGTH = 120;
const MAX_QUOTE_LENGTH = 60;
/** A long line is shown from so many characters before its difference. */
const CONTEXT_LENGTH = 20;

export type Lines = { readonly actual: readonly string[]; readonly expected: readonly string[] };

export const maskedWordsOf = (masked: Json | undefined): readonly string[] =>
  typeof masked === 'string'
    ? [...wordsOf(masked), ...masked.split(/\s/).filter((word) => word === HIDDEN_WORD)]
    : [];

/** Is the same for two lines that differ only in words with digits, such as IDs and tokens. */
const shapeOf = (line: string): string =>
  wordsOf(withoutTimes(line))
    .filter((word) => !word.startsWith('{+') && !word.startsWith('{-'))
    .map((word) => (/\d/.test(word) ? HIDDEN_WORD : word))
    .join(' ');

/** `words` are those that the masked `actual` has more and less often than the masked `expected`. */
export function differingLines(actual: string, expected: string, words: Change): Lines {
  const { added, gone } = subtract(segmentsOf(actual), segmentsOf(expected));
  const hasSome = (line: string, twin: string, wanted: readonly string[]): boolean =>
    subtract(wordsOf(line), wordsOf(twin)).added.some((word) => wanted.includes(word));

  // Two lines of one shape differ in every trial, unless they hold one of the words.
  const unpaired = [...gone];
  const shown = { actual: [] as string[], expected: [] as string[] };
  const shapes = unpaired.map(shapeOf);
  for (const line of added) {
    const at = shapes.indexOf(shapeOf(line));
    shapes.splice(at, Number(at >= 0));
    const [twin] = unpaired.splice(at, Number(at >= 0));
    if (twin === undefined) shown.actual.push(line);
    else if (hasSome(line, twin, words.added) || hasSome(twin, line, words.gone)) {
      shown.actual.push(line);
      shown.expected.push(twin);
    }
  }
  shown.expected.push(...unpaired);

  const isEmpty = shown.actual.length + shown.expected.length === 0;
  const inOrder = segmentsOf(expected)
    .filter((line) => shown.expected.includes(line))
    .slice(0, shown.expected.length);
  return readable(
    isEmpty ? { actual: added, expected: gone } : { actual: shown.actual, expected: inOrder },
    words,
  );
}

/** Prefers the lines that hold the differing words, and their visible text. Shows markup only if nothing else differs. */
function readable(lines: Lines, { added, gone }: Change): Lines {
  const wanted = new Set([...added, ...gone]);
  const versions = [
    (line: string): string => (wordsOf(line).some((word) => wanted.has(word)) ? visibleTextOf(line) : ''),
    visibleTextOf,
    (line: string): string => line.replaceAll(/\s+/g, ' ').trim(),
  ].map((show): Lines => {
    const [actual = [], expected = []] = [lines.actual, lines.expected].map((some) =>
      some.map(show).filter(Boolean),
    );
    const change = subtract(actual, expected);
    return { actual: change.added, expected: subtract(expected, actual).added };
  });

  const [precise, visible, markup] = versions as [Lines, Lines, Lines];
  const sizeOf = ({ actual, expected }: Lines): number => actual.length + expected.length;
  const chosen =
    sizeOf(visible) === 0 ? markup : sizeOf(visible) > MAX_LINES && sizeOf(precise) > 0 ? precise : visible;
  const cut = (some: readonly string[], others: readonly string[]): readonly string[] =>
    some.slice(0, MAX_LINES).map((line, at) => around(line, others[at] ?? '', MAX_LINE_LENGTH));
  return { actual: cut(chosen.actual, chosen.expected), expected: cut(chosen.expected, chosen.actual) };
}

/** Cuts a long line around the first character in which it differs from `other`. */
function around(line: string, other: string, length: number): string {
  if (line.length <= length) return line;

  let at = 0;
  while (at < line.length && line[at] === other[at]) at++;
  const start = Math.max(0, Math.min(at - CONTEXT_LENGTH, line.length - length + 1));
  const end = start + length - 1;
  return `${start > 0 ? '…' : ''}${line.slice(start, end)}${end < line.length ? '…' : ''}`;
}

/** Returns one short text for each side. If a line is on both pages, but more often on one, it says how often. */
export function quoteLines(
  lines: Lines,
  actualText: string,
  expectedText: string,
): { readonly actual: string; readonly expected: string } {
  const [one = '', other = ''] = [lines.actual, lines.expected].map((some) => some.join(' / '));
  const quote = (text: string, rival: string): string =>
    text === '' ? 'no such line' : `"${around(text, rival, MAX_QUOTE_LENGTH - 2)}"`;

  const only = [...new Set([...lines.actual, ...lines.expected])];
  const counts = [actualText, expectedText].map(
    (text) => segmentsOf(text).filter((line) => visibleTextOf(line) === only[0]).length,
  );
  if (only.length > 1 || counts.includes(0))
    return { actual: quote(one, other), expected: quote(other, one) };
  return {
    actual: `${counts[0]} × ${quote(only[0]!, '')}`,
    expected: `${counts[1]} × ${quote(only[0]!, '')}`,
  };
}
