/**
 * Proves that a failed cas is a violation: the object was in the expected state from before the call of the cas until
 * after its return.
 */
import type { Model } from '../model.ts';
import type { Blocks } from './blocks.ts';
import type { Evidence, Violation } from './evidence.ts';
import type { History } from './history.ts';
import { UNKNOWN_CAS, CAS, NONE, UPDATE, WRITE } from '../structures/kinds.ts';
import type { Order } from './order.ts';
import { INITIAL_VERSION, type Versions } from './versions.ts';

/** The results of the earlier steps of `zones` for a partition whose versions can be ordered. */
export interface PartitionFacts<S, I, O> {
  readonly model: Model<S, I, O>;
  readonly history: History<S, I, O>;
  readonly versions: Versions;
  readonly evidence: Evidence;
  readonly blocks: Blocks;
  readonly order: Order;
  /** Only calls and returns up to this time are considered. */
  readonly cutoffTime: number;
}

/**
 * Returns a violation if the expected state is proved both by an operation that returned before the cas was called and
 * by an operation that was called after the cas returned.
 */
export function violationFromSurroundingProofs<S, I, O>(
  partitionFacts: PartitionFacts<S, I, O>,
  reject: number,
): Violation | undefined {
  const { history, versions, evidence, blocks } = partitionFacts;
  const version = certainlyEarlierVersion(partitionFacts, reject);
  if (version === undefined) return undefined;
  const end = history.return[reject]!;
  if (blocks.lastCall[version]! > end)
    return { is: 'missed', suspects: [blocks.firstToReturn(version), blocks.lastToCall(version), reject] };
  const next = blocks.nextVersion[version]!;
  if (next === NONE || history.call[versions.producer[next]!]! <= end) return undefined;
  return {
    is: 'missed',
    suspects: [blocks.firstToReturn(version), versions.producer[next]!, evidence.provenBy[next]!, reject],
  };
}

/**
 * Returns a violation if an operation that returned before the cas was called proves the expected state, and every
 * other change called before the cas returned must precede that state.
 */
export function violationFromUnchangedState<S, I, O>(
  partitionFacts: PartitionFacts<S, I, O>,
  reject: number,
): Violation | undefined {
  const { history, versions, evidence, blocks, cutoffTime } = partitionFacts;
  const version = certainlyEarlierVersion(partitionFacts, reject);
  if (version === undefined || blocks.nextVersion[version] !== NONE) return undefined;
  const { count, kindOf, call, return: end, from } = history;
  const now = end[reject]!;
  for (let i = 0; i < count; i++) {
    if (call[i]! > now || end[i]! <= cutoffTime || evidence.versionOf[i] !== NONE) continue;
    const kind = kindOf[i];
    if (kind === WRITE || kind === UPDATE) return undefined;
    if ((kind === UNKNOWN_CAS || kind === CAS) && from[i] === from[reject]) return undefined;
  }
  let root = version;
  while (root !== INITIAL_VERSION && evidence.parent[root] !== NONE) root = evidence.parent[root]!;
  const present = blocks.root.indexOf(root);
  for (let b = 1; b < blocks.root.length; b++) {
    const mustComeBefore = blocks.first[b]! < blocks.last[present]!;
    if (b !== present && !mustComeBefore && call[versions.producer[blocks.root[b]!]!]! <= now)
      return undefined;
  }
  return { is: 'missed', suspects: [blocks.firstToReturn(version), blocks.lastToCall(version), reject] };
}

/** Returns the version that a cas expected, if that version certainly existed before the call. */
function certainlyEarlierVersion<S, I, O>(
  { history, versions, evidence, blocks }: PartitionFacts<S, I, O>,
  reject: number,
): number | undefined {
  const version = versions.versionByState[history.from[reject]!]!;
  if (version < 0 || (version !== INITIAL_VERSION && evidence.provenBy[version] === NONE)) return undefined;
  return blocks.firstReturn[version]! < history.call[reject]! ? version : undefined;
}
