/**
 * Checksummed records, stored consecutively in a file, so that a system can detect damage from a crash or a bad disk.
 *
 * A record is a 12-byte header (payload length, CRC-32 of the payload, CRC-32 of those eight bytes; all little-endian)
 * and the payload. The header has its own checksum because a damaged length could otherwise look like a record that
 * extends past the end of the file. That would be mistaken for a torn write, and all later records would be discarded.
 *
 * A crash loses a suffix of the unsynced data, so no intact record follows a torn one. A bad record followed by an
 * intact one is therefore corruption, never a torn tail. A synced last record that is corrupted later cannot be
 * distinguished from a torn one (Alagappan et al., "Protocol-Aware Recovery for Consensus-Based Storage", FAST 2018),
 * so a node must sync another record after any record whose contents it acknowledges.
 */
import { crc32 } from './crc32.ts';
import { allocateBytes } from './slab.ts';

export const HEADER_BYTES = 12;
const encoder = new TextEncoder();

/** A record in a file's bytes. */
export class FoundRecord {
  readonly #file: Uint8Array;
  /** Byte offset of the record's header in the file. */
  readonly offset: number;
  /** Payload length in bytes. */
  readonly length: number;

  constructor(file: Uint8Array, offset: number, length: number) {
    this.#file = file;
    this.offset = offset;
    this.length = length;
  }

  /** A view into the file's bytes. */
  get payload(): Uint8Array {
    const from = this.offset + HEADER_BYTES;
    return this.#file.subarray(from, from + this.length);
  }
}

export interface ScanResult {
  readonly records: readonly FoundRecord[];
  /** Byte offset of the end of the last valid record. */
  readonly end: number;
  /** The content at `end`: nothing, a torn write (to be truncated), or corruption. */
  readonly ending: 'clean' | 'torn' | 'corrupt';
}

export function encodeRecord(payload: Uint8Array): Uint8Array {
  const record = new Uint8Array(HEADER_BYTES + payload.length);
  record.set(payload, HEADER_BYTES);
  return writeHeader(record);
}

/** Encodes a string as a UTF-8 record. ASCII, the common case, is encoded in place without a copy. */
export function encodeTextRecord(text: string): Uint8Array {
  const record = allocateBytes(HEADER_BYTES + text.length);
  if (text.length <= MAX_MANUAL_ENCODE_LENGTH && putAscii(record, text)) return writeHeader(record);
  const { read } = encoder.encodeInto(text, record.subarray(HEADER_BYTES));
  return read === text.length ? writeHeader(record) : encodeRecord(encoder.encode(text));
}

/** Approximate length up to which a loop is faster than `TextEncoder`. Most log records are shorter. */
const MAX_MANUAL_ENCODE_LENGTH = 200;

function putAscii(record: Uint8Array, text: string): boolean {
  for (let at = 0; at < text.length; at++) {
    const unit = text.charCodeAt(at);
    if (unit > 127) return false;
    record[HEADER_BYTES + at] = unit;
  }
  return true;
}

/** Fills in the header of a record whose payload is already in place. */
function writeHeader(record: Uint8Array): Uint8Array {
  putUint32(record, 0, record.length - HEADER_BYTES);
  putUint32(record, 4, crc32(record, HEADER_BYTES, record.length));
  putUint32(record, 8, crc32(record, 0, 8));
  return record;
}

function putUint32(bytes: Uint8Array, at: number, value: number): void {
  bytes[at] = value;
  bytes[at + 1] = value >>> 8;
  bytes[at + 2] = value >>> 16;
  bytes[at + 3] = value >>> 24;
}

/** Returns a file's records up to the first invalid one, and how the file ends. */
export function scanRecords(bytes: Uint8Array): ScanResult {
  const records: FoundRecord[] = [];
  let end = 0;
  while (end < bytes.length) {
    const length = lengthAt(bytes, end);
    if (length === undefined) {
      return { records, end, ending: anyRecordAfter(bytes, end) ? 'corrupt' : 'torn' };
    }
    records.push(new FoundRecord(bytes, end, length));
    end += HEADER_BYTES + length;
  }
  return { records, end, ending: 'clean' };
}

/** Returns the payload of the record at `offset` as a view into `bytes`, or undefined if there is no valid record. */
export function recordAt(bytes: Uint8Array, offset: number): Uint8Array | undefined {
  const length = lengthAt(bytes, offset);
  const from = offset + HEADER_BYTES;
  return length === undefined ? undefined : bytes.subarray(from, from + length);
}

/** Returns the payload length of the record at `offset`, or undefined if there is no valid record. */
function lengthAt(bytes: Uint8Array, offset: number): number | undefined {
  if (bytes.length - offset < HEADER_BYTES) return undefined;
  if (uint32At(bytes, offset + 8) !== crc32(bytes, offset, offset + 8)) return undefined;
  const from = offset + HEADER_BYTES;
  const length = uint32At(bytes, offset);
  const to = from + length;
  if (to > bytes.length || uint32At(bytes, offset + 4) !== crc32(bytes, from, to)) return undefined;
  return length;
}

function uint32At(bytes: Uint8Array, at: number): number {
  return (bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24)) >>> 0;
}

export function anyRecordAfter(bytes: Uint8Array, offset: number): boolean {
  for (let at = offset + 1; at + HEADER_BYTES <= bytes.length; at++) {
    if (lengthAt(bytes, at) !== undefined) return true;
  }
  return false;
}
