/** Helpers for naming files, checksumming them and splitting them into message-sized pieces. */
import { crc32 } from '../kit/crc32.ts';

const encoder = new TextEncoder();
const decoder = new TextDecoder('utf-8', { ignoreBOM: true });

/** Returns the name of a map's intermediate file for one partition. Each attempt uses different names. */
export function bucketFile(job: number, map: number, attempt: number, partition: number): string {
  return `map-${job}-${map}-${attempt}-${partition}`;
}

/** Returns the job number of an intermediate file, or undefined for any other file. */
export function jobOfBucket(file: string): number | undefined {
  const match = /^map-(\d+)-/.exec(file);
  return match === null ? undefined : Number(match[1]);
}

/** A length in bytes and a CRC-32, used to verify file content. */
export type FileChecksum = {
  readonly length: number;
  readonly crc: number;
};

export function checksumOf(bytes: Uint8Array): FileChecksum {
  return { length: bytes.length, crc: crc32(bytes, 0, bytes.length) };
}

export function matchesChecksum(bytes: Uint8Array, { length, crc }: FileChecksum): boolean {
  return bytes.length === length && crc32(bytes, 0, bytes.length) === crc;
}

export function encode(text: string): Uint8Array {
  return encoder.encode(text);
}

export function decode(bytes: Uint8Array): string {
  return decoder.decode(bytes);
}

/** Returns about `size` bytes (at least one character) of text from `offset`, and the offset of the next piece. */
export function readTextPiece(
  bytes: Uint8Array,
  offset: number,
  size: number,
): { text: string; nextOffset: number } {
  let nextOffset = Math.min(bytes.length, offset + size);
  // Do not split a UTF-8 character. Continuation bytes have the form 10xxxxxx.
  while (nextOffset < bytes.length && (bytes[nextOffset]! & 0xc0) === 0x80) nextOffset++;
  return { text: decode(bytes.subarray(offset, nextOffset)), nextOffset };
}

export function concatenate(pieces: readonly Uint8Array[]): Uint8Array {
  const bytes = new Uint8Array(pieces.reduce((sum, piece) => sum + piece.length, 0));
  let at = 0;
  for (const piece of pieces) {
    bytes.set(piece, at);
    at += piece.length;
  }
  return bytes;
}
