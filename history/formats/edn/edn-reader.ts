/**
 * A strict, incremental reader for EDN as Clojure prints it.
 *
 * If the text ends inside a form, the reader throws `IncompleteForm`, and the caller retries from the start of that form
 * with more text. Forms are small and chunks are large, so little is read twice. A number, symbol or keyword at the
 * very end of the text is also incomplete, because it may continue.
 *
 * Numbers are exact: an integer too large for a double, a ratio, a decimal or an integral float stays distinct from
 * every other value (`kind: 'exact'`).
 */

import { MAX_NESTING } from '../../limits.ts';
import { findDuplicateKey, comparisonKey, qualifyKey, type Edn } from './edn-value.ts';
import { MAX_WORD_LENGTH, WordCache } from './edn-words.ts';
import { FormError, IncompleteForm, type FormReader } from '../form-reader.ts';
import { addToHash } from '../json/texts.ts';
import { parseNumber } from './edn-number.ts';

/** The op itself is one level. */
const MAX_DEPTH = MAX_NESTING + 1;
const CLOSING_BRACKETS: { readonly [opener: string]: string } = { '(': ')', '[': ']', '{': '}' };
const NAMED_CHARS: { readonly [name: string]: string } = {
  newline: '\n',
  space: ' ',
  tab: '\t',
  return: '\r',
  backspace: '\b',
  formfeed: '\f',
};
const ESCAPES: { readonly [letter: string]: string } = {
  t: '\t',
  r: '\r',
  n: '\n',
  b: '\b',
  f: '\f',
  '\\': '\\',
  '"': '"',
};

/** Stands for the character after the text. It is no delimiter, because a token there may continue in the next chunk. */
const END = 2 ** 16;
const SPACE = 32;
const QUOTE = 34;
const HASH_SIGN = 35;
const COMMA = 44;
const ZERO = 48;
const NINE = 57;
const COLON = 58;
const SEMICOLON = 59;
const BACKSLASH = 92;
/** More digits could exceed 2^53. */
const MAX_DIGITS = 15;
/** Characters that end a keyword, a symbol or a number. */
const TOKEN_DELIMITERS = new Uint8Array(END + 1);
for (const char of ' \n,\r\t\f()[]{}";\\') TOKEN_DELIMITERS[char.charCodeAt(0)] = 1;

const wordCache = new WordCache();

export class EdnReader implements FormReader<Edn> {
  readonly #text: string;
  readonly #isLastChunk: boolean;
  at: number;

  /** `isLastChunk` means that no more text follows. */
  constructor(text: string, at: number, isLastChunk: boolean) {
    this.#text = text;
    this.at = at;
    this.#isLastChunk = isLastChunk;
  }

  peekCharacter(): string | undefined {
    this.#skipBlanks(0);
    return this.#text[this.at];
  }

  /** Skips whitespace, comments and discarded forms. Returns the next character code, or `END`. */
  #skipBlanks(depth: number): number {
    const text = this.#text;
    for (;;) {
      const code = codeAt(text, this.at);
      if (isBlank(code)) this.at++;
      else if (code === SEMICOLON) {
        const end = text.indexOf('\n', this.at);
        if (end < 0 && !this.#isLastChunk) throw new IncompleteForm();
        this.at = end < 0 ? text.length : end + 1;
      } else if (code === HASH_SIGN) {
        const second = text[this.at + 1];
        if (second === undefined && !this.#isLastChunk) throw new IncompleteForm();
        if (second !== '_') return code;
        this.at += 2;
        this.form(depth + 1);
      } else return code;
    }
  }

  form(depth = 0): Edn {
    if (depth > MAX_DEPTH) throw new FormError(this.at, `expected at most ${MAX_NESTING} levels of nesting`);
    const code = this.#skipBlanks(depth);
    const cached = code === COLON || code === QUOTE ? this.#readCachedWord(code) : undefined;
    if (cached !== undefined) return cached;
    const start = this.at;
    const char = this.#text[start];
    if (char === undefined) return this.#throwAtEnd(start, 'a value');
    switch (char) {
      case '[':
      case '(':
        return this.#readItems(char, depth);
      case '{':
        return this.#readMap(depth);
      case '"':
        return this.#readString();
      case '\\':
        return this.#readCharacter();
      case '#':
        return this.#readDispatchForm(depth);
      case '^':
        this.at++;
        this.form(depth + 1); // skip metadata
        return this.form(depth + 1);
      case ')':
      case ']':
      case '}':
        throw new FormError(start, `expected a value, but found ${char}`);
      default:
        return this.#parseAtom(this.#readToken());
    }
  }

  /** Fast path that appends short, space-separated integers to `items`. Stops at anything else. */
  #readIntegers(items: Edn[]): void {
    const text = this.#text;
    for (let start = this.at; ; start = this.at + 1) {
      let value = 0;
      let at = start;
      let code = codeAt(text, at);
      for (; code >= ZERO && code <= NINE; code = codeAt(text, ++at)) value = value * 10 + (code - ZERO);
      const digits = at - start;
      const isPlain = digits > 0 && digits <= MAX_DIGITS && (digits === 1 || text.charCodeAt(start) !== ZERO);
      if (!isPlain || TOKEN_DELIMITERS[code] !== 1) return;
      items.push(value);
      this.at = at;
      if (code !== SPACE) return;
    }
  }

