/**
 * Finds a transaction that misses an append of a transaction that it depends on. Tests 32 readers at a time, one bit
 * each: the writers of a reader's missed appends get the reader's bit, which propagates along dependencies. A bit that
 * reaches its own reader is a violation.
 */
import type { Dependencies } from './dependencies.ts';
import type { ExternalRead } from './edges.ts';
import { AUXILIARY_EDGE, type Graph, READ_WRITE, WRITE_WRITE } from '../graph.ts';
import type { Recording } from '../recording.ts';

export interface MissedAppend {
  readonly reader: number;
  readonly key: number;
  /** The element that was appended to the key but is missing from the read. */
  readonly element: number;
  /** Edges from the element's writer to `reader`. */
  readonly path: readonly number[];
}

const BATCH_SIZE = 32;

/** Follows edges of `kinds`, which must be acyclic. Returns undefined if no append is missed. */
export function findMissedAppend(
  recording: Recording,
  dependencies: Dependencies,
  kinds: number,
): MissedAppend | undefined {
  const { graph, externalReads } = dependencies;
  // A missed append is a READ_WRITE edge that closes a cycle, so only cyclic components matter.
  const { componentByState, cyclicComponents } = graph.componentsOnCycles({
    kinds: kinds | WRITE_WRITE | READ_WRITE | AUXILIARY_EDGE,
  });
  if (cyclicComponents.length === 0) return undefined;
  const order = graph.componentsOnCycles({ kinds }).componentByState;
  const readsOf = new Map<number, ExternalRead[]>();
  for (const read of externalReads) {
    if (componentByState[read.reader] === -1) continue;
    readsOf.getOrInsert(read.reader, []).push(read);
  }
  const bits = new Int32Array(graph.nodes);
  for (const component of cyclicComponents) {
    const nodes = component.filter((node) => node < recording.length).sort((a, b) => order[b]! - order[a]!);
    const componentId = componentByState[component[0]!]!;
    const readers = nodes.filter((node) => readsOf.has(node));
    for (let from = 0; from < readers.length; from += BATCH_SIZE) {
      const batch = readers.slice(from, from + BATCH_SIZE);
      for (const node of nodes) bits[node] = 0;
      for (const [bit, reader] of batch.entries()) {
        for (const read of readsOf.get(reader)!) {
          for (const [writer] of missedWriters(recording, dependencies, read)) bits[writer]! |= 1 << bit;
        }
      }
      propagateBits(graph, kinds, nodes, componentByState, componentId, bits);
      const found = batch.find((reader, bit) => (bits[reader]! & (1 << bit)) !== 0);
      if (found !== undefined)
        return shortestPathToReader(recording, dependencies, kinds, readsOf.get(found)!);
    }
  }
  return undefined;
}

/** Propagates the bits. `nodes` must be in topological order, so that each node's bits are complete. */
function propagateBits(
  graph: Graph,
  kinds: number,
  nodes: readonly number[],
  componentByState: Int32Array,
  componentId: number,
  bits: Int32Array,
): void {
  const first = graph.edgeOffsets();
  for (const node of nodes) {
    const nodeBits = bits[node]!;
    if (nodeBits === 0) continue;
    for (let place = first[node]!; place < first[node + 1]!; place++) {
      if ((graph.edgeKindAt(place) & kinds) === 0) continue;
      const target = graph.edgeTargetAt(place);
      if (componentByState[target] === componentId) bits[target]! |= nodeBits;
    }
  }
}

/** Yields the other writers of appends that the read misses, each with the element (-1 for an unread append). */
function* missedWriters(
  { writers }: Recording,
  { versionOrders }: Dependencies,
  { reader, key, length }: ExternalRead,
): Generator<readonly [writer: number, element: number]> {
  const { elements, unreadWriters } = versionOrders[key]!;
  for (let place = Math.max(0, length); place < elements.length; place++) {
    const writer = writers.at(elements[place]!);
    if (writer >= 0 && writer !== reader) yield [writer, elements[place]!];
  }
  for (const writer of unreadWriters) if (writer !== reader) yield [writer, -1];
}

/** Returns the shortest path from the writer of a missed append to the reader. */
function shortestPathToReader(
  recording: Recording,
  dependencies: Dependencies,
  kinds: number,
  reads: readonly ExternalRead[],
): MissedAppend {
  const { graph } = dependencies;
  const { reader } = reads[0]!;
  const first = graph.edgeOffsets();
  const predecessors = new Map<
    number,
    { readonly from: number; readonly place: number; readonly origin: AppendOrigin }
  >();
  let frontier: number[] = [];
  for (const read of reads) {
    for (const [writer, element] of missedWriters(recording, dependencies, read)) {
      if (predecessors.has(writer)) continue;
      predecessors.set(writer, { from: -1, place: -1, origin: { key: read.key, element } });
      frontier.push(writer);
    }
  }
  while (frontier.length > 0) {
    const reached: number[] = [];
    for (const node of frontier) {
      for (let place = first[node]!; place < first[node + 1]!; place++) {
        const target = graph.edgeTargetAt(place);
        if ((graph.edgeKindAt(place) & kinds) === 0 || predecessors.has(target)) continue;
        const { origin } = predecessors.get(node)!;
        predecessors.set(target, { from: node, place, origin });
        if (target !== reader) {
          reached.push(target);
          continue;
        }
        const path: number[] = [];
        for (let at = predecessors.get(target)!; at.from >= 0; at = predecessors.get(at.from)!)
          path.push(at.place);
        return { reader, ...origin, path: path.reverse() };
      }
    }
    frontier = reached;
  }
  throw new Error('found no dependency path from the missed write to its reader');
}

interface AppendOrigin {
  readonly key: number;
  readonly element: number;
}
