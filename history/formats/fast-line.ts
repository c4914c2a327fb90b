/**
 * Fast path that parses ops directly from bytes. Handles the form in which Faultline writes nearly all lines: fields in
 * the writer's order, plain ASCII strings, integers of up to 15 digits, and nested arrays of these. Also accepts
 * integer keys, which third-party histories use. Any other line returns `undefined` and falls back to the full parser.
 * Every line accepted here is parsed identically by the full parser.
 */
import type { Json, Op, OpType, ProcessId } from '../op.ts';
import { opOf } from './op-of.ts';
import { mix, ShortTexts, Texts } from './texts.ts';

const QUOTE = 34;
const COMMA = 44;
const MINUS = 45;
const ZERO = 48;
const NINE = 57;
const OPEN = 91;
const BACKSLASH = 92;
const CLOSE = 93;
const END = 125;
/** Bytes that need no escaping in a string. */
const PLAIN = Uint8Array.from({ length: 256 }, (_, byte) =>
  byte >= 32 && byte < 127 && byte !== QUOTE && byte !== BACKSLASH ? 1 : 0,
);
/** More digits could exceed 2^53. */
const MAX_DIGITS = 15;
/** Deep enough for a transaction: an array of steps that contain arrays. */
const MAX_DEPTH = 4;

/**
 * A fixed part of a line, compared eight bytes at a time as doubles. Distinct sequences of eight ASCII characters are
 * never equal as doubles.
 */
class Literal {
  readonly length: number;
  readonly first: number;
  /** The offset of the last eight bytes, which may overlap the first eight. */
  readonly tail: number;
  readonly last: number;

  /** `text` must be 8 to 16 ASCII characters. */
  constructor(text: string) {
    const bytes = Buffer.from(text);
    this.length = bytes.length;
    this.first = bytes.readDoubleLE(0);
    this.tail = bytes.length - 8;
    this.last = bytes.readDoubleLE(this.tail);
  }
}

const INDEX = new Literal('{"index":');
const TIME = new Literal(',"time":');
const PROCESS = new Literal(',"process":');
const TYPE = new Literal(',"type":"');
const TYPES: readonly (readonly [OpType, Literal])[] = (['invoke', 'ok', 'fail', 'info'] as const).map(
  (type) => [type, new Literal(`${type}","f":"`)],
);
const KEY = new Literal(',"key":"');
/** The prefix of a non-string key, too short for an eight-byte comparison. */
const BARE_KEY = Buffer.from(',"key":');
const BARE_KEY_FIRST = BARE_KEY.readInt32LE(0);
const BARE_KEY_TAIL = BARE_KEY.length - 4;
const BARE_KEY_LAST = BARE_KEY.readInt32LE(BARE_KEY_TAIL);
const VALUE = new Literal(',"value":');
const NODE = new Literal(',"node":"');
const ERROR = new Literal(',"error":"');
const WORDS: readonly (readonly [Json, Uint8Array])[] = ([null, true, false] as const).map((word) => [
  word,
  Buffer.from(String(word)),
]);

/** Signals unsupported input with a flag, because exceptions are slow. */
export class FastLine {
  readonly #texts = new Texts();
  readonly #short = new ShortTexts();
  #buffer: Buffer = Buffer.alloc(0);
  #view: DataView = new DataView(new ArrayBuffer(0));
  #length = 0;
  #at = 0;
  #other = false;
  /** Whether the last op read had a numeric key. */
  hasNumberKey = false;

