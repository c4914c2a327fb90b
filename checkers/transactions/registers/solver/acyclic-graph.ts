/**
 * A graph that stays acyclic while edges are added and removed in stack order. It maintains a topological order (Pearce and
 * Kelly, 2006). Removing an edge leaves the order valid, so the order survives backtracking.
 */
import type { Budget } from '../../../budget.ts';
import type { Graph } from '../../graph.ts';
import { Int32List } from '../../integers.ts';
import type { NodeOrder } from '../order.ts';

export interface Cycle {
  /** Each node has an edge to the next, and the last to the first. */
  readonly nodes: readonly number[];
  /** The labels of the added edges on the cycle. */
  readonly labels: readonly number[];
}

/** The edges of one direction: fixed edges in rows, added edges in a linked list per node. */
interface Adjacency {
  readonly rows: Int32Array;
  readonly fixed: Int32Array;
  readonly last: Int32Array;
  readonly previous: Int32List;
  readonly ends: Int32List;
}

export class AcyclicGraph {
  readonly ordering: NodeOrder;
  readonly #forwardEdges: Adjacency;
  readonly #backwardEdges: Adjacency;
  readonly #labels = new Int32List();
  readonly #budget: Budget;
  readonly #onMove: (node: number) => void;
  /** By node: the search that visited it last, the node that it was reached from, and the added edge used, or -1. */
  readonly #lastVisitingSearch: Int32Array;
  readonly #parents: Int32Array;
  readonly #parentEdges: Int32Array;
  #search = 0;

  constructor(graph: Graph, ordering: NodeOrder, budget: Budget, onMove: (node: number) => void) {
    budget.spend(4 * (graph.nodes + graph.edgeCount));
    this.ordering = { nodes: ordering.nodes.slice(), positions: ordering.positions.slice() };
    this.#budget = budget;
    this.#onMove = onMove;
    [this.#forwardEdges, this.#backwardEdges] = adjacenciesOf(graph);
    this.#lastVisitingSearch = new Int32Array(graph.nodes);
    this.#parents = new Int32Array(graph.nodes);
    this.#parentEdges = new Int32Array(graph.nodes);
  }

  /** The number of added edges. */
  get size(): number {
    return this.#labels.length;
  }

  /** Adds the edge, unless it closes a cycle: then returns the cycle with the fewest added edges. */
  add(from: number, to: number, label: number): Cycle | undefined {
    const { positions } = this.ordering;
    if (positions[from]! > positions[to]!) {
      const low = positions[to]!;
      const high = positions[from]!;
      const descendants = this.#reachableBetween(this.#forwardEdges, to, from, low, high);
      if (descendants === undefined) return this.#buildCycle(from, to, label);
      this.#reorder(this.#reachableBetween(this.#backwardEdges, from, to, low, high)!, descendants);
    }
    addEdge(this.#forwardEdges, from, to);
    addEdge(this.#backwardEdges, to, from);
    this.#labels.push(label);
    return undefined;
  }

  /** Removes the most recently added edges until `size` remain. */
  truncate(size: number): void {
    const forward = this.#forwardEdges;
    const backward = this.#backwardEdges;
    for (let edge = this.size - 1; edge >= size; edge--) {
      forward.last[backward.ends.at(edge)] = forward.previous.at(edge);
      backward.last[forward.ends.at(edge)] = backward.previous.at(edge);
    }
    for (const list of [forward.previous, forward.ends, backward.previous, backward.ends, this.#labels])
      list.length = size;
  }

  /** Returns the nodes that `start` reaches between two positions, or undefined if `goal` is among them. */
  #reachableBetween(
    edges: Adjacency,
    start: number,
    goal: number,
    low: number,
    high: number,
  ): number[] | undefined {
    const { rows, fixed, last, previous, ends } = edges;
    const { positions } = this.ordering;
    const visited = this.#lastVisitingSearch;
    const search = ++this.#search;
    const reached = [start];
    // Pairs of a node and one of its added edges, followed only once the fixed edges are exhausted.
    const deferred: number[] = [];
    const visit = (node: number, parent: number, edge: number): void => {
      if (visited[node] === search || positions[node]! < low || positions[node]! > high) return;
      visited[node] = search;
      this.#parents[node] = parent;
      this.#parentEdges[node] = edge;
      reached.push(node);
    };
    visited[start] = search;
    let work = 50;
    for (let at = 0, next = 0; visited[goal] !== search;) {
      if (at < reached.length) {
        const node = reached[at++]!;
        for (let place = rows[node]!; place < rows[node + 1]!; place++) visit(fixed[place]!, node, -1);
        for (let edge = last[node]!; edge >= 0; edge = previous.at(edge)) deferred.push(node, edge);
        work += 4 + rows[node + 1]! - rows[node]!;
      } else if (next < deferred.length) {
        visit(ends.at(deferred[next + 1]!), deferred[next]!, deferred[next + 1]!);
        next += 2;
      } else break;
    }
    this.#budget.spend(work + deferred.length);
    return visited[goal] === search ? undefined : reached;
  }

  #buildCycle(from: number, to: number, label: number): Cycle {
    const nodes = [from];
    const labels = [label];
    for (let node = from; node !== to; node = this.#parents[node]!) {
      nodes.push(this.#parents[node]!);
      if (this.#parentEdges[node]! >= 0) labels.push(this.#labels.at(this.#parentEdges[node]!));
    }
    return { nodes: nodes.reverse(), labels };
  }

  /** Moves `ancestors` before `descendants`, using only the positions that these nodes occupy. */
  #reorder(ancestors: readonly number[], descendants: readonly number[]): void {
    const { nodes, positions } = this.ordering;
    const slots = new Int32Array(ancestors.length + descendants.length);
    this.#budget.spend(100 + 30 * slots.length);
    for (let at = 0; at < ancestors.length; at++) slots[at] = positions[ancestors[at]!]!;
    for (let at = 0; at < descendants.length; at++)
      slots[ancestors.length + at] = positions[descendants[at]!]!;
    slots.subarray(0, ancestors.length).sort();
    slots.subarray(ancestors.length).sort();
    const moved = slots.map((position) => nodes[position]!);
    slots.sort();
    for (let at = 0; at < slots.length; at++) {
      nodes[slots[at]!] = moved[at]!;
      positions[moved[at]!] = slots[at]!;
      this.#onMove(moved[at]!);
    }
  }
}

function addEdge({ last, previous, ends }: Adjacency, node: number, end: number): void {
  previous.push(last[node]!);
  last[node] = ends.length;
  ends.push(end);
}

function adjacenciesOf(graph: Graph): readonly [forward: Adjacency, backward: Adjacency] {
  const rows = graph.edgeOffsets();
  const targets = new Int32Array(graph.edgeCount);
  const sources = new Int32Array(graph.edgeCount);
  const backRows = new Int32Array(graph.nodes + 1);
  for (let place = 0; place < targets.length; place++)
    backRows[(targets[place] = graph.edgeTargetAt(place)) + 1]!++;
  for (let node = 0; node < graph.nodes; node++) backRows[node + 1]! += backRows[node]!;
  const next = backRows.slice();
  for (let node = 0; node < graph.nodes; node++) {
    for (let place = rows[node]!; place < rows[node + 1]!; place++) sources[next[targets[place]!]!++] = node;
  }
  const adjacency = (starts: Int32Array, fixed: Int32Array): Adjacency => ({
    rows: starts,
    fixed,
    last: new Int32Array(graph.nodes).fill(-1),
    previous: new Int32List(),
    ends: new Int32List(),
  });
  return [adjacency(rows, targets), adjacency(backRows, sources)];
}
