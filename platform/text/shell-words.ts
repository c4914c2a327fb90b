/** Shell quoting, for the commands that users write, and those that they copy and paste. */

export { shellWord } from '../../history/shell-word.ts';

const SHELL_WORD = /(?:[\w./:=@%+,-]|'[^']*'|\\')+|"[^"$`!]*"/g;

/** Splits a command whose words `shellWord` quoted. Returns undefined if it contains any other shell syntax. */
export function shellWords(command: string): readonly string[] | undefined {
  const words = command.match(SHELL_WORD) ?? [];
  if (words.join(' ') !== command) return undefined;
  return words.map((word) =>
    word.startsWith('"')
      ? word.slice(1, -1)
      : word.replace(/'([^']*)'|\\'/g, (_, quoted?: string) => quoted ?? "'"),
  );
}

const WORD_PART = /[^\s'"\\]+|'[^']*'|"(?:[^"\\]|\\.)*"|\\./gsy;

/** Splits by the shell's quoting rules, without any expansion. Returns undefined if a quote is not closed. */
export function splitWords(text: string): readonly string[] | undefined {
  const words: string[] = [];
  let at = 0;
  let isOpen = false;
  while (at < text.length) {
    const space = /\s(?:\s|\\\n)*/y;
    space.lastIndex = at;
    const gap = space.exec(text);
    if (gap !== null) {
      at += gap[0].length;
      isOpen = false;
      continue;
    }
    WORD_PART.lastIndex = at;
    const part = WORD_PART.exec(text)?.[0];
    if (part === undefined) return undefined;
    at += part.length;
    if (!isOpen) words.push('');
    isOpen = true;
    words[words.length - 1] += unquote(part);
  }
  return words;
}

function unquote(part: string): string {
  if (part.startsWith("'")) return part.slice(1, -1);
  if (part.startsWith('"')) return part.slice(1, -1).replaceAll(/\\(["\\$`])/g, '$1');
  return part.startsWith('\\') ? part.slice(1) : part;
}
