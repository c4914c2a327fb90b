/**
 * Fast path for the short, simple JSON values that make up most of a log. Encodes records directly to bytes in a shared
 * buffer, without an intermediate string. Callers fall back to `JSON.stringify` for other values.
 */
import type { Json } from '../contract.ts';
import { HEADER_BYTES, writeHeader } from './records.ts';

const SLAB_BYTES = 1 << 16;
/** Maximum record size in bytes for the fast path. */
const MAX_RECORD_BYTES = 2048;
const QUOTE = 34;
const COMMA = 44;
const COLON = 58;
const OPEN_LIST = 91;
const BACKSLASH = 92;
const CLOSE_LIST = 93;
const OPEN_OBJECT = 123;
const CLOSE_OBJECT = 125;

let slabBuffer = new ArrayBuffer(SLAB_BYTES);
let slab = new Uint8Array(slabBuffer);
let usedBytes = 0;

/** Encodes a record. Returns undefined if it is too long or has a value that needs escaping or conversion. */
export function plainJsonRecord(json: Json): Uint8Array | undefined {
  // Reserve twice the size limit, because closing brackets are written without a bounds check.
  if (usedBytes + 2 * MAX_RECORD_BYTES > SLAB_BYTES) {
    slabBuffer = new ArrayBuffer(SLAB_BYTES);
    slab = new Uint8Array(slabBuffer);
    usedBytes = 0;
  }
  const end = putJson(json, slab, usedBytes + HEADER_BYTES, usedBytes + MAX_RECORD_BYTES);
  if (end === DOES_NOT_FIT || end > usedBytes + MAX_RECORD_BYTES) return undefined;
  const record = new Uint8Array(slabBuffer, usedBytes, end - usedBytes);
  usedBytes = end;
  return writeHeader(record);
}

/** Returned by the `put` functions on failure. Each writes at `at`, before `end`, and returns the next offset. */
const DOES_NOT_FIT = -1;
/** Bytes needed for the longest number or keyword, plus a delimiter. */
const MAX_TOKEN_BYTES = 32;

function putJson(json: Json | undefined, to: Uint8Array, at: number, end: number): number {
  if (at + MAX_TOKEN_BYTES > end) return DOES_NOT_FIT;
  switch (typeof json) {
    case 'string':
      return putText(json, to, at, end);
    case 'number':
      return putNumber(json, to, at);
    case 'boolean':
      return putAscii(json ? 'true' : 'false', to, at);
    case 'object':
      if (json === null) return putAscii('null', to, at);
      return Array.isArray(json)
        ? putList(json, to, at, end)
        : putObject(json as { readonly [key: string]: Json }, to, at, end);
    default:
      return DOES_NOT_FIT;
  }
}

function putList(list: readonly Json[], to: Uint8Array, at: number, end: number): number {
  to[at++] = OPEN_LIST;
  for (let i = 0; i < list.length; i++) {
    if (i > 0) to[at++] = COMMA;
    at = putJson(list[i], to, at, end);
    if (at === DOES_NOT_FIT) return DOES_NOT_FIT;
  }
  to[at++] = CLOSE_LIST;
  return at;
}

function putObject(
  object: { readonly [key: string]: Json },
  to: Uint8Array,
  at: number,
  end: number,
): number {
  to[at++] = OPEN_OBJECT;
  let isFirst = true;
  for (const key in object) {
    if (!isFirst) to[at++] = COMMA;
    isFirst = false;
    at = putText(key, to, at, end);
    if (at === DOES_NOT_FIT) return DOES_NOT_FIT;
    to[at++] = COLON;
    at = putJson(object[key], to, at, end);
    if (at === DOES_NOT_FIT) return DOES_NOT_FIT;
  }
  to[at++] = CLOSE_OBJECT;
  return at;
}

function putText(text: string, to: Uint8Array, at: number, end: number): number {
  const { length } = text;
  if (at + length + MAX_TOKEN_BYTES > end) return DOES_NOT_FIT;
  to[at++] = QUOTE;
  for (let i = 0; i < length; i++) {
    const unit = text.charCodeAt(i);
    if (unit < 32 || unit > 126 || unit === QUOTE || unit === BACKSLASH) return DOES_NOT_FIT;
    to[at++] = unit;
  }
  to[at++] = QUOTE;
  return at;
}

function putNumber(value: number, to: Uint8Array, at: number): number {
  if (value !== (value | 0) || value < 0)
    return Number.isFinite(value) ? putAscii(String(value), to, at) : DOES_NOT_FIT;
  let digits = 1;
  for (let rest = value; rest >= 10; rest = (rest / 10) | 0) digits++;
  for (let place = at + digits - 1, rest = value | 0; place >= at; place--) {
    const tens = (rest / 10) | 0;
    to[place] = 48 + rest - 10 * tens;
    rest = tens;
  }
  return at + digits;
}

function putAscii(text: string, to: Uint8Array, at: number): number {
  for (let i = 0; i < text.length; i++) to[at++] = text.charCodeAt(i);
  return at;
}
