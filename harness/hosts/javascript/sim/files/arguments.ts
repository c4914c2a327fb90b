/** Reads the arguments of the functions of `node:fs`, and rejects those that Node.js rejects. */
import { constants } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { bytesOf } from '../globals/bytes-of.ts';
import { codedError, outOfRange, wrongType } from './errors.ts';

/** The options of all functions. */
export interface Options {
  readonly encoding?: BufferEncoding | 'buffer' | null | undefined;
  readonly flag?: string | number;
  readonly mode?: string | number;
  readonly signal?: AbortSignal;
  readonly flush?: boolean;
  readonly bigint?: boolean;
  readonly throwIfNoEntry?: boolean;
  readonly recursive?: boolean;
  readonly force?: boolean;
  readonly withFileTypes?: boolean;
}

const { O_APPEND, O_CREAT, O_EXCL, O_RDWR, O_SYNC, O_TRUNC, O_WRONLY } = constants;
const FLAGS = /^(r|rs|sr|w|wx|xw|a|ax|xa|as|sa)\+?$/;

function invalidValue(name: string, given: unknown): never {
  const message = `The argument '${name}' is invalid. Received ${JSON.stringify(given)}`;
  throw codedError('ERR_INVALID_ARG_VALUE', message, TypeError);
}

export function pathOf(given: unknown): string {
  const isUrl = typeof given === 'object' && given !== null && 'href' in given;
  const path = isUrl
    ? fileURLToPath(given as URL)
    : given instanceof Uint8Array
      ? bytesOf(given).toString()
      : given;
  if (typeof path !== 'string') wrongType('path', 'of type string or an instance of Buffer or URL', given);
  return path.includes('\0') ? invalidValue('path', path) : path;
}

export function integerOf(name: string, given: unknown, min = 0, max = Number.MAX_SAFE_INTEGER): number {
  if (typeof given !== 'number') wrongType(name, 'of type number', given);
  return Number.isInteger(given) && given >= min && given <= max ? given : outOfRange(name, given);
}

export const descriptorOf = (given: unknown): number => integerOf('fd', given, 0, 2 ** 31 - 1);

/** Undefined stands for the current position of the descriptor. */
export const positionOf = (given: unknown): number | undefined =>
  (typeof given === 'number' || typeof given === 'bigint') && given >= 0 ? Number(given) : undefined;

export function optionsOf(given: unknown): Options {
  if (given === undefined || given === null || typeof given === 'function') return {};
  if (typeof given !== 'string' && typeof given !== 'object')
    wrongType('options', 'one of type string or object', given);

  const options = (typeof given === 'string' ? { encoding: given } : given) as Options;
  const { encoding } = options;
  return encoding && encoding !== 'buffer' && !Buffer.isEncoding(encoding)
    ? invalidValue('encoding', encoding)
    : options;
}

export function flagsOf(given: unknown): number {
  if (typeof given === 'number') return given;
  if (typeof given !== 'string' || !FLAGS.test(given)) invalidValue('flags', given);

  const bitsOf = (letter: string, bits: number): number => (given.includes(letter) ? bits : 0);
  const access = given.includes('+') ? O_RDWR : given.includes('r') ? 0 : O_WRONLY;
  const creation = bitsOf('w', O_CREAT | O_TRUNC) | bitsOf('a', O_CREAT | O_APPEND) | bitsOf('x', O_EXCL);
  return access | creation | bitsOf('s', O_SYNC);
}

export function modeOf(given: unknown): number {
  if (typeof given !== 'string') return integerOf('mode', given, 0, 2 ** 32 - 1);
  return /^[0-7]+$/.test(given) ? parseInt(given, 8) : invalidValue('mode', given);
}

export function dataOf(given: unknown, encoding: Options['encoding']): Buffer {
  if (ArrayBuffer.isView(given)) return bytesOf(given);
  if (typeof given === 'string')
    return Buffer.from(given, encoding === 'buffer' ? 'utf8' : encoding || 'utf8');
  wrongType('data', 'of type string or an instance of Buffer, TypedArray, or DataView', given);
}

/** Returns the part of a buffer and the position that `read` or `write` gets, as an object or as three arguments. */
export function rangeOf(
  buffer: unknown,
  rest: readonly unknown[],
): [part: Buffer, position: number | undefined] {
  if (!ArrayBuffer.isView(buffer))
    wrongType('buffer', 'an instance of Buffer, TypedArray, or DataView', buffer);
  const [first] = rest;
  const { offset, length, position } = (
    typeof first === 'object' && first !== null
      ? first
      : { offset: first, length: rest[1], position: rest[2] }
  ) as { readonly [name: string]: unknown };

  const start = integerOf('offset', offset ?? 0, 0, buffer.byteLength);
  const count = integerOf('length', length ?? buffer.byteLength - start, 0, buffer.byteLength - start);
  return [bytesOf(buffer).subarray(start, start + count), positionOf(position)];
}

/** Returns ms since 1970. */
export function timeOf(given: unknown): number {
  if (given instanceof Date) return given.getTime();
  const seconds = typeof given === 'string' ? Number(given) : given;
  if (typeof seconds !== 'number' || !Number.isFinite(seconds))
    wrongType('time', 'a Date or a time in seconds', given);
  return seconds < 0 ? Date.now() : seconds * 1000;
}

/** Returns a name or a path in the encoding that the options ask for. */
export function encoded(text: string, { encoding }: Options): string | Buffer {
  if (!encoding) return text;
  return encoding === 'buffer' ? Buffer.from(text) : Buffer.from(text).toString(encoding);
}

export function throwIfAborted({ signal }: Options): void {
  if (signal?.aborted !== true) return;
  const error = new Error('The operation was aborted', { cause: signal.reason });
  throw Object.assign(error, { name: 'AbortError', code: 'ABORT_ERR' });
}
