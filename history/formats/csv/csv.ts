/**
 * Parses CSV with a header, as written by programs or spreadsheets. Cells are untyped: numbers, arrays and objects are
 * recognized by their JSON syntax, and an empty cell is an absent field.
 */
import { CsvError, parse } from 'csv-parse/sync';
import { HistoryFormatError } from '../../malformed.ts';
import type { Json } from '../../op.ts';
import { findHeader, type Header } from './csv-header.ts';
import { FieldError } from '../field-error.ts';
import { FormError } from '../form-reader.ts';
import { JsonReader } from '../json/json-reader.ts';
import type { Parser, ParserOptions } from '../parser.ts';
import { RecordConverter } from '../records.ts';
import { Utf8Decoder } from '../text.ts';

const SCIENTIFIC_NUMBER = /^-?(\d)(?:[.,](\d+))?E\+?(\d+)$/;
const VALUE_COLUMN = /^(?:val|value|result|input|output)$/i;
const LITERALS: { readonly [word: string]: Json } = {
  true: true,
  false: false,
  null: null,
  nil: null,
  none: null,
};

export class CsvParser implements Parser {
  readonly #options: ParserOptions;
  readonly #utf8: Utf8Decoder;
  readonly #decodedChunks: string[] = [];

  constructor(options: ParserOptions) {
    this.#options = options;
    this.#utf8 = new Utf8Decoder(options.file);
  }

  push(chunk: Buffer): void {
    this.#decodedChunks.push(this.#utf8.decode(chunk, 1));
  }

