/**
 * An incremental JSON reader that preserves or rejects whatever `JSON.parse` would silently change. An integer too
 * large for a double becomes `{"#int": "…"}`, as for EDN. `-0`, fractions with too many digits and duplicate property
 * names are rejected.
 */
import { MAX_NESTING } from '../../limits.ts';
import type { Json } from '../../op.ts';
import { FormError, IncompleteForm, type FormReader } from '../form-reader.ts';

/** The op itself is one level. */
const MAX_DEPTH = MAX_NESTING + 1;
const QUOTE = 34;
const BACKSLASH = 92;
const COMMA = 44;
const ZERO = 48;
const NINE = 57;
const CLOSE_BRACKET = 93;
const CLOSE_BRACE = 125;
/** More digits could exceed 2^53. */
const MAX_DIGITS = 15;
const NUMBER_PATTERN = /-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?/y;
const INTEGER_PATTERN = /^-?\d+$/;
const WORD_PATTERN = /[\w$+.-]+/y;
const LITERALS: { readonly [word: string]: Json } = { true: true, false: false, null: null };
/** Hints for literals from other languages that are invalid in JSON. */
const NON_JSON_LITERAL_HINTS: { readonly [word: string]: string } = {
  True: 'this is Python syntax: write the history with json.dumps',
  False: 'this is Python syntax: write the history with json.dumps',
  None: 'this is Python syntax: write the history with json.dumps',
  NaN: 'JSON has no such number: write null or a string',
  Infinity: 'JSON has no such number: write null or a string',
  undefined: 'JSON has no such value: write null',
};

export class JsonReader implements FormReader<Json> {
  readonly #text: string;
  readonly #isLastChunk: boolean;
  at: number;
  /** If given, it gets the offsets of the objects in a list inside a form, such as the records in a wrapper. */
  starts: WeakMap<object, number> | undefined;

  /** `isLastChunk` means that no more text follows. */
  constructor(text: string, at: number, isLastChunk: boolean) {
    this.#text = text;
    this.at = at;
    this.#isLastChunk = isLastChunk;
  }

  peekCharacter(): string | undefined {
    while (isBlank(this.#text.charCodeAt(this.at))) this.at++;
    return this.#text[this.at];
  }

  form(depth = 0): Json {
    const char = this.peekCharacter();
    if (char === undefined) return this.#throwAtEnd(this.at, 'a value');
    if (depth > MAX_DEPTH) throw new FormError(this.at, `expected at most ${MAX_NESTING} levels of nesting`);
    if (char === '{') return this.#readObject(depth);
    if (char === '[') return this.#readList(depth);
    if (char === '"') return this.#readString();
    return char === '-' || (char >= '0' && char <= '9') ? this.#readNumber() : this.#readWord(char);
  }

  #readObject(depth: number): Json {
    const start = this.at++;
    const object: { [name: string]: Json } = {};
    if (depth === 2) this.starts?.set(object, start);
    for (let isFirst = true; !this.#isAtClosing('}', start, isFirst); isFirst = false) {
      const at = this.at;
      if (this.peekCharacter() !== '"') throw this.#unexpectedError('a name in quotes');
      const name = this.#readString();
      if (Object.hasOwn(object, name))
        throw new FormError(
          at,
          `expected each name of an object once, but ${JSON.stringify(name)} is repeated`,
        );
      if (this.peekCharacter() !== ':') throw this.#unexpectedError('a colon after this name');
      this.at++;
      const value = this.form(depth + 1);
      // A plain assignment would set the prototype instead of creating a property.
      if (name === '__proto__')
        Object.defineProperty(object, name, { value, enumerable: true, configurable: true, writable: true });
      else object[name] = value;
    }
    return object;
  }

  #readList(depth: number): Json {
    const start = this.at++;
    const items: Json[] = [];
    while (!this.#isAtClosing(']', start, items.length === 0)) items.push(this.form(depth + 1));
    return items;
  }

  /** Returns whether the array or object ends here. Otherwise consumes the required comma. */
  #isAtClosing(closer: string, start: number, isFirst: boolean): boolean {
    const char = this.peekCharacter();
    if (char === undefined) return this.#throwAtEnd(start, `${closer} for this ${this.#text[start]}`);
    if (char === closer) {
      this.at++;
      return true;
    }
    if (isFirst) return false;
    if (char !== ',') throw this.#unexpectedError(`a comma or ${closer}`);
    this.at++;
    if (this.peekCharacter() === undefined)
      return this.#throwAtEnd(start, `${closer} for this ${this.#text[start]}`);
    if (this.peekCharacter() === closer) throw this.#unexpectedError('a value after the comma');
    return false;
  }

