/**
 * CRC-32 with the IEEE polynomial, as in zlib. On little-endian machines, long inputs are processed 16 bytes at a time,
 * read as four 32-bit words.
 */

/** Sixteen tables of 256 entries: `TABLES[k * 256 + b]` is the CRC of byte `b` followed by `k` zero bytes. */
const CRC_TABLES = makeTables();
/** Minimum length in bytes for which creating an `Int32Array` view pays off. */
const MIN_WORDWISE_LENGTH = 256;
const isLittleEndian = new Uint8Array(new Uint16Array([1]).buffer)[0] === 1;

function makeTables(): Int32Array {
  const tables = new Int32Array(16 * 256);
  for (let byte = 0; byte < 256; byte++) {
    let sum = byte;
    for (let bit = 0; bit < 8; bit++) sum = sum & 1 ? (sum >>> 1) ^ 0xedb88320 : sum >>> 1;
    tables[byte] = sum;
  }
  for (let at = 256; at < tables.length; at++) {
    const shorter = tables[at - 256]!;
    tables[at] = (shorter >>> 8) ^ tables[shorter & 255]!;
  }
  return tables;
}

/** Returns the CRC of `bytes[from..to)`. To continue a checksum, pass the CRC of the preceding data as `before`. */
export function crc32(bytes: Uint8Array, from: number, to: number, before = 0): number {
  let sum = ~before;
  let at = from;
  if (isLittleEndian && to - from >= MIN_WORDWISE_LENGTH) {
    for (; (bytes.byteOffset + at) % 4 !== 0; at++) sum = CRC_TABLES[(sum ^ bytes[at]!) & 255]! ^ (sum >>> 8);
    const words = new Int32Array(bytes.buffer, bytes.byteOffset + at, ((to - at) >>> 4) * 4);
    sum = updateWithWords(words, sum);
    at += words.length * 4;
  }
  for (; to - at >= 8; at += 8) {
    sum ^= bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24);
    sum =
      CRC_TABLES[1792 + (sum & 255)]! ^
      CRC_TABLES[1536 + ((sum >>> 8) & 255)]! ^
      CRC_TABLES[1280 + ((sum >>> 16) & 255)]! ^
      CRC_TABLES[1024 + (sum >>> 24)]! ^
      CRC_TABLES[768 + bytes[at + 4]!]! ^
      CRC_TABLES[512 + bytes[at + 5]!]! ^
      CRC_TABLES[256 + bytes[at + 6]!]! ^
      CRC_TABLES[bytes[at + 7]!]!;
  }
  for (; at < to; at++) sum = CRC_TABLES[(sum ^ bytes[at]!) & 255]! ^ (sum >>> 8);
  return ~sum >>> 0;
}

/** Updates the CRC with `words`, four words per iteration. */
function updateWithWords(words: Int32Array, before: number): number {
  let sum = before;
  for (let at = 0; at < words.length; at += 4) {
    const a = sum ^ words[at]!;
    const b = words[at + 1]!;
    const c = words[at + 2]!;
    const d = words[at + 3]!;
    sum =
      CRC_TABLES[3840 + (a & 255)]! ^
      CRC_TABLES[3584 + ((a >>> 8) & 255)]! ^
      CRC_TABLES[3328 + ((a >>> 16) & 255)]! ^
      CRC_TABLES[3072 + (a >>> 24)]! ^
      CRC_TABLES[2816 + (b & 255)]! ^
      CRC_TABLES[2560 + ((b >>> 8) & 255)]! ^
      CRC_TABLES[2304 + ((b >>> 16) & 255)]! ^
      CRC_TABLES[2048 + (b >>> 24)]! ^
      CRC_TABLES[1792 + (c & 255)]! ^
      CRC_TABLES[1536 + ((c >>> 8) & 255)]! ^
      CRC_TABLES[1280 + ((c >>> 16) & 255)]! ^
      CRC_TABLES[1024 + (c >>> 24)]! ^
      CRC_TABLES[768 + (d & 255)]! ^
      CRC_TABLES[512 + ((d >>> 8) & 255)]! ^
      CRC_TABLES[256 + ((d >>> 16) & 255)]! ^
      CRC_TABLES[d >>> 24]!;
  }
  return sum;
}
