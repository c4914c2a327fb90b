/** The state a replica reports in `NodeStatus.facts` for checking invariants. */
import { listAt } from '../../history/json.ts';
import type { Json } from '../contract.ts';
import type { Digest } from './digests.ts';

export type StatusFacts = {
  /** Epochs in which the replica served as primary. */
  readonly served: readonly number[];
  /** Hashes of the replica's state at some log positions. */
  readonly digests: readonly Digest[];
};

/** Parses recorded facts, possibly from another version. Missing or malformed fields are ignored. */
export function parseFacts(json: Json | undefined): StatusFacts {
  return {
    served: listAt(json, 'served').filter((epoch) => typeof epoch === 'number'),
    digests: listAt(json, 'digests').filter(isDigest),
  };
}

function isDigest(json: Json): json is Digest {
  return Array.isArray(json) && json.length === 3 && json.every((part) => typeof part === 'number');
}
