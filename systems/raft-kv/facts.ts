/** The state a node reports in `NodeStatus.facts` for checking Raft's invariants. */
import { listAt, getOwnProperty } from '../../history/json.ts';
import type { Json } from '../contract.ts';
import type { PrefixSummary } from './commit-chain.ts';

export type StatusFacts = {
  /** Terms in which the node was leader. */
  readonly led: readonly number[];
  /** A sample of the node's committed positions. */
  readonly committed: readonly PrefixSummary[];
  /** The last position in the node's snapshot. */
  readonly snapshot: PrefixSummary | null;
};

/** Cache of the last parsed status, which each invariant reads in turn. */
let lastParsed = { json: undefined as Json | undefined, facts: parseFacts(undefined) };

/** Parses recorded facts, possibly from another version. Missing or malformed fields are ignored. */
export function parseFactsCached(json: Json | undefined): StatusFacts {
  if (json !== lastParsed.json) lastParsed = { json, facts: parseFacts(json) };
  return lastParsed.facts;
}

function parseFacts(json: Json | undefined): StatusFacts {
  const snapshot = getOwnProperty(json, 'snapshot');
  return {
    led: listAt(json, 'led').filter((term) => typeof term === 'number'),
    committed: listAt(json, 'committed').filter(isPrefixSummary),
    snapshot: snapshot !== undefined && isPrefixSummary(snapshot) ? snapshot : null,
  };
}

function isPrefixSummary(json: Json): json is PrefixSummary {
  return Array.isArray(json) && json.length === 3 && json.every((part) => typeof part === 'number');
}