  /** Fast path for short keywords and strings, using a cache. Returns undefined without advancing otherwise. */
  #readCachedWord(first: number): Edn | undefined {
    const text = this.#text;
    const start = this.at;
    let at = start + 1;
    let hash = first;
    let code = codeAt(text, at);
    while (first === QUOTE ? code !== QUOTE && code !== BACKSLASH : TOKEN_DELIMITERS[code] === 0) {
      if (at - start > MAX_WORD_LENGTH) return undefined;
      hash = addToHash(hash, code);
      code = codeAt(text, ++at);
    }
    if (first === QUOTE && code !== QUOTE) return undefined;
    if (first === QUOTE) at++;
    const cached = wordCache.find(text, start, at, hash);
    if (cached !== undefined) {
      this.at = at;
      return cached;
    }
    const value = first === QUOTE ? this.#readString() : this.#parseAtom(this.#readToken());
    wordCache.store(text.slice(start, at), hash, value);
    return value;
  }

  #readItems(opener: string, depth: number): Edn[] {
    const start = this.at++;
    const items: Edn[] = [];
    const closer = CLOSING_BRACKETS[opener]!;
    const end = closer.charCodeAt(0);
    for (;;) {
      const code = this.#skipBlanks(depth);
      if (code === end) {
        this.at++;
        return items;
      }
      if (code === END) return this.#throwAtEnd(start, `${closer} for this ${opener}`);
      const before = items.length;
      if (code >= ZERO && code <= NINE) this.#readIntegers(items);
      if (items.length === before) items.push(this.form(depth + 1));
    }
  }

  #readMap(depth: number, namespace?: string): Edn {
    const start = this.at;
    const items = this.#readItems('{', depth);
    if (items.length % 2 > 0) throw new FormError(start, 'expected a value for each key of this map');
    if (namespace !== undefined)
      for (let i = 0; i < items.length; i += 2) items[i] = qualifyKey(namespace, items[i]!);
    const duplicate = findDuplicateKey(items);
    if (duplicate !== undefined)
      throw new FormError(start, `expected each key of this map once, but ${duplicate} is repeated`);
    return { kind: 'map', items };
  }

  #readDispatchForm(depth: number): Edn {
    const start = this.at++;
    const char = this.#text[this.at];
    if (char === undefined) return this.#throwAtEnd(start, 'a form after #');
    if (char === '{') {
      const items = this.#readItems('{', depth);
      const seen = new Set(items.map(comparisonKey));
      if (seen.size < items.length) throw new FormError(start, 'expected each member of this set once');
      return { kind: 'set', items };
    }
    if (char === '#') {
      this.at++;
      const name = this.#readToken();
      if (name === 'NaN' || name === 'Inf' || name === '-Inf')
        return { kind: 'exact', type: 'float', text: name };
      throw new FormError(start, `expected ##NaN, ##Inf or ##-Inf, but found ##${name}`);
    }
    const tag = this.#readToken();
    if (tag.startsWith(':')) {
      this.#skipBlanks(depth);
      if (this.#text[this.at] !== '{') {
        if (this.at >= this.#text.length) return this.#throwAtEnd(start, `a map after #${tag}`);
        throw new FormError(start, `expected a map after #${tag}`);
      }
      return this.#readMap(depth, tag.slice(1));
    }
    if (!/^[\p{L}]/u.test(tag))
      throw new FormError(start, `expected a tag after #, but found ${tag || char}`);
    return { kind: 'tagged', tag, value: this.form(depth + 1) };
  }

  #readString(): string {
    const start = this.at++;
    let value = '';
    let from = this.at;
    for (;;) {
      const char = this.#text[this.at];
      if (char === undefined) return this.#throwAtEnd(start, '" at the end of this string');
      if (char === '"') {
        value += this.#text.slice(from, this.at++);
        return value;
      }
      if (char !== '\\') {
        this.at++;
        continue;
      }
      value += this.#text.slice(from, this.at) + this.#readEscape();
      from = this.at;
    }
  }

  #readEscape(): string {
    const start = this.at;
    const letter = this.#text[start + 1];
    if (letter === undefined) return this.#throwAtEnd(start, 'an escape');
    if (letter === 'u') {
      const digits = this.#text.slice(start + 2, start + 6);
      if (digits.length < 4) return this.#throwAtEnd(start, 'four hexadecimal digits after \\u');
      if (!/^[0-9a-fA-F]{4}$/.test(digits))
        throw new FormError(start, 'expected four hexadecimal digits after \\u');
      this.at = start + 6;
      return String.fromCharCode(Number.parseInt(digits, 16));
    }
    const char = ESCAPES[letter];
    if (char === undefined)
      throw new FormError(start, `expected \\t, \\r, \\n, \\b, \\f, \\\\, \\" or \\u, but found \\${letter}`);
    this.at = start + 2;
    return char;
  }

  #readCharacter(): Edn {
    const start = this.at++;
    const first = this.#text.codePointAt(this.at);
    if (first === undefined) return this.#throwAtEnd(start, 'a character after \\');
    const symbol = String.fromCodePoint(first);
    this.at += symbol.length;
    const name = symbol + this.#readToken();
    const code = /^(?:u([0-9a-fA-F]{4})|o([0-3]?[0-7]{1,2}))$/.exec(name);
    const text = code
      ? String.fromCharCode(
          code[1] === undefined ? Number.parseInt(code[2]!, 8) : Number.parseInt(code[1], 16),
        )
      : name === symbol
        ? name
        : Object.hasOwn(NAMED_CHARS, name)
          ? NAMED_CHARS[name]
          : undefined;
    if (text === undefined)
      throw new FormError(start, `expected a character such as \\a or \\newline, but found \\${name}`);
    return { kind: 'exact', type: 'char', text };
  }

  /** Reads up to the next delimiter. */
  #readToken(): string {
    const start = this.at;
    while (this.at < this.#text.length && TOKEN_DELIMITERS[this.#text.charCodeAt(this.at)] === 0) this.at++;
    if (this.at >= this.#text.length && !this.#isLastChunk) throw new IncompleteForm();
    return this.#text.slice(start, this.at);
  }

  #parseAtom(token: string): Edn {
    const start = this.at - token.length;
    if (token === 'nil') return null;
    if (token === 'true') return true;
    if (token === 'false') return false;
    if (token.startsWith(':')) {
      if (!/^:[^:/@`~'](?:[^@`~]*[^:@`~])?$/u.test(token))
        throw new FormError(start, `expected a keyword, but found ${token}`);
      return { kind: 'keyword', name: token.slice(1) };
    }
    if (/^[+-]?\d/.test(token)) return parseNumber(token, start);
    if (token === '' || /^[@`~']/.test(token))
      throw new FormError(start, `expected a value, but found ${this.#text[start]}`);
    return { kind: 'exact', type: 'symbol', text: token };
  }

  #throwAtEnd(start: number, expected: string): never {
    if (!this.#isLastChunk) throw new IncompleteForm();
    throw new FormError(start, `expected ${expected}, but the history ends`);
  }
}

/** One read past the end, which gives NaN, would make V8 compile slower code for all reads. */
function codeAt(text: string, at: number): number {
  return at < text.length ? text.charCodeAt(at) : END;
}

function isBlank(code: number): boolean {
  return code === 32 || code === 10 || code === COMMA || code === 13 || code === 9 || code === 12;
}
