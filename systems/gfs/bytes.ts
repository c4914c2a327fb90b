/**
 * Byte array helpers. File data is binary on the network and on disk. Histories are JSON, so they represent it as a
 * string with one character per byte.
 */

/** From this length on, decoding as UTF-16 is faster than `String.fromCharCode`. */
const MIN_UTF16_DECODE_LENGTH = 2048;
const isLittleEndian = new Uint8Array(new Uint16Array([1]).buffer)[0] === 1;
const utf16Decoder = new TextDecoder(isLittleEndian ? 'utf-16le' : 'utf-16be', { ignoreBOM: true });

export function bytesToText(bytes: Uint8Array): string {
  return bytes.length < MIN_UTF16_DECODE_LENGTH
    ? String.fromCharCode(...bytes)
    : utf16Decoder.decode(new Uint16Array(bytes));
}

export function textToBytes(text: string): Uint8Array {
  const bytes = new Uint8Array(text.length);
  for (let at = 0; at < text.length; at++) bytes[at] = text.charCodeAt(at);
  return bytes;
}

/** Returns whether every character fits in one byte. */
export function isBytes(text: string): boolean {
  for (let at = 0; at < text.length; at++) if (text.charCodeAt(at) > 255) return false;
  return true;
}

export function concatenate(pieces: readonly Uint8Array[]): Uint8Array {
  const [firstPiece] = pieces;
  if (firstPiece !== undefined && pieces.length === 1) return firstPiece;
  const result = new Uint8Array(pieces.reduce((length, piece) => length + piece.length, 0));
  let at = 0;
  for (const piece of pieces) {
    result.set(piece, at);
    at += piece.length;
  }
  return result;
}

export function areBytesEqual(a: Uint8Array, b: Uint8Array): boolean {
  if (a.length !== b.length) return false;
  for (let at = 0; at < a.length; at++) if (a[at] !== b[at]) return false;
  return true;
}
