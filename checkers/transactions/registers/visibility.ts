/**
 * The rule of the weak levels: if a reader of version V sees another writer of the same key, that writer precedes V. The
 * levels differ in what a reader sees, and need no search (Biswas and Enea, OOPSLA 2019; Møldrup and Pavlogiannis, "AWDIT",
 * PLDI 2025).
 */
import type { Budget } from '../../budget.ts';
import { READ_WRITE, SESSION_EDGE, WRITE_READ, WRITE_WRITE } from '../graph.ts';
import { Int32List } from '../integers.ts';
import { type Constraints, RULE_READER_SAW_WRITER } from './constraints.ts';
import type { NodeOrder } from './order.ts';
import { Reachability, sessionsOf } from './reachability.ts';

/** A transaction that read the initial version of a key, although it sees the writer of `version`. */
export interface MissedWrite {
  readonly version: number;
}

/** `complete`: every consequence is in the graph. `partial`: call again with a new order. `unchanged`: the order is valid. */
export type DeductionStatus = 'complete' | 'partial' | 'unchanged' | MissedWrite;

/** With more sessions than this, checking only the pairs that the order violates is faster than vector clocks. */
const MAX_CLOCK_SESSIONS = 64;

/** The kinds of edges along which a transaction sees another. */
export function visibilityEdgeKinds({ isolation }: Constraints): number {
  if (isolation === 'atomic' || isolation === 'causal') return WRITE_READ | SESSION_EDGE;
  return isolation === 'parallel' ? WRITE_READ | WRITE_WRITE : -1;
}

export function deduceFromVisibility(
  constraints: Constraints,
  ordering: NodeOrder,
  budget: Budget,
): DeductionStatus {
  if (constraints.isolation === 'atomic') return deduceFromReads(constraints, budget);
  const paths = new Reachability(
    constraints,
    ordering,
    visibilityEdgeKinds(constraints) | READ_WRITE,
    budget,
  );
  const observations = indexReadsByKey(constraints, ordering, budget);
  const sessions = constraints.order === 'session' ? sessionsOf(constraints) : undefined;
  return sessions !== undefined && sessions.length <= MAX_CLOCK_SESSIONS
    ? deduceFromVectorClocks(constraints, ordering, paths, observations, sessions, budget)
    : deduceFromViolations(constraints, ordering, paths, observations, budget);
}

/** Read atomic: a transaction sees the transactions that it read from. */
function deduceFromReads(constraints: Constraints, budget: Budget): DeductionStatus {
  const { allVersions, byKey, read, writtenVersions } = constraints.versions;
  const readBy = new Int32Array(byKey.length).fill(-1);
  const readVersion = new Int32Array(byKey.length);
  const seenBy = new Int32Array(read.length).fill(-1);
  const indexes = new Map<number, ReadonlyMap<number, number>>();
  /**
   * Returns the writes of `writer` that may concern the keys in `reads`. Uses an index if the writer has far more
   * writes, as a transaction that loads every key does.
   */
  const relevantWrites = (writer: number, reads: readonly number[]): readonly number[] => {
    const writes = writtenVersions[writer]!;
    if (writes.length <= 8 * reads.length) return writes;
    const index =
      indexes.get(writer) ?? new Map(writes.map((version) => [allVersions[version]!.key, version]));
    indexes.set(writer, index);
    return reads.flatMap((version) => index.get(allVersions[version]!.key) ?? []);
  };
  for (const [reader, reads] of read.entries()) {
    for (const version of reads) {
      readBy[allVersions[version]!.key] = reader;
      readVersion[allVersions[version]!.key] = version;
    }
    for (const source of reads) {
      const { writer } = allVersions[source]!;
      if (writer < 0 || seenBy[writer] === reader) continue;
      seenBy[writer] = reader;
      const writes = relevantWrites(writer, reads);
      budget.spend(4 * writes.length);
      for (const version of writes) {
        const { key } = allVersions[version]!;
        if (readBy[key] !== reader || readVersion[key] === version) continue;
        if (readVersion[key] === key) return { version };
        constraints.orderVersions(version, readVersion[key]!, RULE_READER_SAW_WRITER);
      }
    }
  }
  return 'complete';
}

/** The reads of each key, as positions. All plain readers of a version count as one observation. */
interface ReadsByKey {
  /** By key: its first observation. */
  readonly rows: Int32Array;
  readonly versions: Int32List;
  /** The position of the version's writer (-1 if initial), and of the reader. */
  readonly writtenAt: Int32List;
  readonly readAt: Int32List;
}

