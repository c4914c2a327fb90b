/**
 * Self-describing test data for file system workloads. The bytes encode their key and a token, so a read that mixes two
 * writes or returns another region's data is detectable.
 *
 * The history records only the token. Data that does not decode to a token is recorded as `{ torn: text }`, a value
 * that no client writes.
 */
import type { Json } from '../../systems/contract.ts';

/** Returns the key and token repeated to fill `length` bytes, one byte per character. */
export function repeatToLength(key: string, token: string, length: number): string {
  const unit = `${key}=${token};`;
  return unit.repeat(Math.ceil(length / unit.length)).slice(0, length);
}

/**
 * Decodes the token from the output of `repeatToLength`, or returns `{ torn }`. The `length` callback returns the expected
 * length for a token, because records vary in length.
 */
export function decodeToken(key: string, bytes: Json, length: (token: string) => number): Json {
  if (typeof bytes !== 'string') return { torn: bytes };
  const token = /^[^=]*=(\d+);/.exec(bytes)?.[1];
  return token !== undefined && repeatToLength(key, token, length(token)) === bytes ? token : { torn: bytes };
}

export function isEmpty(bytes: string): boolean {
  return /^\0*$/.test(bytes);
}