  end(): void {
    this.#decodedChunks.push(this.#utf8.decode(undefined, 1));
    const all = this.#decodedChunks.join('');
    const header = findHeader(all, this.#options.fields)!; // format detection has already checked that there is a header
    const text = withoutTornRow(all, header);
    if (text !== all) this.#options.onTorn({ line: text.split('\n').length, text: all.slice(text.length) });
    const records = new RecordConverter(this.#options);
    const { file } = this.#options;
    let at = header.line;
    const shortRows: (readonly [line: number, cells: number])[] = [];
    const fractions = new Map<number, string>();
    const mayBeCut = cutRowDetector(text, header, this.#options.fields);
    try {
      parse(text, {
        delimiter: header.separator,
        from_line: header.line + 1,
        relax_column_count: true,
        record_delimiter: ['\r\n', '\n', '\r'],
        skip_records_with_empty_values: true,
        trim: true,
        on_record: (cells: readonly string[], { lines }) => {
          at = lines;
          if (cells.length === 1 && cells[0]!.startsWith('```')) return null;
          if (mayBeCut?.(cells, lines) && this.#options.isRowCut?.(lines)) return null;
          if (cells.length < header.names.length) shortRows.push([lines, cells.length]);
          rejectSecondSpelling(cells, header, fractions);
          records.push(parseRow(cells, header), lines);
          return null;
        },
      });
    } catch (error) {
      if (error instanceof FieldError) throw new HistoryFormatError(file, at, 1, error.message);
      if (error instanceof CsvError) throw new HistoryFormatError(file, at + 1, 1, error.message);
      throw error;
    }
    // Some programs leave out the empty cells at the end of every row, but a single short row has lost something.
    if (shortRows.length === 1 && at > header.line + 1) {
      const [line, cells] = shortRows[0]!;
      const missing = header.names.slice(cells).filter((name) => name !== '');
      if (missing.length > 0)
        throw new HistoryFormatError(
          file,
          line,
          1,
          `expected a cell for ${missing.join(' and ')}, but the row ends: complete it, with an empty cell for what was not recorded`,
        );
    }
    records.end();
  }
}

/** The last row is cut off if it has no newline, and ends inside quotes or has fewer cells than every line above it. */
function withoutTornRow(text: string, { separator, line }: Header): string {
  const start = text.lastIndexOf('\n') + 1;
  const last = text.slice(start);
  const cellsOf = (row: string): number => row.replaceAll(/"[^"]*"/g, '').split(separator).length;
  const isNoLonger = (row: string): boolean => row.includes(separator) && cellsOf(row) <= cellsOf(last);
  const isWhole =
    start === 0 ||
    /^\s*(?:```)?$/.test(last) ||
    (text.split('"').length % 2 === 1 &&
      text
        .slice(0, start)
        .split('\n')
        .slice(line - 1)
        .some(isNoLonger));
  return isWhole ? text : text.slice(0, start);
}

/**
 * Many whole files lack the final newline, so the last value is in doubt only if it is the start of a longer one in the file.
 * The result takes each row in turn, and returns true for such a last row.
 */
function cutRowDetector(
  text: string,
  { names, separator }: Header,
  fields: ParserOptions['fields'],
): ((cells: readonly string[], line: number) => boolean) | undefined {
  const holdsValues = names.map((name) => VALUE_COLUMN.test(fields?.get(name) ?? name));
  const ending = text.slice(text.lastIndexOf(separator) + 1).trimStart();
  if (/[\r\n]$/.test(text) || /["\r\n]/.test(ending) || !holdsValues.at(-1)) return undefined;

  const lastLine = text.split('\n').length;
  const continues = (word: string): boolean => word.length > ending.length && word.startsWith(ending);
  let hasLonger = false;
  return (cells, line) => {
    hasLonger ||= cells.some(
      (cell, at) => holdsValues[at] && [cell, ...cell.split(/[\s,"[\]]/)].some(continues),
    );
    return hasLonger && line === lastLine;
  };
}

function parseRow(cells: readonly string[], { names, separator }: Header): { readonly [name: string]: Json } {
  if (cells.length > names.length && cells.slice(names.length).some((cell) => cell !== ''))
    throw new FieldError(
      `expected ${names.length} cells, as in the header, but found ${cells.length}: put a value that contains ${JSON.stringify(separator)} in double quotes`,
    );
  return Object.fromEntries(
    cells.slice(0, names.length).flatMap((cell, at) => (cell === '' ? [] : [[names[at]!, parseCell(cell)]])),
  );
}

/** `1.10` and `1.1` are one number, but two versions or IDs. `fractions` holds the first spelling of each number. */
function rejectSecondSpelling(
  cells: readonly string[],
  { names }: Header,
  fractions: Map<number, string>,
): void {
  for (const [at, cell] of cells.entries()) {
    if (
      !/^-?\d+\.\d*[1-9]0*$/.test(cell) ||
      !/^(?:key|val|value|result|input|output)$/i.test(names[at] ?? '')
    )
      continue;
    const first = fractions.get(Number(cell)) ?? cell;
    if (first !== cell)
      throw new FieldError(
        `${names[at]} is ${cell} here and ${first} earlier: write it in one way if it is a number, or put a letter before each if it is text`,
      );
    fractions.set(Number(cell), cell);
  }
}

function parseCell(cell: string): Json {
  const [, first, digits = '', exponent] = SCIENTIFIC_NUMBER.exec(cell) ?? [];
  // Reject scientific notation only if digits were lost. For example, `1.5E+01` is exact.
  if (first !== undefined && first !== '0' && Number(exponent) > digits.length)
    throw new FieldError(
      `expected a number with all its digits, but found ${cell}: a spreadsheet shortened it; format the column as an integer or as text before saving`,
    );
  const word = cell.toLowerCase();
  if (Object.hasOwn(LITERALS, word)) return LITERALS[word]!;
  if (!/^[-\d[{"]/.test(cell)) return cell;
  try {
    const reader = new JsonReader(cell, 0, true);
    const value = reader.form();
    return reader.peekCharacter() === undefined ? value : cell;
  } catch (error) {
    if (error instanceof FormError) return cell;
    throw error;
  }
}
