/** Detects the format of a history from its first bytes, ignoring the file name. */
import { HistoryFormatError } from '../malformed.ts';
import type { FieldRoles } from './assigned-fields.ts';
import { CsvParser } from './csv/csv.ts';
import { findHeader } from './csv/csv-header.ts';
import { EdnParser } from './edn/edn.ts';
import { JepsenTextParser, LOGGED_OP, PRINTED_OP } from './jepsen-text.ts';
import { WRAPPER_START, JsonParser } from './json/json.ts';
import { JsonLinesParser, COMMENT_LINE } from './json/jsonl.ts';
import type { Parser, ParserOptions } from './parser.ts';

/** Display names of the formats. */
export const FORMATS = {
  jsonl: 'JSON lines',
  json: 'JSON',
  csv: 'a table (CSV)',
  edn: 'EDN',
  'porcupine-kv': "Porcupine's key-value text",
  'jepsen-log': 'Jepsen log',
} as const;
export type FormatName = keyof typeof FORMATS;

const PARSERS: { readonly [name in FormatName]: new (options: ParserOptions) => Parser } = {
  jsonl: JsonLinesParser,
  json: JsonParser,
  csv: CsvParser,
  edn: EdnParser,
  'porcupine-kv': EdnParser,
  'jepsen-log': JepsenTextParser,
};
const LOG_LINE = /\b(?:TRACE|DEBUG|INFO|WARN|ERROR)\b.*\bjepsen\b|\bjepsen\b.*"level":/;

/** `head` is the first chunk of the file. */
export function detectFormat(head: Buffer, file: string, fields?: FieldRoles): FormatName {
  const text = head.toString().trimStart(); // `trimStart` also removes a byte order mark
  const start = withoutLeadingComments(text);
  const line = start.slice(0, start.indexOf('\n') + 1 || undefined).trim();
  if (start === '') return 'jsonl';
  if (LOG_LINE.test(line) || LOGGED_OP.test(line) || PRINTED_OP.test(line)) return 'jepsen-log';
  // The first line of a multi-line object is not a complete object.
  if (/^\{\s*["}']/.test(start)) {
    if (start.includes('\n')) return /[}'],?$/.test(line) ? 'jsonl' : 'json';
    // A line that extends past this chunk is either a large op or a wrapper object around the whole history.
    return /[}'],?$/.test(line) || !WRAPPER_START.test(start) ? 'jsonl' : 'json';
  }
  if (/^\[\s*(?:\{\s*["}']|\]\s*$)/.test(start)) return 'json';
  // Porcupine's test data has one map per line, with a `:key` field.
  if (/^\{[^\n]*:key\s+"/.test(start)) return 'porcupine-kv';
  const isRemark = /^#[^\S\n]/.test(start); // a CSV comment; in EDN a tag directly follows the #
  if (!isRemark && /^[{[(#;^]/.test(start)) return 'edn';
  if (findHeader(start, fields) !== undefined) return 'csv';
  if (start.split('\n').some((line) => LOG_LINE.test(line) || LOGGED_OP.test(line))) return 'jepsen-log';
  throw new HistoryFormatError(
    file,
    1,
    1,
    'expected a history: JSON, EDN, a table with a header (CSV) or a Jepsen log, optionally compressed with gzip or zstd; if this is a table, name its columns as in --fields process=who,f=what,start=from,end=to',
  );
}

/** Strips leading comment lines if JSON lines follow. The same characters mean other things in EDN and CSV. */
function withoutLeadingComments(text: string): string {
  let rest = text;
  while (COMMENT_LINE.test(rest) && rest.includes('\n'))
    rest = rest.slice(rest.indexOf('\n') + 1).trimStart();
  return /^\{\s*"/.test(rest) ? rest : text;
}

export function createParser(format: FormatName, options: ParserOptions): Parser {
  return new PARSERS[format](options);
}
