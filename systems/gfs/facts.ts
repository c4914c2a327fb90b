/**
 * The `NodeStatus.facts` that gfs nodes report for the invariants in `invariants.ts`.
 *
 * A chunkserver reports `{ chunks: { [handle]: ChunkFacts } }` for at most `MAX_CHUNKS` chunks. The master reports
 * `{ leases: { [handle]: { version, primary } } }` for the leases that are unexpired on its clock.
 *
 * In relaxed mode replicas may differ in failed mutations, so `hash` and `last` are not reported.
 */
import { isList, isObject, getOwnProperty } from '../../history/json.ts';
import type { Json } from '../contract.ts';
import type { ChunkserverState } from './chunkserver/holdings.ts';
import type { Handle, Version } from './messages.ts';

const MAX_CHUNKS = 32;

export interface ChunkFacts {
  readonly version: Version;
  /** The latest version for which the replica received the primary's `begin` message. */
  readonly begun: Version;
  readonly whole: boolean;
  /** Whether the node currently holds an unexpired lease. */
  readonly leads: boolean;
  /** The most recent versions for which this node acted as primary since it started. */
  readonly served: readonly Version[];
  /** The last committed serial number, and the content's CRC-32 (0 if large or in relaxed mode) and length. */
  readonly commit: number;
  readonly hash: number;
  readonly length: number;
  /** The last serial number, committed or not. Strong mode only. */
  readonly last?: number;
}

export function factsOfChunks(
  holdings: ChunkserverState,
  servedVersions: ReadonlyMap<Handle, readonly Version[]>,
): Json {
  const chunks = [...holdings.chunks.values()].slice(-MAX_CHUNKS).map((chunk): [string, Json] => {
    const {
      handle,
      version,
      lastBeginVersion: begunVersion,
      isAwaitingContent,
      isDamaged,
      commit,
      hash,
      length,
      lastSerial,
    } = chunk;
    const { isStronglyConsistent } = holdings.settings;
    const facts: ChunkFacts & { readonly [name: string]: Json } = {
      version,
      begun: begunVersion,
      whole: !isAwaitingContent && !isDamaged,
      leads: holdings.primaries.get(handle)?.hasValidLease ?? false,
      served: servedVersions.get(handle) ?? [],
      commit,
      hash: isStronglyConsistent ? hash : 0,
      length,
      ...(isStronglyConsistent && { last: lastSerial }),
    };
    return [String(handle), facts];
  });
  return { chunks: Object.fromEntries(chunks) };
}

export type ReportedChunk = ChunkFacts & { readonly handle: string };

/** Caches the last result, because every invariant parses the same facts. */
let lastParsed: { readonly facts: Json | undefined; readonly chunks: readonly ReportedChunk[] } | undefined;

/** Parses recorded facts, which may come from another Faultline version. Malformed entries are ignored. */
export function parseReportedChunks(facts: Json | undefined): readonly ReportedChunk[] {
  if (lastParsed === undefined || lastParsed.facts !== facts)
    lastParsed = { facts, chunks: parseChunkFacts(facts) };
  return lastParsed.chunks;
}

function parseChunkFacts(facts: Json | undefined): readonly ReportedChunk[] {
  const chunks = getOwnProperty(facts, 'chunks');
  if (!isObject(chunks)) return [];
  const reportedChunks: ReportedChunk[] = [];
  for (const [handle, chunk] of Object.entries(chunks)) {
    if (!isObject(chunk)) continue;
    const { version, begun, commit, length, whole, leads, served, hash, last } = chunk;
    if (!isNumber(version) || !isNumber(begun) || !isNumber(commit) || !isNumber(length)) continue;
    reportedChunks.push({
      handle,
      version,
      begun,
      commit,
      length,
      whole: whole === true,
      leads: leads === true,
      served: isList(served) ? served.filter(isNumber) : [],
      hash: isNumber(hash) ? hash : 0,
      ...(isNumber(last) && { last }),
    });
  }
  return reportedChunks;
}

function isNumber(value: Json | undefined): value is number {
  return typeof value === 'number';
}
