/** Builds the edges of the dependency graph from append order, anti-dependencies, sessions and real time. */
import { AUXILIARY_EDGE, Graph, READ_WRITE, SESSION_EDGE, TIME_EDGE, WRITE_WRITE } from '../graph.ts';
import type { ReadAnomaly } from '../read-anomaly.ts';
import { OK, type Recording } from '../recording.ts';

/** An external read: the transaction saw the first `length` elements of the key's append order. */
export interface ExternalRead {
  readonly reader: number;
  readonly key: number;
  readonly length: number;
}

export interface VersionOrder {
  /** The key's append order as committed reads show it, without failed appends. */
  readonly elements: readonly number[];
  /** The transactions that took effect and appended an element to this key that no read returned. */
  readonly unreadWriters: readonly number[];
}

/** Estimates an upper bound on the edge count: two per step, plus four of time and session per transaction. */
export function estimateEdgeCount({ stepKeys, length }: Recording): number {
  return 2 * stepKeys.length + 4 * length;
}

/** Adds write-write edges between consecutive appends. Unread appends follow all appends that were read. */
export function addWriteOrderEdges(
  { writers }: Recording,
  lines: readonly VersionOrder[],
  graph: Graph,
): void {
  for (const { elements, unreadWriters } of lines) {
    for (let place = 1; place < elements.length; place++) {
      const before = writers.at(elements[place - 1]!);
      const after = writers.at(elements[place]!);
      if (before >= 0 && after >= 0) graph.add(before, after, WRITE_WRITE, elements[place]);
    }
    const last = elements.length === 0 ? -1 : writers.at(elements.at(-1)!);
    if (last >= 0) for (const other of unreadWriters) graph.add(last, other, WRITE_WRITE, elements.at(-1));
  }
}

/**
 * Adds anti-dependencies from each reader to the writer of the next append. A reader of the whole list precedes all
 * writers of unread appends. To avoid a quadratic number of edges, these go through two chains of gate nodes that lead
 * to each prefix and each suffix of the writers, which lets a reader that is also a writer skip itself.
 */
export function addAntiDependencies(
  recording: Recording,
  lines: readonly VersionOrder[],
  outside: readonly ExternalRead[],
  graph: Graph,
  misreads: ReadAnomaly[],
): void {
  const { writers } = recording;
  const gates = new Map<number, (reader: number) => boolean>();
  /** By key: the last transaction that read the whole list and appended to it. */
  const updaters = new Map<number, number>();
  for (const { reader, key, length } of outside) {
    const { elements, unreadWriters } = lines[key]!;
    if (length < elements.length) {
      const next = elements[length]!;
      if (writers.at(next) >= 0) graph.add(reader, writers.at(next), READ_WRITE, next);
      continue;
    }
    if (unreadWriters.length === 0) continue;
    const join = gates.getOrInsertComputed(key, () => createAuxiliaryNodes(unreadWriters, graph));
    if (!join(reader)) continue;
    const other = updaters.get(key);
    updaters.set(key, reader);
    if (other !== undefined) misreads.push({ name: 'lost update', reader, key, element: -1, other });
  }
}

/** Creates the gates. The returned function connects a reader and returns whether it is one of the appenders. */
function createAuxiliaryNodes(appenders: readonly number[], graph: Graph): (reader: number) => boolean {
  const count = appenders.length;
  const before = graph.nodes; // gate i has a path to the appenders 0 to i
  const after = before + count; // gate i has a path to the appenders from i on
  graph.nodes += 2 * count;
  for (const [at, appender] of appenders.entries()) {
    graph.add(before + at, appender, AUXILIARY_EDGE);
    graph.add(after + at, appender, AUXILIARY_EDGE);
    if (at > 0) graph.add(before + at, before + at - 1, AUXILIARY_EDGE);
    if (at < count - 1) graph.add(after + at, after + at + 1, AUXILIARY_EDGE);
  }
  const places = new Map(appenders.map((appender, at) => [appender, at]));
  return (reader) => {
    const place = places.get(reader);
    if (place === undefined) {
      graph.add(reader, after, READ_WRITE);
      return false;
    }
    if (place > 0) graph.add(reader, before + place - 1, READ_WRITE);
    if (place < count - 1) graph.add(reader, after + place + 1, READ_WRITE);
    return true;
  };
}

/** Maps a transaction to the nodes for its outgoing and incoming edges. Defaults to the transaction itself. */
interface EdgeEndpoints {
  from(transaction: number): number;
  to(transaction: number): number;
}
const IDENTITY_ENDPOINTS: EdgeEndpoints = { from: (one) => one, to: (one) => one };

/**
 * Adds real-time order to the graph as a chain of auxiliary nodes, one for each transaction start that follows a new
 * completion.
 */
export function addRealTimeEdges(
  { begins, ends, committedTransactions, length }: Recording,
  live: Uint8Array,
  graph: Graph,
  { from, to }: EdgeEndpoints = IDENTITY_ENDPOINTS,
): void {
  let moment = -1;
  let next = 0;
  // Transactions are numbered in the order in which they began.
  for (let one = 0; one < length; one++) {
    if (live[one] !== 1) continue;
    const begin = begins.at(one);
    if (next < committedTransactions.length && ends.at(committedTransactions.at(next)) < begin) {
      const later = graph.nodes++;
      if (moment >= 0) graph.add(moment, later, TIME_EDGE);
      for (; next < committedTransactions.length && ends.at(committedTransactions.at(next)) < begin; next++) {
        graph.add(from(committedTransactions.at(next)), later, TIME_EDGE);
      }
      moment = later;
    }
    if (moment >= 0) graph.add(moment, to(one), TIME_EDGE);
  }
}

/** Adds session edges between the transactions of each client. */
export function addSessionEdges(
  { outcomes, processes, length }: Recording,
  live: Uint8Array,
  graph: Graph,
  { from, to }: EdgeEndpoints = IDENTITY_ENDPOINTS,
): void {
  const sessions = new Map<number, number>();
  for (let one = 0; one < length; one++) {
    if (live[one] !== 1) continue;
    const process = processes.at(one);
    const before = sessions.get(process);
    if (before !== undefined) graph.add(from(before), to(one), SESSION_EDGE);
    if (outcomes.at(one) === OK) sessions.set(process, one);
  }
}
