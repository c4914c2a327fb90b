/**
 * A *version* is a state of the object together with the operation that produced it (`versions.ts`). A *block* is a
 * version with no parent, the chain of versions derived from it, and all operations that observed those versions. The
 * operations of a block are contiguous in a linearization, because no version is produced twice.
 *
 * A block's zone lies between its first return (`first`) and its last call (`last`). In a *forward* block the return is
 * earlier, so the object was certainly in the block for that whole interval. A *backward* block may be placed at any
 * instant between the two times.
 */
import type { Budget } from '../budget.ts';
import type { Evidence, Violation } from './evidence.ts';
import type { History } from './history.ts';
import { NONE } from '../structures/kinds.ts';
import { INITIAL_VERSION, type Versions } from './versions.ts';

export interface Blocks {
  /** For each version (a state and the operation that produced it), the version derived from it, or `NONE`. */
  readonly nextVersion: Int32Array;
  /** For each version, the first return and last call among the operations that produced or observed the version. */
  readonly firstReturn: Float64Array;
  readonly lastCall: Float64Array;
  /** Return the operation with a version's first return or last call. Each lookup scans the history. */
  readonly firstToReturn: (version: number) => number;
  readonly lastToCall: (version: number) => number;
  /** Returns the earliest operations that prove a cycle: block `a` must precede block `b`, and `b` must precede `a`. */
  readonly conflict: (a: number, b: number) => Violation;
  /** The first version of each block. Block 0 is the initial block. */
  readonly root: Int32Array;
  readonly first: Float64Array;
  readonly last: Float64Array;
}

type OperationTimes = Pick<History<unknown, unknown, unknown>, 'call' | 'return' | 'scratch'>;

export function buildBlocks(
  history: OperationTimes,
  { producer }: Versions,
  evidence: Evidence,
  until: number,
  budget: Budget,
): Blocks | Violation {
  const { call, return: end, scratch } = history;
  const { provenBy, versionOf, parent, provenVersionCount } = evidence;
  const versions = producer.length;
  const nextVersion = scratch.int32(versions, NONE);
  const firstReturn = scratch.float64(versions, Infinity);
  const lastCall = scratch.float64(versions, -Infinity);
  firstReturn[INITIAL_VERSION] = -Infinity;
  for (let i = 0; i < versionOf.length; i++) {
    const version = versionOf[i]!;
    if (version === NONE) continue;
    const returned = end[i]!;
    if (returned <= until && returned < firstReturn[version]!) firstReturn[version] = returned;
    const called = call[i]!;
    if (called > lastCall[version]!) lastCall[version] = called;
  }
  const firstToReturn = (version: number): number =>
    firstOperationOnVersion(version, versionOf, end, firstReturn[version]!);
  const lastToCall = (version: number): number =>
    firstOperationOnVersion(version, versionOf, call, lastCall[version]!);

  const roots = scratch.int32(provenVersionCount + 1);
  let blocks = 1;
  for (let v = 1; v < versions; v++) {
    if (provenBy[v] === NONE) continue;
    const before = parent[v]!;
    if (before === NONE) roots[blocks++] = v;
    else if (nextVersion[before] === NONE) nextVersion[before] = v;
    else {
      const other = nextVersion[before]!;
      return { is: 'used twice', suspects: [producer[v]!, producer[other]!, provenBy[v]!, provenBy[other]!] };
    }
  }

  const root = roots.subarray(0, blocks);
  const first = scratch.rawFloat64(blocks);
  const last = scratch.rawFloat64(blocks);
  budget.spend(versions);
  let seen = 0;
  for (let b = 0; b < blocks; b++) {
    let f = Infinity;
    let s = -Infinity;
    /** Among the versions of this block visited so far, the one with the latest call, at time `s`. */
    let latest: number = NONE;
    for (let v = root[b]!; v !== NONE; v = nextVersion[v]!) {
      seen++;
      if (firstReturn[v]! < f) f = firstReturn[v]!;
      // No operation on a version may return before its producer is called, or before a call on an earlier version.
      const producingOperation = producer[v]!;
      if (producingOperation !== NONE && firstReturn[v]! < call[producingOperation]!)
        return { is: 'never supplied', suspects: [firstToReturn(v), producingOperation, provenBy[v]!] };
      if (firstReturn[v]! < s)
        return { is: 'cycle', suspects: [firstToReturn(v), lastToCall(latest), provenBy[v]!] };
      if (lastCall[v]! > s) {
        s = lastCall[v]!;
        latest = v;
      }
    }
    first[b] = f;
    last[b] = s;
  }
  if (seen <= provenVersionCount)
    return { is: 'cycle', suspects: cycleEvidence(producer, evidence, root, nextVersion) };
  return {
    nextVersion,
    firstReturn,
    lastCall,
    firstToReturn,
    lastToCall,
    conflict: (a, b) => conflictOf(a, b, { root, nextVersion, first }, evidence, history),
    root,
    first,
    last,
  };
}

/** See `Blocks.conflict`. */
function conflictOf(
  a: number,
  b: number,
  { root, nextVersion, first }: Pick<Blocks, 'root' | 'nextVersion' | 'first'>,
  { versionOf, provenBy }: Evidence,
  { call, return: end, scratch }: OperationTimes,
): Violation {
  const blockOf = scratch.int32(nextVersion.length, NONE);
  for (const block of [a, b]) for (let v = root[block]!; v !== NONE; v = nextVersion[v]!) blockOf[v] = block;
  const suspects: number[] = [];
  // For each block, an operation called after the other block had certainly begun.
  let lateInA = NONE;
  let lateInB = NONE;
  for (let i = 0; i < versionOf.length; i++) {
    const version = versionOf[i]!;
    const ownBlock = version === NONE ? NONE : blockOf[version]!;
    if (ownBlock === NONE) continue;
    if (end[i] === first[ownBlock]) suspects.push(i);
    if (ownBlock === a) {
      if (call[i]! > first[b]! && (lateInA === NONE || end[i]! < end[lateInA]!)) lateInA = i;
    } else if (call[i]! > first[a]! && (lateInB === NONE || end[i]! < end[lateInB]!)) lateInB = i;
  }
  for (const operation of [lateInA, lateInB]) if (operation !== NONE) suspects.push(operation);
  // Include the observers, which may be the only evidence of which version an append produced.
  return {
    is: 'cycle',
    suspects: suspects.flatMap((operation) => [operation, provenBy[versionOf[operation]!]!]),
  };
}

/** Returns the operations that show a cycle: states that each derive from another, with no write to start the chain. */
function cycleEvidence(
  maker: Versions['producer'],
  { provenBy, parent }: Evidence,
  root: Int32Array,
  next: Int32Array,
): number[] {
  const reached = new Uint8Array(maker.length);
  for (const first of root) for (let v = first; v !== NONE; v = next[v]!) reached[v] = 1;
  const versions = new Set<number>();
  let version = provenBy.findIndex((operation, v) => operation !== NONE && reached[v] === 0);
  while (!versions.has(version)) {
    versions.add(version);
    version = parent[version]!;
  }
  return [...versions].flatMap((v) => [maker[v]!, provenBy[v]!]);
}

/** Returns the first operation on `version` whose entry in `times` equals `time`. A loop is faster than a callback. */
function firstOperationOnVersion(
  version: number,
  versionOf: Int32Array,
  times: Float64Array,
  time: number,
): number {
  for (let i = 0; i < versionOf.length; i++) if (versionOf[i] === version && times[i] === time) return i;
  return NONE;
}