function indexReadsByKey(constraints: Constraints, { positions }: NodeOrder, budget: Budget): ReadsByKey {
  const { allVersions, byKey } = constraints.versions;
  budget.spend(10 * allVersions.length);
  const rows = new Int32Array(byKey.length + 1);
  const versions = new Int32List();
  const writtenAt = new Int32List();
  const readAt = new Int32List();
  const observe = (version: number, writer: number, node: number): void => {
    versions.push(version);
    writtenAt.push(writer < 0 ? -1 : positions[writer]!);
    readAt.push(positions[node]!);
  };
  const add = (version: number): void => {
    const { writer, readers, updaters } = allVersions[version]!;
    if (readers.length > 0) observe(version, writer, constraints.nodeAfterReaders(version));
    for (const updater of updaters) observe(version, writer, updater);
  };
  for (let key = 0; key < byKey.length; key++) {
    add(key);
    for (const version of byKey[key]!) add(version);
    rows[key + 1] = versions.length;
  }
  return { rows, versions, writtenAt, readAt };
}

/** Causal consistency with sessions: for each read and each session, only the last visible write of the key matters. */
function deduceFromVectorClocks(
  constraints: Constraints,
  { positions }: NodeOrder,
  paths: Reachability,
  { rows, versions, writtenAt, readAt }: ReadsByKey,
  sessions: readonly (readonly number[])[],
  budget: Budget,
): DeductionStatus {
  const { allVersions, writtenVersions } = constraints.versions;
  for (const session of sessions) {
    const byKey = new Map<number, { readonly versions: number[]; readonly positions: number[] }>();
    for (const writer of session) {
      for (const version of writtenVersions[writer]!) {
        let writes = byKey.get(allVersions[version]!.key);
        if (writes === undefined)
          byKey.set(allVersions[version]!.key, (writes = { versions: [], positions: [] }));
        writes.versions.push(version);
        writes.positions.push(positions[writer]!);
      }
    }
    if (byKey.size === 0) continue;
    const clock = paths.computeSessionClock(session);
    for (const [key, writes] of byKey) {
      budget.spend(6 * (rows[key + 1]! - rows[key]!));
      for (let at = rows[key]!; at < rows[key + 1]!; at++) {
        // Exclude the reader's own position, because a transaction that also writes the key does not see that write.
        const last = countBelow(writes.positions, Math.min(clock[readAt.at(at)]!, readAt.at(at))) - 1;
        if (last < 0) continue;
        const version = writes.versions[last]!;
        if (writtenAt.at(at) < 0) return { version };
        if (clock[writtenAt.at(at)]! <= writes.positions[last]!)
          constraints.orderVersions(version, versions.at(at), RULE_READER_SAW_WRITER);
      }
    }
    budget.checkMemory(constraints.bytes);
  }
  return 'complete';
}

/** Applies the rule only to writes that the order places between a version and one of its readers. */
function deduceFromViolations(
  constraints: Constraints,
  { positions }: NodeOrder,
  paths: Reachability,
  { rows, versions, writtenAt, readAt }: ReadsByKey,
  budget: Budget,
): DeductionStatus {
  const { allVersions, byKey } = constraints.versions;
  const positionOf = (version: number): number => positions[constraints.writerCommitNode(version)]!;
  // For each reachability query: the version that was read, and the write that its reader may have seen.
  const observed = new Int32List();
  const seen = new Int32List();
  for (const [key, unsorted] of byKey.entries()) {
    budget.spend(20 * unsorted.length);
    const writes = unsorted.toSorted((a, b) => positionOf(a) - positionOf(b));
    const places = writes.map(positionOf);
    for (let at = rows[key]!; at < rows[key + 1]!; at++) {
      const end = countBelow(places, readAt.at(at));
      for (let write = countBelow(places, writtenAt.at(at) + 1); write < end; write++) {
        paths.addQuery(places[write]!, readAt.at(at));
        observed.push(versions.at(at));
        seen.push(writes[write]!);
      }
    }
  }
  const answers = paths.answerQueries();
  for (let query = 0; query < answers.length; query++) {
    if (answers[query] === 0) continue;
    if (allVersions[observed.at(query)]!.writer < 0) return { version: seen.at(query) };
    constraints.orderVersions(seen.at(query), observed.at(query), RULE_READER_SAW_WRITER);
  }
  return answers.includes(1) ? 'partial' : 'unchanged';
}

/** The number of items of an ascending list that are less than `limit`. */
export function countBelow(sorted: readonly number[], limit: number): number {
  let low = 0;
  let high = sorted.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (sorted[middle]! < limit) low = middle + 1;
    else high = middle;
  }
  return low;
}
