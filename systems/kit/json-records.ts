/** JSON in checksummed records, the format of all node files. */
import type { Json } from '../contract.ts';
import { encodeTextRecord, HEADER_BYTES, type FoundRecord } from './records.ts';

const SPACE = 32;
const OPEN_BRACKET = 91;
const COMMA = 44;
const CLOSE_BRACKET = 93;
const decoder = new TextDecoder('utf-8', { fatal: true });

export function encodeJson(json: Json): Uint8Array {
  return encodeTextRecord(JSON.stringify(json));
}

/** Decodes UTF-8, or returns `undefined` if invalid. With a valid checksum, that means another program wrote it. */
export function decodeText(payload: Uint8Array): string | undefined {
  try {
    return decoder.decode(payload);
  } catch {
    return undefined;
  }
}

export function parseJson(text: string | undefined): Json | undefined {
  if (text === undefined) return undefined;
  try {
    return JSON.parse(text) as Json;
  } catch {
    return undefined;
  }
}

/**
 * Parses all records of a file with one `JSON.parse` call, which is faster: replacing each header with spaces and a
 * comma turns the file into one array. Returns `undefined` if any record is invalid JSON; parse the records
 * individually to find which.
 */
export function parseAll(file: Uint8Array, records: readonly FoundRecord[]): readonly Json[] | undefined {
  if (records.length === 0) return [];
  const from = records[0]!.offset;
  const end = records.at(-1)!.offset + HEADER_BYTES + records.at(-1)!.length;
  const list = new Uint8Array(end - from + 1);
  list.set(file.subarray(from, end));
  list[list.length - 1] = CLOSE_BRACKET;
  let previousEnd = from;
  for (const { offset, length } of records) {
    const start = offset + HEADER_BYTES - from;
    for (let at = previousEnd - from; at < start; at++) list[at] = SPACE;
    list[start - 1] = offset === from ? OPEN_BRACKET : COMMA;
    previousEnd = start + from + length;
  }
  const all = parseJson(decodeText(list));
  return Array.isArray(all) && all.length === records.length ? (all as readonly Json[]) : undefined;
}

/** Error for a damaged or invalid file. The node must not serve requests. */
export class CorruptFile extends Error {
  constructor(file: string, offset: number, description: string) {
    super(`${file}: ${description} at byte ${offset}`);
  }
}