  /** Sets the buffer to read from. The caller may refill the buffer later. */
  open(buffer: Buffer): void {
    if (buffer === this.#buffer) return;
    this.#buffer = buffer;
    this.#view = new DataView(buffer.buffer, buffer.byteOffset, buffer.length);
    this.#length = buffer.length;
  }

  /** The end offset of the last op read. */
  get end(): number {
    return this.#at;
  }

  /** Parses the op that starts at `from`, ignoring whatever follows. */
  read(from: number): Op | undefined {
    const view = this.#view;
    const end = this.#length;
    this.#other = false;
    this.hasNumberKey = false;
    if (!isAt(INDEX, view, end, from)) return undefined;
    const index = this.#integer(from + INDEX.length);
    if (!isAt(TIME, view, end, this.#at)) return undefined;
    const time = this.#integer(this.#at + TIME.length);
    if (!isAt(PROCESS, view, end, this.#at)) return undefined;
    const process = this.#process(this.#at + PROCESS.length);
    if (!isAt(TYPE, view, end, this.#at)) return undefined;
    const type = this.#type(this.#at + TYPE.length);
    if (type === undefined) return undefined;
    const f = this.#text(this.#at);
    const key = isAt(KEY, view, end, this.#at)
      ? this.#text(this.#at + KEY.length)
      : this.#numberKey(this.#at);
    const value = isAt(VALUE, view, end, this.#at) ? this.#value(this.#at + VALUE.length) : undefined;
    const node = isAt(NODE, view, end, this.#at) ? this.#text(this.#at + NODE.length) : undefined;
    const error = isAt(ERROR, view, end, this.#at) ? this.#text(this.#at + ERROR.length) : undefined;
    if (this.#other || this.#buffer[this.#at++] !== END) return undefined;
    return opOf(index, time, process, type, f, key, value, node, error);
  }

  /** Reads the type and the following field name. */
  #type(at: number): OpType | undefined {
    for (const [type, literal] of TYPES) {
      if (!isAt(literal, this.#view, this.#length, at)) continue;
      this.#at = at + literal.length;
      return type;
    }
    return undefined;
  }

  #integer(from: number): number {
    const buffer = this.#buffer;
    const negative = buffer[from] === MINUS;
    const start = negative ? from + 1 : from;
    let at = start;
    let value = 0;
    for (; at + 4 <= this.#length; at += 4) {
      const four = this.#view.getInt32(at, true);
      if (!areDigits(four)) break;
      value = value * 10_000 + numberOf(four);
    }
    for (let byte = buffer[at]!; byte >= ZERO && byte <= NINE; byte = buffer[++at]!)
      value = value * 10 + (byte - ZERO);
    const digits = at - start;
    // Reject leading zeros and -0.
    if (digits === 0 || digits > MAX_DIGITS || (buffer[start] === ZERO && (digits > 1 || negative)))
      this.#other = true;
    this.#at = at;
    return negative ? -value : value;
  }

  #process(at: number): ProcessId {
    return this.#buffer[at] === QUOTE ? this.#text(at + 1) : this.#integer(at);
  }

  #numberKey(at: number): string | undefined {
    const view = this.#view;
    if (at + BARE_KEY.length > this.#length || view.getInt32(at, true) !== BARE_KEY_FIRST) return undefined;
    if (view.getInt32(at + BARE_KEY_TAIL, true) !== BARE_KEY_LAST) return undefined;
    this.hasNumberKey = true;
    return String(this.#integer(at + BARE_KEY.length));
  }

  /** Reads a string and consumes its closing quote. */
  #text(start: number): string {
    const known = this.#short.find(this.#view, this.#length, start);
    if (known === undefined) return this.#otherText(start);
    this.#at = start + known.length + 1;
    return known;
  }

  #otherText(start: number): string {
    const buffer = this.#buffer;
    let at = start;
    let hash = 0;
    let byte = buffer[at]!;
    for (; PLAIN[byte] === 1; byte = buffer[++at]!) hash = mix(hash, byte);
    this.#at = at + 1;
    if (byte !== QUOTE) {
      this.#other = true;
      return '';
    }
    if (!this.#short.wants) return this.#texts.of(buffer, start, at, hash);
    const text = buffer.toString('latin1', start, at);
    this.#short.keep(text);
    return text;
  }

  #value(at: number, depth = 0): Json {
    const byte = this.#buffer[at]!;
    if (byte === QUOTE) return this.#text(at + 1);
    if (byte === MINUS || (byte >= ZERO && byte <= NINE)) return this.#integer(at);
    return byte === OPEN && depth < MAX_DEPTH ? this.#list(at, depth + 1) : this.#word(at);
  }

  #word(from: number): Json {
    const buffer = this.#buffer;
    for (const [word, bytes] of WORDS) {
      let i = 0;
      while (i < bytes.length && buffer[from + i] === bytes[i]) i++;
      if (i < bytes.length) continue;
      this.#at = from + i;
      return word;
    }
    this.#other = true;
    return null;
  }

  #list(from: number, depth: number): Json {
    const buffer = this.#buffer;
    const items: Json[] = [];
    this.#at = from + 1;
    if (buffer[this.#at] === CLOSE) {
      this.#at++;
      return items;
    }
    while (!this.#other) {
      items.push(this.#value(this.#at, depth));
      const byte = buffer[this.#at++];
      if (byte === CLOSE) break;
      if (byte !== COMMA) this.#other = true;
    }
    return items;
  }
}

/** Whether four little-endian bytes are all ASCII digits. */
function areDigits(bytes: number): boolean {
  // A digit's high nibble is 3, and stays 3 after adding 6.
  return (bytes & 0xf0f0f0f0) === 0x30303030 && ((bytes + 0x06060606) & 0xf0f0f0f0) === 0x30303030;
}

function numberOf(digits: number): number {
  const pairs = (Math.imul(digits & 0x0f0f0f0f, 10 * 256 + 1) >>> 8) & 0x00ff00ff;
  return Math.imul(pairs, 100 * 65_536 + 1) >>> 16;
}

/** `end` is the length of the view, passed in because reading it from the view is slow. */
function isAt({ length, first, tail, last }: Literal, view: DataView, end: number, at: number): boolean {
  return (
    at + length <= end && view.getFloat64(at, true) === first && view.getFloat64(at + tail, true) === last
  );
}
