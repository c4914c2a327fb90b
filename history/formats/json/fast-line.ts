/**
 * Parses the usual lines of a JSON Lines history directly from bytes: the members of `Op` in any order, with plain ASCII
 * strings, integers of up to 15 digits, and nested arrays and objects of these. A space may follow each comma and colon. Any other
 * line is left to the full parser, which returns the same op for every line that is accepted here.
 */
import type { Json, Op, OpType, ProcessId } from '../../op.ts';
import type { KeyNames } from '../key-names.ts';
import { isPlaceholder, isPlainName } from '../op-maker.ts';
import { intern, createOp } from '../op-of.ts';
import { CachedStringReader } from './texts.ts';

/** The index or time of an op whose line has none. */
export const ABSENT_NUMBER = -1;

const NEWLINE = 10;
const CARRIAGE_RETURN = 13;
const SPACE = 32;
const QUOTE = 34;
const COMMA = 44;
const MINUS = 45;
const ZERO = 48;
const NINE = 57;
const COLON = 58;
const OPEN_BRACKET = 91;
const CLOSE_BRACKET = 93;
const OPEN_BRACE = 123;
const CLOSE_BRACE = 125;
/** More digits could exceed 2^53. */
const MAX_DIGITS = 15;
/** Deep enough for a transaction: an array of steps that contain arrays. */
const MAX_DEPTH = 4;
/** The parser reads several bytes at once, so it can look this far past the end of a line. */
const LOOKAHEAD_BYTES = 16;

/** Returns four characters as a little-endian integer. */
const fourCharCode = (text: string): number => Buffer.from(text).readInt32LE();

// The first and the last four bytes of each member's name, with its quotes and colon.
const INDEX = fourCharCode('"ind');
const INDEX_END = fourCharCode('ex":');
const TIME = fourCharCode('"tim');
const TIME_END = fourCharCode('me":');
const PROCESS = fourCharCode('"pro');
const PROCESS_MIDDLE = fourCharCode('cess');
const PROCESS_END = fourCharCode('ss":');
const TYPE = fourCharCode('"typ');
const TYPE_END = fourCharCode('pe":');
const F_FIELD_CODE = fourCharCode('"f":');
const KEY = fourCharCode('"key');
const KEY_END = fourCharCode('ey":');
const VALUE = fourCharCode('"val');
const VALUE_END = fourCharCode('ue":');
const NODE = fourCharCode('"nod');
const NODE_END = fourCharCode('de":');
const ERROR = fourCharCode('"err');
const ERROR_END = fourCharCode('or":');
const INVOKE = fourCharCode('"inv');
const INVOKE_END = fourCharCode('oke"');
const OK_STRING_CODE = fourCharCode('"ok"');
const FAIL = fourCharCode('"fai');
const FAIL_END = fourCharCode('ail"');
const INFO = fourCharCode('"inf');
const INFO_END = fourCharCode('nfo"');
const NULL = fourCharCode('null');
const TRUE = fourCharCode('true');
const FALSE = fourCharCode('fals');
const FALSE_END = fourCharCode('alse');

/**
 * The fast parser for one line. Returns undefined for unsupported input instead of throwing, because exceptions are
 * slow.
 */
