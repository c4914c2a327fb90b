/** Finds a short cycle among constraints on the order of writes. */
import type { Access } from './history.ts';

export interface Ordering {
  readonly older: Access;
  readonly newer: Access;
}

/** A shorter cycle is sought through this many writes of the first one. */
const MAX_STARTS = 8;

/** `accessCount` is greater than every id. */
export function findCycle<Edge extends Ordering>(
  edges: readonly Edge[],
  accessCount: number,
): readonly Edge[] | undefined {
  const remaining = edgesOnOrAfterCycles(edges, accessCount);
  if (remaining.length === 0) return undefined;

  const incoming = new Map<Access, Edge[]>(remaining.map(({ newer }) => [newer, []]));
  for (const edge of remaining) incoming.get(edge.newer)!.push(edge);

  // Every remaining write has a predecessor, so a walk backwards ends on a cycle.
  let write = remaining[0]!.newer;
  for (const walked = new Set<Access>(); !walked.has(write); write = incoming.get(write)![0]!.older)
    walked.add(write);

  return shortestCycleThrough(write, incoming)
    .slice(0, MAX_STARTS)
    .map(({ older }) => shortestCycleThrough(older, incoming))
    .reduce((best, cycle) => (cycle.length < best.length ? cycle : best));
}

/** Returns what a topological sort leaves over. */
function edgesOnOrAfterCycles<Edge extends Ordering>(
  edges: readonly Edge[],
  accessCount: number,
): readonly Edge[] {
  const predecessors = new Int32Array(accessCount);
  const firstEdge = new Int32Array(accessCount).fill(-1);
  const nextEdge = new Int32Array(edges.length);
  edges.forEach(({ older, newer }, at) => {
    predecessors[newer.id]!++;
    nextEdge[at] = firstEdge[older.id]!;
    firstEdge[older.id] = at;
  });

  const ready: number[] = [];
  for (let id = 0; id < accessCount; id++) if (predecessors[id] === 0 && firstEdge[id]! >= 0) ready.push(id);
  for (let id = ready.pop(); id !== undefined; id = ready.pop()) {
    for (let at = firstEdge[id]!; at >= 0; at = nextEdge[at]!) {
      const { newer } = edges[at]!;
      if (--predecessors[newer.id]! === 0) ready.push(newer.id);
    }
  }
  return edges.filter(({ older }) => predecessors[older.id]! > 0);
}

function shortestCycleThrough<Edge extends Ordering>(
  start: Access,
  incoming: ReadonlyMap<Access, readonly Edge[]>,
): readonly Edge[] {
  const towardsStart = new Map<Access, Edge>();
  const queue = [start];
  for (let at = 0; !towardsStart.has(start); at++) {
    for (const edge of incoming.get(queue[at]!)!) {
      if (towardsStart.has(edge.older)) continue;
      towardsStart.set(edge.older, edge);
      queue.push(edge.older);
    }
  }

  const cycle = [towardsStart.get(start)!];
  while (cycle.at(-1)!.newer !== start) cycle.push(towardsStart.get(cycle.at(-1)!.newer)!);
  return cycle;
}
