/** The header of a table: which line it is, what stands between its cells, and their names. */
import { Members } from './members.ts';

export interface Header {
  /** From 1; above it may be a title, or what a spreadsheet says of the separator. */
  readonly line: number;
  readonly separator: string;
  readonly names: readonly string[];
}

const SEPARATORS = [',', ';', '\t', '|'];
/** Further down there is no header. */
const LINES = 20;

/** Undefined where none of the first lines names what an op needs. */
export function headerOf(text: string): Header | undefined {
  for (const [at, line] of text.split('\n', LINES).entries()) {
    for (const separator of SEPARATORS) {
      const names = line.split(separator).map((name) => name.trim().replace(/^"(.*)"$/, '$1'));
      if (isHeader(names)) return { line: at + 1, separator, names };
    }
  }
  return undefined;
}

function isHeader(names: readonly string[]): boolean {
  const members = new Members(Object.fromEntries(names.map((name) => [name, true])));
  if (members.get('f') === undefined && members.get('type') === undefined) return false;
  return (
    (members.get('f') !== undefined && members.get('type') !== undefined) || members.times?.[1] !== undefined
  );
}
