/** Puts a program's text into Markdown so that it stays text. */
import { stripVTControlCharacters } from 'node:util';
import { printableLine, printableProgramLine } from '../../../platform/text/printable.ts';

/** Text between backticks stays code. */
export function prose(text: string): string {
  return printableLine(text)
    .split(/(`[^`]+`)/)
    .map((part, at) =>
      at % 2 === 1 ? part : part.replaceAll(/[\\`*[\]<|@~]|(?<!\w)_|&(?=#?\w+;)|#(?=\d)/g, '\\$&'),
    )
    .join('');
}

export function codeBlock(language: string, lines: readonly string[]): string {
  const text = lines
    .flatMap((line) => stripVTControlCharacters(line).split('\n'))
    .map(printableProgramLine)
    .join('\n');
  const longest = (text.match(/`+/g) ?? []).reduce((length, run) => Math.max(length, run.length), 2);
  const fence = '`'.repeat(longest + 1);
  return `${fence}${language}\n${text}\n${fence}`;
}

export const bullets = (items: readonly string[]): string =>
  items.map((item) => `- ${prose(item)}`).join('\n');

/** A section without paragraphs is left out. */
export function section(
  title: string,
  ...paragraphs: readonly (string | false | undefined)[]
): readonly string[] {
  const given = paragraphs.filter(
    (paragraph) => typeof paragraph === 'string' && paragraph !== '',
  ) as string[];
  return given.length === 0 ? [] : [`## ${title}`, ...given];
}
