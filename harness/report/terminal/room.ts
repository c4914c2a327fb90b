/** The terminal size, used to keep the verdict visible when a command ends. */
import { stripVTControlCharacters } from 'node:util';

export interface Room {
  readonly columns: number;
  readonly rows: number;
}

/** The size for files, pipes and error messages, which have no limits. */
export const ENDLESS: Room = { columns: Infinity, rows: Infinity };

export function roomOf({ isTTY, columns, rows }: Partial<NodeJS.WriteStream> = process.stdout): Room {
  return isTTY ? { columns: columns || 80, rows: rows || 24 } : ENDLESS;
}

/** Word-wraps `text`. Continuation lines start with `hanging`. */
export function wrapped(text: string, columns: number, hanging = ''): readonly string[] {
  const width = (part: string): number => stripVTControlCharacters(part).length;
  const [, indent = '', rest = ''] = /^( *)(.*)$/s.exec(text) ?? [];
  const lines: string[] = [];
  let line = indent;
  let isNew = true;
  for (const word of rest.split(' ')) {
    if (!isNew && width(line) + 1 + width(word) > columns) {
      lines.push(line);
      line = hanging;
      isNew = true;
    }
    line += isNew ? word : ` ${word}`;
    isNew = false;
  }
  return [...lines, line];
}