  #readString(): string {
    const text = this.#text;
    const start = this.at;
    let at = start + 1;
    let isPlain = true;
    for (; at < text.length; at++) {
      const code = text.charCodeAt(at);
      if (code === QUOTE) break;
      if (code >= 32 && code !== BACKSLASH) continue;
      // `JSON.parse` below rejects control characters.
      isPlain = false;
      if (code === BACKSLASH) at++;
    }
    if (at >= text.length) return this.#throwAtEnd(start, '" at the end of this string');
    this.at = at + 1;
    if (isPlain) return text.slice(start + 1, at);
    try {
      return JSON.parse(text.slice(start, at + 1)) as string; // quoted JSON is always a string
    } catch {
      throw new FormError(start, 'expected a JSON string, with escapes such as \\n and \\u0041');
    }
  }

  #readNumber(): Json {
    const start = this.at;
    const small = this.#readSmallInteger();
    if (small !== undefined) return small;
    NUMBER_PATTERN.lastIndex = start;
    const token = NUMBER_PATTERN.exec(this.#text)?.[0];
    if (token === undefined) return this.#readWord('-');
    this.at += token.length;
    if (this.at === this.#text.length && !this.#isLastChunk) throw new IncompleteForm();
    const value = Number(token);
    if (INTEGER_PATTERN.test(token) && !Object.is(value, -0))
      return Number.isSafeInteger(value) ? value : { '#int': token };
    if (roundTripsAsDouble(token, value)) return value;
    throw new FormError(
      start,
      `expected a number that a double holds exactly, but found ${token}: write it as a string`,
    );
  }

  /** Fast path for short non-negative integers. Returns undefined without advancing for anything else. */
  #readSmallInteger(): number | undefined {
    const text = this.#text;
    let value = 0;
    let at = this.at;
    let code = text.charCodeAt(at);
    for (; code >= ZERO && code <= NINE; code = text.charCodeAt(++at)) value = value * 10 + (code - ZERO);
    const digits = at - this.at;
    if (digits === 0 || digits > MAX_DIGITS || (digits > 1 && text.charCodeAt(this.at) === ZERO))
      return undefined;
    if (code !== COMMA && code !== CLOSE_BRACKET && code !== CLOSE_BRACE) return undefined;
    this.at = at;
    return value;
  }

  #readWord(char: string): Json {
    const start = this.at;
    WORD_PATTERN.lastIndex = start;
    const word = WORD_PATTERN.exec(this.#text)?.[0] ?? char;
    this.at += word.length;
    if (this.at === this.#text.length && !this.#isLastChunk) throw new IncompleteForm();
    if (Object.hasOwn(LITERALS, word)) return LITERALS[word]!;
    const hint = Object.hasOwn(NON_JSON_LITERAL_HINTS, word) ? `; ${NON_JSON_LITERAL_HINTS[word]}` : '';
    throw new FormError(start, `expected a JSON value, but found ${word}${hint}`);
  }

  #unexpectedError(expected: string): Error {
    const char = this.peekCharacter();
    if (char === undefined && !this.#isLastChunk) return new IncompleteForm();
    const hint = char === "'" ? ': JSON has double quotes (Python writes it with json.dumps)' : '';
    return new FormError(this.at, `expected ${expected}, but found ${char ?? 'the end'}${hint}`);
  }

  #throwAtEnd(at: number, expected: string): never {
    if (!this.#isLastChunk) throw new IncompleteForm();
    throw new FormError(at, `expected ${expected}, but the text ends`);
  }
}

function isBlank(code: number): boolean {
  return code === 32 || code === 10 || code === 13 || code === 9;
}

/** Does the nearest double print as the same decimal number? */
function roundTripsAsDouble(token: string, value: number): boolean {
  if (!Number.isFinite(value) || Object.is(value, -0)) return false;
  if (Number.isInteger(value) && !Number.isSafeInteger(value)) return false;
  return normalizeDecimal(token) === normalizeDecimal(String(value));
}

/** Normalizes a number to its significant digits and a power of ten. */
function normalizeDecimal(token: string): string {
  const [, sign, integerPart, fraction = '', exponent = '0'] =
    /^(-?)(\d+)(?:\.(\d*))?(?:[eE]([+-]?\d+))?$/.exec(token) ?? [];
  const digits = `${integerPart}${fraction}`.replace(/^0+/, '');
  const significant = digits.replace(/0+$/, '');
  const power = Number(exponent) - fraction.length + digits.length - significant.length;
  return significant === '' ? '0' : `${sign}${significant}e${power}`;
}
