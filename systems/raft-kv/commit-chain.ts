/**
 * A summary of a node's committed entries, small enough to sample often. Each entry is hashed together with the
 * previous hash, so two nodes with the same hash at an index have the same entries up to that index (except for a
 * collision, one chance in four billion).
 *
 * Nodes are sampled at different times and have different commit indexes. To give them indexes in common, the last few
 * positions at fixed strides are kept, each with its entry's term: a short stride for nodes that are close together and
 * a long one for nodes that lag.
 */
import type { Json } from '../contract.ts';
import { mixHash, textHash } from '../kit/fingerprint.ts';
import { isList } from '../../history/json.ts';
import type { Position } from '../kit/log.ts';
import type { Entry } from './replicated.ts';

/** The intervals, in log entries, at which hashes are kept. Each must divide the next. */
const HASH_INTERVALS = [16, 256] as const;
/** Number of positions kept per stride. */
const SUMMARIES_PER_INTERVAL = 8;

/** Summary of a committed log prefix: its last index, the term of that entry, and the chain hash. */
export type PrefixSummary = readonly [index: number, term: number, hash: number];

export class CommitChain {
  #index = 0;
  #term = 0;
  #hash = 0;
  readonly #summariesByInterval: PrefixSummary[][] = HASH_INTERVALS.map(() => []);
  /** Those summaries as one list. The cluster view reads a status after every handler. */
  #passed: readonly PrefixSummary[] | undefined;
  #newestSnapshot: PrefixSummary | undefined;

  get hash(): number {
    return this.#hash;
  }

  /** The position and hash recorded in the newest snapshot. */
  get snapshot(): PrefixSummary | undefined {
    return this.#newestSnapshot;
  }

  /** Adds the next committed entry, at `index`, to the chain. */
  extend(index: number, entry: Entry): void {
    this.#index = index;
    this.#term = entry[0];
    this.#hash = hashOf(entry, this.#hash);
    if (index % HASH_INTERVALS[0] !== 0) return;
    this.#passed = undefined;
    HASH_INTERVALS.forEach((stride, at) => {
      if (index % stride !== 0) return;
      const passed = this.#summariesByInterval[at]!;
      passed.push(this.#prefixSummary);
      if (passed.length > SUMMARIES_PER_INTERVAL) passed.shift();
    });
  }

  /** Resumes the chain from a snapshot. Claims about earlier positions are kept. */
  resume({ index, term }: Position, hash: number): void {
    this.#index = index;
    this.#term = term;
    this.#hash = hash;
    this.#newestSnapshot = this.#prefixSummary;
  }

  /** Records the start of a snapshot labelled with `position`. Returns the hash to store in the snapshot. */
  snapshotAt({ index, term }: Position): number {
    this.#newestSnapshot = [index, term, this.hash];
    return this.hash;
  }

  /** The remembered positions, followed by the current one if any entry is committed. */
  get prefixSummaries(): readonly PrefixSummary[] {
    this.#passed ??= this.#summariesByInterval.flat();
    const summaries = this.#passed.slice();
    if (this.#index > 0) summaries.push(this.#prefixSummary);
    return summaries;
  }

  get #prefixSummary(): PrefixSummary {
    return [this.#index, this.#term, this.#hash];
  }
}

/**
 * Returns a 32-bit hash of an entry and the previous hash. Hashes field by field, because serializing the entry to JSON
 * would dominate the cost.
 */
function hashOf(entry: Entry, from: number): number {
  const command = entry[1];
  let hash = mixHash(from, entry[0]);
  if (command !== null)
    for (let i = 0; i < command.length; i++) hash = mixHash(hash, hashOfPart(command[i]!));
  return hash >>> 0;
}

function hashOfPart(part: Json): number {
  if (typeof part === 'string') return textHash(part);
  if (typeof part === 'number') return part;
  return isList(part)
    ? part.reduce<number>((hash, inner) => mixHash(hash, hashOfPart(inner)), part.length)
    : textHash(JSON.stringify(part));
}
