/**
 * Encodes a run of log entries as a record, with a cache. In a simulation the replicas write the same runs one after
 * another, so they can share one encoding.
 */
import type { Json } from '../contract.ts';
import { isList } from '../../history/json.ts';
import { encodeJson } from './json-records.ts';

/** Number of cached runs. The cache is indexed by a run's first index. */
const CACHE_SIZE = 8;
const recordCache: {
  readonly from: number;
  readonly entries: readonly Json[];
  readonly record: Uint8Array;
}[] = [];

export function encodeEntriesRecord(from: number, entries: readonly Json[]): Uint8Array {
  const last = recordCache[from % CACHE_SIZE];
  if (last !== undefined && last.from === from && areDeeplyEqual(last.entries, entries)) return last.record;
  const record = encodeJson({ from, entries });
  recordCache[from % CACHE_SIZE] = { from, entries, record };
  return record;
}

/** Deep equality for arrays. Other objects are compared by identity. */
function areDeeplyEqual(a: readonly Json[], b: readonly Json[]): boolean {
  if (a.length !== b.length) return false;
  for (let at = 0; at < a.length; at++) {
    const one = a[at]!;
    const other = b[at]!;
    if (one !== other && !(isList(one) && isList(other) && areDeeplyEqual(one, other))) return false;
  }
  return true;
}