export class FastLineParser {
  /** The offset after the line of the last op read. */
  end = 0;
  readonly #keyNames: KeyNames | undefined;
  readonly #names: CachedStringReader;
  readonly #keys = new CachedStringReader(15);
  readonly #values = new CachedStringReader(13);
  /** Rejects tags such as `#tagged`, which can change the op's key, and the name that an assignment would not create. */
  readonly #memberNames = new CachedStringReader(9, (text) =>
    text.startsWith('#') || text === '__proto__' ? undefined : text,
  );
  #buffer: Buffer = Buffer.alloc(0);
  #view: DataView = new DataView(new ArrayBuffer(0));
  /** Lines that start before this offset end at least `LOOKAHEAD_BYTES` bytes before the end of the buffer. */
  #limit = 0;
  readonly #dropsPlaceholders: boolean;

  /** With `keyNames`, lines are read as another tool's, like `OpMaker` does. Otherwise they are taken literally. */
  constructor(keyNames?: KeyNames, keepsNull = false) {
    this.#dropsPlaceholders = keyNames !== undefined && !keepsNull;
    this.#keyNames = keyNames;
    this.#names = new CachedStringReader(9, (text) =>
      !keyNames || isPlainName(text) ? intern(text) : undefined,
    );
  }

  setBuffer(buffer: Buffer): void {
    this.#buffer = buffer;
    this.#view = new DataView(buffer.buffer, buffer.byteOffset, buffer.length);
    this.#limit = buffer.length > LOOKAHEAD_BYTES ? buffer.lastIndexOf(NEWLINE, -LOOKAHEAD_BYTES - 1) : 0;
  }

  /** Parses the line that starts at `from`. */
  read(from: number): Op | undefined {
    const buffer = this.#buffer;
    const view = this.#view;
    if (from >= this.#limit || buffer[from] !== OPEN_BRACE) return undefined;
    let index = ABSENT_NUMBER;
    let time = ABSENT_NUMBER;
    let process: ProcessId | undefined;
    let type: OpType | undefined;
    let f: string | undefined;
    let key: string | undefined;
    let value: Json | undefined;
    let node: string | undefined;
    let error: string | undefined;
    let at = from;
    do {
      at = skipSpace(buffer, at + 1);
      const name = view.getInt32(at, true);
      // Each branch rejects a duplicate member, and returns undefined if the member's value is not supported.
      if (name === INDEX && index < 0 && view.getInt32(at + 4, true) === INDEX_END) {
        if ((index = this.#readNatural(skipSpace(buffer, at + 8))) < 0) return undefined;
      } else if (name === TIME && time < 0 && view.getInt32(at + 3, true) === TIME_END) {
        if ((time = this.#readNatural(skipSpace(buffer, at + 7))) < 0) return undefined;
      } else if (name === PROCESS && process === undefined) {
        if ((process = this.#readProcess(at)) === undefined) return undefined;
      } else if (name === TYPE && type === undefined && view.getInt32(at + 3, true) === TYPE_END) {
        if ((type = this.#readType(skipSpace(buffer, at + 7))) === undefined) return undefined;
      } else if (name === F_FIELD_CODE && f === undefined) {
        if ((f = this.#readText(this.#names, skipSpace(buffer, at + 4))) === undefined) return undefined;
      } else if (name === KEY && key === undefined && view.getInt32(at + 2, true) === KEY_END) {
        if ((key = this.#readKey(skipSpace(buffer, at + 6))) === undefined) return undefined;
      } else if (name === VALUE && value === undefined && view.getInt32(at + 4, true) === VALUE_END) {
        if ((value = this.#readValue(skipSpace(buffer, at + 8), 0)) === undefined) return undefined;
      } else if (name === NODE && node === undefined && view.getInt32(at + 3, true) === NODE_END) {
        if ((node = this.#readText(this.#names, skipSpace(buffer, at + 7))) === undefined) return undefined;
      } else if (name === ERROR && error === undefined && view.getInt32(at + 4, true) === ERROR_END) {
        if ((error = this.#readText(this.#names, skipSpace(buffer, at + 8))) === undefined) return undefined;
      } else return undefined;
      at = this.end;
    } while (buffer[at] === COMMA);
    if (buffer[at++] !== CLOSE_BRACE || process === undefined || type === undefined || f === undefined)
      return undefined;
    if (buffer[at] === CARRIAGE_RETURN) at++;
    if (buffer[at] !== NEWLINE) return undefined;
    this.end = at + 1;
    if (this.#dropsPlaceholders && value === null && isPlaceholder(type, f)) value = undefined;
    return createOp(index, time, process, type, f, key, value, node, error);
  }

  /** Returns -1 unless a non-negative integer starts at `from`. */
  #readNatural(from: number): number {
    const buffer = this.#buffer;
    let at = from;
    let value = 0;
    for (let four; areDigits((four = this.#view.getInt32(at, true))); at += 4)
      value = value * 10_000 + parseFourDigits(four);
    for (let byte = buffer[at]!; byte >= ZERO && byte <= NINE; byte = buffer[++at]!)
      value = value * 10 + (byte - ZERO);
    this.end = at;
    const digits = at - from;
    return digits === 0 || digits > MAX_DIGITS || (digits > 1 && buffer[from] === ZERO) ? -1 : value;
  }

  /** `at` is the offset of the member's name. */
  #readProcess(at: number): ProcessId | undefined {
    const view = this.#view;
    if (view.getInt32(at + 4, true) !== PROCESS_MIDDLE || view.getInt32(at + 6, true) !== PROCESS_END)
      return undefined;
    const from = skipSpace(this.#buffer, at + 10);
    if (this.#buffer[from] === QUOTE) return this.#readText(this.#names, from);
    const process = this.#readNatural(from);
    return process < 0 ? undefined : process;
  }

  #readType(at: number): OpType | undefined {
    const view = this.#view;
    const start = view.getInt32(at, true);
    if (start === INVOKE) {
      this.end = at + 8;
      return view.getInt32(at + 4, true) === INVOKE_END ? 'invoke' : undefined;
    }
    this.end = start === OK_STRING_CODE ? at + 4 : at + 6;
    if (start === OK_STRING_CODE) return 'ok';
    const end = view.getInt32(at + 2, true);
    return start === FAIL && end === FAIL_END
      ? 'fail'
      : start === INFO && end === INFO_END
        ? 'info'
        : undefined;
  }

  #readText(texts: CachedStringReader, at: number): string | undefined {
    if (this.#buffer[at] !== QUOTE) return undefined;
    const text = texts.read(this.#buffer, this.#view, at + 1);
    this.end = texts.end;
    return text;
  }

  #readKey(at: number): string | undefined {
    const names = this.#keyNames;
    if (this.#buffer[at] !== QUOTE) {
      const number = this.#readNatural(at);
      return number < 0 ? undefined : names?.nameFor(number);
    }
    const key = this.#readText(this.#keys, at);
    return key !== undefined && names !== undefined && (this.#keys.isNew || names.hasRenamedText)
      ? names.nameFor(key)
      : key;
  }

  #readValue(at: number, depth: number): Json | undefined {
    const byte = this.#buffer[at]!;
    if (byte === QUOTE) return this.#readText(this.#values, at);
    if (byte === OPEN_BRACKET) return depth < MAX_DEPTH ? this.#readList(at, depth + 1) : undefined;
    if (byte === OPEN_BRACE) return depth < MAX_DEPTH ? this.#readObject(at, depth + 1) : undefined;
    if (byte <= NINE) {
      const number = this.#readNatural(byte === MINUS ? at + 1 : at);
      return byte !== MINUS ? (number < 0 ? undefined : number) : number > 0 ? -number : undefined;
    }
    const start = this.#view.getInt32(at, true);
    this.end = start === FALSE ? at + 5 : at + 4;
    if (start === NULL) return null;
    if (start === TRUE) return true;
    return start === FALSE && this.#view.getInt32(at + 1, true) === FALSE_END ? false : undefined;
  }

  /** Literals for up to three items, because an array that grows by `push` reserves room for 17. */
  #readList(from: number, depth: number): Json | undefined {
    const buffer = this.#buffer;
    if (buffer[from + 1] === CLOSE_BRACKET) {
      this.end = from + 2;
      return [];
    }
    const first = this.#readValue(from + 1, depth);
    if (first === undefined) return undefined;
    if (buffer[this.end] !== COMMA) return this.#closeArray([first]);
    const second = this.#readValue(skipSpace(buffer, this.end + 1), depth);
    if (second === undefined) return undefined;
    if (buffer[this.end] !== COMMA) return this.#closeArray([first, second]);
    const third = this.#readValue(skipSpace(buffer, this.end + 1), depth);
    if (third === undefined) return undefined;
    const items = [first, second, third];
    while (buffer[this.end] === COMMA) {
      const item = this.#readValue(skipSpace(buffer, this.end + 1), depth);
      if (item === undefined) return undefined;
      items.push(item);
    }
    return this.#closeArray(items);
  }

  #readObject(from: number, depth: number): Json | undefined {
    const buffer = this.#buffer;
    const object: { [name: string]: Json } = {};
    if (buffer[from + 1] === CLOSE_BRACE) {
      this.end = from + 2;
      return object;
    }
    this.end = from;
    do {
      const name = this.#readText(this.#memberNames, skipSpace(buffer, this.end + 1));
      if (name === undefined || buffer[this.end] !== COLON || Object.hasOwn(object, name)) return undefined;
      const value = this.#readValue(skipSpace(buffer, this.end + 1), depth);
      if (value === undefined) return undefined;
      object[name] = value;
    } while (buffer[this.end] === COMMA);
    return buffer[this.end++] === CLOSE_BRACE ? object : undefined;
  }

  #closeArray(items: Json): Json | undefined {
    return this.#buffer[this.end++] === CLOSE_BRACKET ? items : undefined;
  }
}

function skipSpace(buffer: Buffer, at: number): number {
  return buffer[at] === SPACE ? at + 1 : at;
}

/** Whether four little-endian bytes are all ASCII digits. */
function areDigits(bytes: number): boolean {
  // A digit's high nibble is 3, and stays 3 after adding 6.
  return (bytes & 0xf0f0f0f0) === 0x30303030 && ((bytes + 0x06060606) & 0xf0f0f0f0) === 0x30303030;
}

function parseFourDigits(digits: number): number {
  const pairs = (Math.imul(digits & 0x0f0f0f0f, 10 * 256 + 1) >>> 8) & 0x00ff00ff;
  return Math.imul(pairs, 100 * 65_536 + 1) >>> 16;
}
