/** The terminal size, used to keep the verdict visible when a command ends. */
import { stripVTControlCharacters } from 'node:util';

export interface TerminalSize {
  readonly columns: number;
  readonly rows: number;
}

/** The size for files, pipes and error messages, which have no limits. */
export const UNLIMITED_SIZE: TerminalSize = { columns: Infinity, rows: Infinity };

export function terminalSizeOf(
  { isTTY, columns, rows }: Partial<NodeJS.WriteStream> = process.stdout,
): TerminalSize {
  return isTTY ? { columns: columns || 80, rows: rows || 24 } : UNLIMITED_SIZE;
}

/** Word-wraps `text`. Continuation lines start with `hanging`. */
export function wrapText(text: string, columns: number, hanging = ''): readonly string[] {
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

/** Folds a line of a table that is wider than the screen. The rest continues under its last cell, and a long word is split. */
export function foldRow(row: string, columns: number): readonly string[] {
  if (row.length <= columns) return [row];

  const lastCell = /^.*(?: {2}|: )(?=\S)/.exec(row.slice(0, Math.floor(columns * 0.55)))?.[0].length ?? 0;
  const room = Math.max(1, columns - lastCell);
  const parts =
    row.slice(lastCell).match(new RegExp(`\\S.{0,${room - 1}}(?= |$)|\\S{1,${room}}`, 'gsu')) ?? [];
  return parts.map((part, at) => (at === 0 ? row.slice(0, lastCell) : ' '.repeat(lastCell)) + part);
}
