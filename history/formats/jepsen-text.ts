/**
 * Parses Jepsen's printed ops, which are tab-separated EDN values: `2 :invoke :write 3`. They appear in `history.txt`,
 * and after a logger name in Jepsen's log, whose layout varies between versions. A free-form error message may follow
 * the value.
 *
 * Other log lines are skipped, but a line from these loggers that contains an op type must parse as an op.
 */
import { stripVTControlCharacters } from 'node:util';
import { HistoryFormatError } from '../malformed.ts';
import type { Json } from '../op.ts';
import { EdnReader } from './edn/edn-reader.ts';
import { exactJson } from './edn/edn-value.ts';
import { FieldError } from './field-error.ts';
import { FormError } from './form-reader.ts';
import { parseMoment } from './moment.ts';
import { OpMaker } from './op-maker.ts';
import { OpSorter } from './order.ts';
import { MAX_OP_BYTES } from '../limits.ts';
import type { Parser, ParserOptions } from './parser.ts';
import { Utf8Decoder } from './text.ts';

const PRINTED_PREFIX = String.raw`(?:\d+|:[\w.-]+)\s+:(?:invoke|ok|fail|info)(?![\w-])`;
/** A line of `history.txt`. */
export const PRINTED_OP = new RegExp(`^${PRINTED_PREFIX}`);
const LOGGER_PREFIX = /\bjepsen\.(?:util|print)(?:\/[\w!?*-]+)?\s*[-:]?\s+/;
export const LOGGED_OP = new RegExp(String.raw`\bjepsen\.(?:util|print)\S*\s*[-:]?\s+${PRINTED_PREFIX}`);
const LOOKS_LIKE_OP = /\bjepsen\.(?:util|print)\b.*\s:(?:invoke|ok|fail|info)(?![\w-])/;
/** Matches values whose ending shows that they are not truncated. */
const COMPLETE_VALUE = /(?:nil|[\])}"])\s*$/;
/** Starts an ANSI color sequence. */
const ANSI_ESCAPE = '\u001b';
const LOG_TIME = /^\s*(\d{4}-\d\d-\d\d[ T]\d\d:\d\d:\d\d[.,]\d{3,9})/;

export class JepsenTextParser implements Parser {
  readonly #options: ParserOptions;
  readonly #utf8: Utf8Decoder;
  readonly #opMaker: OpMaker;
  readonly #order: OpSorter;
  #partialLine = '';
  #line = 0;
  #ops = 0;
  /** Whether the file is a `history.txt`, in which every line is an op. Determined from the first line. */
  #isHistoryTxt: boolean | undefined;
  /** Whether the last op had an error message, which may span several lines. */
  #hadError = false;

  constructor(options: ParserOptions) {
    if (options.fields !== undefined)
      throw new HistoryFormatError(
        options.file,
        1,
        1,
        "--fields has no effect here: the fields of Jepsen's text have no names",
      );
    this.#options = options;
    this.#utf8 = new Utf8Decoder(options.file);
    this.#opMaker = new OpMaker(options.key);
    this.#order = new OpSorter(options, false);
  }

  push(chunk: Buffer): void {
    const text = this.#partialLine + this.#utf8.decode(chunk, this.#line + 1);
    let from = 0;
    for (let to = text.indexOf('\n'); to >= 0; to = text.indexOf('\n', from)) {
      this.#read(text.slice(from, to));
      from = to + 1;
    }
    this.#partialLine = text.slice(from);
    if (this.#partialLine.length > MAX_OP_BYTES) {
      this.#line++;
      throw this.#formatError(0, `expected a line of at most ${MAX_OP_BYTES} bytes`);
    }
  }

