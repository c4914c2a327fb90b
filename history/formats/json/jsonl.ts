/**
 * Parses one JSON object per line, as written by `history/writer.ts` or by other tools.
 *
 * A history in a run folder is parsed strictly: indices must count up from 0 in real-time order, and a violation is
 * reported with its position. A standalone file is parsed as third-party input.
 *
 * A truncated last line, as left by a killed writer, is reported and skipped.
 */
import { HistoryFormatError } from '../../malformed.ts';
import type { Json, Op } from '../../op.ts';
import { FastLineParser } from './fast-line.ts';
import { FieldError } from '../field-error.ts';
import { FormError } from '../form-reader.ts';
import { JsonReader } from './json-reader.ts';
import { intern, createOp } from '../op-of.ts';
import { opProblem } from '../op-problem.ts';
import { MAX_OP_BYTES } from '../../limits.ts';
import type { Parser, ParserOptions } from '../parser.ts';
import { RecordConverter } from '../records.ts';

const NEWLINE = 10;
/** Matches comment lines and Markdown code fences. */
export const COMMENT_LINE = /^\s*(?:#\s|\/\/|```)/;

export class JsonLinesParser implements Parser {
  readonly #options: ParserOptions;
  /** A line that began in an earlier chunk. */
  #partialLine: Buffer[] = [];
  #partialLineBytes = 0;
  #line = 0;
  #index = 0;
  #time = 0;
  #isTorn = false;
  /** Parses third-party records. Undefined for the history of a Faultline run. */
  readonly #records: RecordConverter | undefined;
  /** Undefined if keys come from somewhere else than the field `key`. */
  readonly #fastParser: FastLineParser | undefined;

  constructor(options: ParserOptions) {
    this.#options = options;
    const { key, fields } = options;
    const hasKeys = key.from === 'member' && key.name === 'key';
    this.#records = options.isWrittenByRun && hasKeys && !fields ? undefined : new RecordConverter(options);
    this.#fastParser =
      (hasKeys || key.from === 'nowhere') && !fields
        ? new FastLineParser(this.#records?.keyNames, options.keepsValues)
        : undefined;
  }

  push(chunk: Buffer): void {
    let from = 0;
    if (this.#partialLineBytes > 0) {
      const to = chunk.indexOf(NEWLINE);
      if (to >= 0) {
        const line = Buffer.concat([...this.#partialLine, chunk.subarray(0, to)]);
        this.#partialLine = [];
        this.#partialLineBytes = 0;
        this.#read(line, true);
        from = to + 1;
      }
    }
    if (this.#partialLineBytes === 0) from = this.#parseLines(chunk, from);
    if (from === chunk.length) return;
    this.#partialLine.push(Buffer.from(chunk.subarray(from)));
    this.#partialLineBytes += chunk.length - from;
    if (this.#partialLineBytes > MAX_OP_BYTES) {
      this.#line++;
      throw this.#lineTooLongError();
    }
  }

  end(cut: boolean): void {
    if (this.#partialLineBytes > 0) this.#read(Buffer.concat(this.#partialLine), false);
    if (cut && !this.#isTorn) this.#options.onTorn({ line: this.#line + 1, text: '' });
    this.#records?.end();
  }

  /** Parses all complete lines starting at `from`. Returns the offset of the remainder. */
  #parseLines(chunk: Buffer, from: number): number {
    this.#fastParser?.setBuffer(chunk);
    for (;;) {
      if (this.#fastParser !== undefined) from = this.#parseFastLines(this.#fastParser, from);
      const to = chunk.indexOf(NEWLINE, from);
      if (to < 0) return from;
      this.#read(chunk.subarray(from, to), true);
      from = to + 1;
    }
  }

  /** Returns the offset of the first line that needs the full parser. */
  #parseFastLines(fast: FastLineParser, from: number): number {
    const records = this.#records;
    for (let op = fast.read(from); op !== undefined; op = fast.read((from = fast.end))) {
      if (records !== undefined) {
        if (!records.tryAccept(op, this.#line + 1)) break;
        this.#line++;
      } else {
        if (op.index !== this.#index || op.time < this.#time) break;
        this.#line++;
        this.#emit(op);
      }
    }
    return from;
  }

  #emit(op: Op): void {
    this.#index++;
    this.#time = op.time;
    this.#options.emit(op, this.#line);
  }

  #read(bytes: Buffer, complete: boolean): void {
    this.#line++;
    if (bytes.length > MAX_OP_BYTES) throw this.#lineTooLongError();
    const text = bytes.toString();
    if (text.trim() === '' || (this.#records !== undefined && COMMENT_LINE.test(text))) return;
    // An invalid line counts as truncated only if it is the last one and lacks a newline. Otherwise it is an error.
    const refuse = (column: number, expected: string): void => {
      if (complete || this.#isTorn) throw this.#formatError(column, expected);
      this.#isTorn = true;
      this.#options.onTorn({ line: this.#line, text });
    };
    let value: Json;
    try {
      value = parseLineValue(text);
    } catch (error) {
      if (error instanceof FormError) return refuse(error.at + 1, error.message);
      throw error;
    }
    // Invalid UTF-8 in a line that parses is not caused by truncation.
    const isText = !text.includes('\ufffd') || Buffer.from(text).equals(bytes);
    if (!isText)
      throw this.#formatError(text.indexOf('\ufffd') + 1, 'expected UTF-8: save the file as UTF-8');
    if (this.#records === undefined) {
      const problem = opProblem(value, this.#index, this.#time);
      if (problem !== undefined) return refuse(1, problem);
      this.#emit(normalizeOpShape(value as unknown as Op)); // its shape was just checked
      return;
    }
    try {
      this.#records.pushForm(value, this.#line);
    } catch (error) {
      if (error instanceof FieldError) throw this.#formatError(1, error.message);
      throw error;
    }
  }

  #lineTooLongError(): HistoryFormatError {
    return this.#formatError(1, `expected an op, but this line is longer than ${MAX_OP_BYTES} bytes`);
  }

  #formatError(column: number, expected: string): HistoryFormatError {
    return new HistoryFormatError(this.#options.file, this.#line, column, expected);
  }
}

/** Rebuilds an op as `FastLineParser` would have built it, so that optimized code sees only one kind of op. */
function normalizeOpShape({ index, time, process, type, f, key, value, node, error, ...rest }: Op): Op {
  const op = createOp(index, time, process, intern(type), intern(f), key, value, node, error);
  return Object.assign(op, rest);
}

/** Parses the single value on a line. Allows a trailing comma left over from an array. */
function parseLineValue(text: string): Json {
  const reader = new JsonReader(text, 0, true);
  const value = reader.form();
  if (reader.peekCharacter() === ',') reader.at++;
  const rest = reader.peekCharacter();
  if (rest === undefined) return value;
  throw new FormError(reader.at, `expected one JSON object, an op, on this line, but found ${rest} after it`);
}
