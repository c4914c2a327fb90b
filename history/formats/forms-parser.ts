/**
 * Base parser for histories that are a sequence of forms, optionally inside one list, with arbitrary line breaks.
 * Buffers the text of at most one op.
 */
import { HistoryFormatError } from '../malformed.ts';
import { FieldError } from './field-error.ts';
import { FormError, IncompleteForm, type FormReader } from './form-reader.ts';
import { MAX_OP_BYTES } from '../limits.ts';
import type { Parser, ParserOptions } from './parser.ts';
import { Utf8Decoder } from './text.ts';

export abstract class FormsParser<Form> implements Parser {
  protected readonly options: ParserOptions;
  readonly #utf8: Utf8Decoder;
  /** The unread text and its position in the file. */
  #text = '';
  #line = 1;
  #column = 1;
  /** The offset in `#text` of the first newline at or after the read position. */
  #nextNewlineOffset = -1;
  /** The text length required for the next attempt, so that a large op is not reparsed for every chunk. */
  #minRetryLength = 0;
  /** The closing bracket of the enclosing list, or '' if there is no such list. */
  #closingBracket: string | undefined;
  #isListClosed = false;
  #hasForms = false;
  /** Whether an op was just read, so that a comma may follow. */
  #isCommaAllowed = false;

  constructor(options: ParserOptions) {
    this.options = options;
    this.#utf8 = new Utf8Decoder(options.file);
  }

  /** Maps each opening bracket of an enclosing list to its closing bracket. */
  protected abstract readonly listBrackets: { readonly [opener: string]: string };
  protected abstract createReader(text: string, final: boolean): FormReader<Form>;
  /** Throws `FieldError` if the form is not an op. `lineAt` takes rising offsets within the form. */
  protected abstract handleForm(form: Form, line: number, lineAt: (offset: number) => number): void;
  /** Called after the last form. */
  protected abstract finish(): void;

  /** Returns the error message for an oversized form, or undefined to allow the form. */
  protected oversizedFormMessage(_: string): string | undefined {
    return `expected an op, but this one is longer than ${MAX_OP_BYTES} bytes`;
  }

  push(chunk: Buffer): void {
    this.#text += this.#utf8.decode(chunk, this.#line);
    if (this.#text.length >= this.#minRetryLength) this.#read(false);
    if (this.#text.length > MAX_OP_BYTES) {
      const problem = this.oversizedFormMessage(this.#text);
      if (problem !== undefined) throw this.#formatError(0, problem);
    }
  }

  end(): void {
    this.#text += this.#utf8.decode(undefined, this.#line);
    this.#read(false);
    // What remains is an op that the file ends in. One that spans lines may lack a bracket, and contain many others.
    if (this.#hasForms && /^#?[\w.]*\{[^\n]*$/.test(this.#text)) {
      this.options.onTorn({ line: this.#line, text: this.#text });
      return this.finish();
    }
    this.#read(true);
    if (this.#closingBracket && !this.#isListClosed)
      throw this.#formatError(
        this.#text.length,
        `expected ${this.#closingBracket} after the last op, but the history ends`,
      );
    this.finish();
  }

  /** Reads all complete ops in the buffered text. */
  #read(final: boolean): void {
    const reader = this.createReader(this.#text, final);
    let done = 0;
    const lineAt = (offset: number): number => {
      this.#advancePosition(done, offset);
      done = offset;
      return this.#line;
    };
    try {
      for (;;) {
        const char = reader.peekCharacter();
        this.#advancePosition(done, reader.at);
        done = reader.at;
        if (char === undefined) break;
        if (this.#isListClosed)
          throw new FormError(reader.at, `expected nothing after the last op, but found ${char}`);
        if (char === ',' && this.#isCommaAllowed) {
          reader.at++;
          this.#isCommaAllowed = false;
        } else if (this.#closingBracket === undefined && char === '^') {
          // Skip the list's EDN metadata.
          reader.at++;
          reader.form();
        } else if (this.#closingBracket === undefined && char in this.listBrackets) {
          this.#closingBracket = this.listBrackets[char]!;
          reader.at++;
        } else if (char === this.#closingBracket) {
          this.#isListClosed = true;
          reader.at++;
        } else {
          const form = reader.form();
          this.#closingBracket ??= '';
          this.handleForm(form, this.#line, lineAt);
          this.#hasForms = true;
          this.#isCommaAllowed = true;
        }
        this.#advancePosition(done, reader.at);
        done = reader.at;
      }
    } catch (error) {
      if (error instanceof FormError) throw this.#formatError(error.at - done, error.message, done);
      if (error instanceof FieldError) throw this.#formatError(0, error.message);
      if (!(error instanceof IncompleteForm)) throw error;
    }
    this.#text = this.#text.slice(done);
    this.#nextNewlineOffset = -1;
    this.#minRetryLength = 2 * this.#text.length;
  }

  /** Updates the line and column for the consumed text. */
  #advancePosition(from: number, to: number): void {
    while (this.#nextNewlineOffset < to) {
      if (this.#nextNewlineOffset >= from) {
        this.#line++;
        this.#column = 1;
        from = this.#nextNewlineOffset + 1;
      }
      const next = this.#text.indexOf('\n', from);
      this.#nextNewlineOffset = next < 0 ? Infinity : next;
    }
    this.#column += to - from;
  }

  /** Builds an error located `offset` characters after the consumed text, which ends at `done`. */
  #formatError(offset: number, message: string, done = 0): HistoryFormatError {
    this.#advancePosition(done, done + offset);
    return new HistoryFormatError(this.options.file, this.#line, this.#column, message);
  }
}
