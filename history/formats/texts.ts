/**
 * Interns recently seen strings: functions and keys recur on every line, and written values are read back. The table
 * has a fixed size, and a collision replaces the old entry.
 */
const SLOTS = 1 << 14;
/** Longer strings rarely repeat. */
const MAX_BYTES = 32;

/** Adds one byte to a hash. The initial hash is 0. */
export function mix(hash: number, byte: number): number {
  return Math.imul(hash ^ byte, 0x01000193);
}

export class Texts {
  readonly #slots: string[] = new Array<string>(SLOTS).fill('');

  /** Returns the string for a range of ASCII bytes with the given hash. */
  of(buffer: Buffer, from: number, to: number, hash: number): string {
    const length = to - from;
    if (length === 0) return '';
    if (length > MAX_BYTES) return buffer.toString('latin1', from, to);
    const slot = (hash ^ (hash >>> 15)) & (SLOTS - 1);
    const known = this.#slots[slot]!;
    if (known.length === length) {
      let i = 0;
      while (i < length && known.charCodeAt(i) === buffer[from + i]) i++;
      if (i === length) return known;
    }
    return (this.#slots[slot] = buffer.toString('latin1', from, to));
  }
}

const QUOTES = 0x22222222;
const ONES = 0x01010101;
const HIGHS = 0x80808080;
/** Masks that keep the first one to four bytes. */
const UP_TO = [0xff, 0xffff, 0xffffff, -1] as const;

/**
 * Interns strings of up to seven bytes, the common case. The bytes and the closing quote fit in two integers, so a
 * lookup needs no string comparison.
 */
export class ShortTexts {
  readonly #low = new Int32Array(SLOTS);
  readonly #high = new Int32Array(SLOTS);
  readonly #texts: string[] = new Array<string>(SLOTS).fill('');
  /** The slot and bytes of the last cache miss. */
  #slot = 0;
  #wantedLow = 0;
  #wantedHigh = 0;

  /** Returns the cached string that starts at `from`, if any. `end` is the length of the view. */
  find(view: DataView, end: number, from: number): string | undefined {
    this.#wantedLow = 0;
    if (from + 8 > end) return undefined;
    let low = view.getInt32(from, true);
    let high = 0;
    let quotes = quotesIn(low);
    if (quotes !== 0) low &= upToFirst(quotes);
    else {
      high = view.getInt32(from + 4, true);
      quotes = quotesIn(high);
      if (quotes === 0) return undefined;
      high &= upToFirst(quotes);
    }
    const slot = slotOf(low, high);
    if (this.#low[slot] === low && this.#high[slot] === high) return this.#texts[slot];
    this.#slot = slot;
    this.#wantedLow = low;
    this.#wantedHigh = high;
    return undefined;
  }

  /** Whether the last lookup missed on a string short enough to cache. */
  get wants(): boolean {
    return this.#wantedLow !== 0;
  }

  /** Caches the string of the last miss, which must be ASCII without escapes. */
  keep(text: string): void {
    this.#low[this.#slot] = this.#wantedLow;
    this.#high[this.#slot] = this.#wantedHigh;
    this.#texts[this.#slot] = text;
  }
}

/** Sets the high bit of each quote byte. The first match is exact; later ones may be false positives. */
function quotesIn(bytes: number): number {
  const others = bytes ^ QUOTES;
  return (others - ONES) & ~others & HIGHS;
}

function upToFirst(quotes: number): number {
  return UP_TO[(31 - Math.clz32(quotes & -quotes)) >> 3]!;
}

function slotOf(low: number, high: number): number {
  const hash = Math.imul(low, 0x9e3779b1) ^ Math.imul(high, 0x85ebca77);
  return (hash ^ (hash >>> 15)) & (SLOTS - 1);
}
