/**
 * Reads plain ASCII strings from JSON bytes, and reuses recent ones: functions and keys recur on every line, and written
 * values are read back. The cache has a fixed size.
 */
const QUOTE = 34;
const BACKSLASH = 92;
/** Bytes that need no escaping in a string. */
const IS_PLAIN_BYTE = Uint8Array.from({ length: 256 }, (_, byte) =>
  byte >= 32 && byte < 127 && byte !== QUOTE && byte !== BACKSLASH ? 1 : 0,
);
/** Longer strings rarely repeat. */
const MAX_CACHED_BYTES = 48;

const QUOTE_IN_EACH_BYTE = 0x22222222;
const LOW_BIT_OF_EACH_BYTE = 0x01010101;
const HIGH_BIT_OF_EACH_BYTE = 0x80808080 | 0;

/** Adds one byte to a hash. The initial hash is 0. */
export function addToHash(hash: number, byte: number): number {
  return Math.imul(hash ^ byte, 0x01000193);
}

export class CachedStringReader {
  /** The offset after the closing quote of the last string read. */
  end = 0;
  /** Whether the last string read was not in the cache. */
  isNew = false;
  readonly #hashShift: number;
  /**
   * Two integers per slot. A string of up to seven bytes fits in them with its closing quote, so a lookup needs no
   * string comparison. They are 0 for a longer string.
   */
  readonly #packedBytes: Int32Array;
  readonly #texts: string[];
  readonly #validateText: ((text: string) => string | undefined) | undefined;

  /** The cache has `2 ** bits` slots. `accept` can replace a new string with an equal one, or reject it. */
  constructor(bits: number, accept?: (text: string) => string | undefined) {
    this.#hashShift = 32 - bits;
    this.#packedBytes = new Int32Array(2 << bits);
    this.#texts = new Array<string>(1 << bits).fill('');
    this.#validateText = accept;
  }

  /**
   * Reads the string that starts at `from`, after its opening quote. Returns undefined unless the string is plain. The
   * buffer must have a line end, and 8 more bytes, after `from`.
   */
  read(buffer: Buffer, view: DataView, from: number): string | undefined {
    let low = view.getInt32(from, true);
    let high = 0;
    let length = 0;
    let quotes = quoteMask(low);
    if (quotes !== 0) low &= quotes ^ (quotes - 1);
    else {
      high = view.getInt32(from + 4, true);
      quotes = quoteMask(high);
      if (quotes === 0) return this.#readLongText(buffer, from);
      high &= quotes ^ (quotes - 1);
      length = 4;
    }
    length += (31 - Math.clz32(quotes & -quotes)) >> 3;
    this.end = from + length + 1;
    const bytes = this.#packedBytes;
    // A string can be in either slot of a pair, so two frequent strings with the same hash do not evict each other.
    const first = (Math.imul(low, 0x9e3779b1) + Math.imul(high, 0x85ebca77)) >>> this.#hashShift;
    const slot = bytes[2 * first] === low && bytes[2 * first + 1] === high ? first : first ^ 1;
    if (bytes[2 * slot] !== low || bytes[2 * slot + 1] !== high)
      return this.#readShort(buffer, from, length, bytes[2 * slot] === 0 ? slot : first, low, high);
    this.isNew = false;
    return this.#texts[slot];
  }

  #readShort(
    buffer: Buffer,
    from: number,
    length: number,
    slot: number,
    low: number,
    high: number,
  ): string | undefined {
    // Below 13 characters, concatenation makes a flat string, and is faster than a call to the decoder.
    let text = '';
    for (let at = from; at < from + length; at++) {
      if (IS_PLAIN_BYTE[buffer[at]!] === 0) return undefined;
      text += String.fromCharCode(buffer[at]!);
    }
    return this.#addToCache(text, slot, low, high);
  }

  #readLongText(buffer: Buffer, from: number): string | undefined {
    let at = from;
    let hash = 0;
    for (; IS_PLAIN_BYTE[buffer[at]!] === 1; at++) hash = addToHash(hash, buffer[at]!);
    if (buffer[at] !== QUOTE) return undefined;
    this.end = at + 1;
    const slot = Math.imul(hash, 0x9e3779b1) >>> this.#hashShift;
    const cached = this.#texts[slot]!;
    const length = at - from;
    let matchingLength = 0;
    if (cached.length === length)
      while (matchingLength < length && cached.charCodeAt(matchingLength) === buffer[from + matchingLength])
        matchingLength++;
    if (matchingLength < length) return this.#addToCache(buffer.toString('latin1', from, at), slot, 0, 0);
    this.isNew = false;
    return cached;
  }

  #addToCache(read: string, slot: number, low: number, high: number): string | undefined {
    this.isNew = true;
    const text = this.#validateText === undefined ? read : this.#validateText(read);
    if (text === undefined || text.length > MAX_CACHED_BYTES) return text;
    this.#packedBytes[2 * slot] = low;
    this.#packedBytes[2 * slot + 1] = high;
    return (this.#texts[slot] = text);
  }
}

/** Sets bit 6 of each quote byte, so the result is a small positive integer. Only the first match is exact. */
function quoteMask(bytes: number): number {
  const others = bytes ^ QUOTE_IN_EACH_BYTE;
  return ((others - LOW_BIT_OF_EACH_BYTE) & ~others & HIGH_BIT_OF_EACH_BYTE) >>> 1;
}
