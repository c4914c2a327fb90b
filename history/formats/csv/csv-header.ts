/** Detects the header of a CSV file: its line, separator and column names. */
import type { FieldRoles } from '../assigned-fields.ts';
import { FieldLookup } from '../members.ts';

export interface Header {
  /** 1-based. A title or a spreadsheet's separator hint may precede the header. */
  readonly line: number;
  readonly separator: string;
  readonly names: readonly string[];
}

const SEPARATORS = [',', ';', '\t', '|'];
/** The number of lines searched for a header. */
const MAX_HEADER_LINES = 20;

/** Returns undefined if none of the first lines has the required columns. */
export function findHeader(text: string, fields?: FieldRoles): Header | undefined {
  for (const [at, line] of text.split('\n', MAX_HEADER_LINES).entries()) {
    for (const separator of SEPARATORS) {
      const names = line.split(separator).map((name) => name.trim().replace(/^"(.*)"$/, '$1'));
      if (isHeader(names.map((name) => fields?.get(name) ?? name))) return { line: at + 1, separator, names };
    }
  }
  return undefined;
}

function isHeader(names: readonly string[]): boolean {
  const members = new FieldLookup(Object.fromEntries(names.map((name) => [name, true])));
  if (members.get('f') === undefined && members.get('type') === undefined) return false;
  return (
    (members.get('f') !== undefined && members.get('type') !== undefined) ||
    members.startAndEnd?.[1] !== undefined ||
    (members.startAndEnd !== undefined && members.duration !== undefined)
  );
}