  end(): void {
    const text = this.#partialLine + this.#utf8.decode(undefined, this.#line + 1);
    if (text.trim() !== '') {
      const isWhole = COMPLETE_VALUE.test(text) && (PRINTED_OP.test(text) || LOGGED_OP.test(text));
      if (isWhole) this.#read(text);
      else this.#options.onTorn({ line: ++this.#line, text });
    }
    if (this.#ops === 0) throw this.#formatError(0, 'expected an op, but this log has none');
    this.#order.end();
  }

  #read(line: string): void {
    this.#line++;
    if (line.trim() === '') return;
    const plainLine = line.includes(ANSI_ESCAPE) ? stripVTControlCharacters(line) : line;
    const text = plainLine.startsWith('{') ? convertJsonLogLine(plainLine) : plainLine;
    this.#isHistoryTxt ??= PRINTED_OP.test(text);
    const at = this.#isHistoryTxt ? this.#opOffset(text) : this.#loggedOp(text);
    if (at === undefined) return;
    try {
      const [process, type, f, value, error] = this.#parseFields(text, at);
      const isKeyword = typeof value === 'object' && value !== null && '#keyword' in value;
      // In `:info :write :timed-out`, the error takes the place of the value.
      const isReason = error === undefined && isKeyword && /^\S+\s+:(?:info|fail)\s/.test(text.slice(at));
      const op = this.#opMaker.createOp({
        process,
        type,
        f,
        value: isReason ? undefined : value,
        error: isReason ? value : error,
        key: undefined,
        node: undefined,
        // The text omits `:rebalance-log`, so any poll may have had one.
        isRebalanced: text.includes('[:poll {'),
      });
      this.#hadError = op.error !== undefined;
      this.#order.push(op, this.#ops++, parseMoment(LOG_TIME.exec(text)?.[1]), this.#line);
    } catch (error) {
      if (error instanceof FormError) throw this.#formatError(error.at, error.message);
      if (error instanceof FieldError) throw this.#formatError(0, error.message);
      throw error;
    }
  }

  /** Returns the offset of the op in the line, or undefined if the line continues an error message. */
  #opOffset(text: string): number | undefined {
    if (PRINTED_OP.test(text)) return 0;
    if (this.#hadError) return undefined;
    throw this.#formatError(0, 'expected an op: process, type, function, value');
  }

  #loggedOp(text: string): number | undefined {
    if (!LOOKS_LIKE_OP.test(text)) return undefined;
    const logger = LOGGER_PREFIX.exec(text);
    if (LOGGED_OP.test(text) && logger) return logger.index + logger[0].length;
    throw this.#formatError(0, 'expected an op after the name of the logger: process, type, function, value');
  }

  /** Returns the process, type, function, value and trailing error. */
  #parseFields(text: string, at: number): readonly (Json | undefined)[] {
    const reader = new EdnReader(text, at, true);
    const fields: Json[] = [];
    while (fields.length < 4 && reader.peekCharacter() !== undefined) fields.push(exactJson(reader.form()));
    if (fields.length < 3)
      throw new FieldError(`expected process, type, function and value, but found ${fields.length} of these`);
    const words = text.slice(reader.at).trim();
    return words === '' ? fields : [...fields, parseErrorField(words)];
  }

  #formatError(offset: number, message: string): HistoryFormatError {
    return new HistoryFormatError(this.#options.file, this.#line, offset + 1, message);
  }
}

/** Parses an error as EDN if possible, and otherwise returns the raw string. */
function parseErrorField(words: string): Json {
  if (!/^[:[{#"]/.test(words)) return words;
  try {
    const reader = new EdnReader(words, 0, true);
    const form = reader.form();
    return reader.peekCharacter() === undefined ? exactJson(form) : words;
  } catch (error) {
    if (error instanceof FormError) return words;
    throw error;
  }
}

/** Converts a JSON log line to the usual text layout. */
function convertJsonLogLine(line: string): string {
  try {
    const {
      '@timestamp': time,
      logger_name: logger,
      message,
    } = JSON.parse(line) as { readonly [name: string]: unknown };
    return typeof message === 'string' ? `${String(time)} ${String(logger)}: ${message}` : line;
  } catch {
    return line;
  }
}
