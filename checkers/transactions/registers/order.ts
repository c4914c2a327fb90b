/** Topological orders of a constraint graph. An order is a candidate execution: it fixes the order of all writes. */
import type { Budget } from '../../budget.ts';
import type { Constraints } from './constraints.ts';
import { Heap } from './heap.ts';

export interface NodeOrder {
  /** The nodes in order, and the position of each node. */
  readonly nodes: Int32Array;
  readonly positions: Int32Array;
}

/** The work of sorting, per node and edge. */
const SORT_WORK = 12;
/** After this many waits a writer is no longer woken, which keeps scheduling near-linear on hot keys. */
const MAX_WAITS = 32;

/**
 * Returns an order that is likely to be a valid execution, or undefined if the graph has a cycle. Also updates
 * `constraints.positions`.
 */
export function likelyOrder(constraints: Constraints, budget: Budget): NodeOrder | undefined {
  budget.checkMemory(constraints.bytes);
  budget.spend(SORT_WORK * constraints.size);
  const { isTimed, commitDeadlines } = constraints.history;
  const ranks = isTimed ? commitDeadlines : depthsOf(constraints);
  const nodes = ranks && new Scheduler(constraints, ranks, budget).run();
  if (nodes === undefined) return undefined;
  const positions = new Int32Array(nodes.length);
  for (let position = 0; position < nodes.length; position++) positions[nodes[position]!] = position;
  constraints.positions = positions;
  return { nodes, positions };
}

function inDegreesOf({ graph }: Constraints): Int32Array {
  graph.edgeOffsets();
  const degrees = new Int32Array(graph.nodes);
  for (let place = 0; place < graph.edgeCount; place++) degrees[graph.edgeTargetAt(place)]!++;
  return degrees;
}

/**
 * Estimates when each transaction ran in a history without real times: the longest path that leads to it, minus the
 * longest path that starts from it. Returns undefined if the graph has a cycle.
 */
function depthsOf(constraints: Constraints): Int32Array | undefined {
  const { graph, transactions } = constraints;
  const rows = graph.edgeOffsets();
  const degrees = inDegreesOf(constraints);
  const queue = new Int32Array(graph.nodes);
  const depths = new Int32Array(graph.nodes);
  const heights = new Int32Array(graph.nodes);
  let count = 0;
  for (let node = 0; node < graph.nodes; node++) if (degrees[node] === 0) queue[count++] = node;
  for (let at = 0; at < count; at++) {
    const node = queue[at]!;
    for (let place = rows[node]!; place < rows[node + 1]!; place++) {
      const target = graph.edgeTargetAt(place);
      depths[target] = Math.max(depths[target]!, depths[node]! + 1);
      if (--degrees[target]! === 0) queue[count++] = target;
    }
  }
  if (count < graph.nodes) return undefined;
  for (let at = count - 1; at >= 0; at--) {
    const node = queue[at]!;
    for (let place = rows[node]!; place < rows[node + 1]!; place++)
      heights[node] = Math.max(heights[node]!, heights[graph.edgeTargetAt(place)]! + 1);
  }
  const ranks = new Int32Array(transactions);
  for (let one = 0; one < transactions; one++)
    ranks[one] =
      depths[constraints.transactionCommitNode(one)]! - heights[constraints.transactionCommitNode(one)]!;
  return ranks;
}

/**
 * Schedules nodes as a database would: a writer waits until the current version of each of its keys has no readers left,
 * and holds a lock from its begin to its commit. If all writers wait, the one with the lowest rank proceeds anyway.
 */
class Scheduler {
  readonly #constraints: Constraints;
  readonly #budget: Budget;
  readonly #degrees: Int32Array;
  /** Ready nodes that write nothing, and so can be placed at once. */
  readonly #readyReaders: number[] = [];
  readonly #writers: Heap;
  /** Every node that has waited, including those placed since. */
  readonly #blockedNodes: Heap;
  readonly #ranks: Int32Array;
  /** By key: the current version, whether the key is locked, and the nodes that wait for it. */
  readonly #currentVersions: Int32Array;
  readonly #isLocked: Uint8Array;
  readonly #waitersByKey: (number[] | undefined)[];
  /** By node: how often it has waited. */
  readonly #waitCounts: Uint8Array;
  /** By version: the readers that have not been placed. */
  readonly #unplacedReaderCounts: Int32Array;

  constructor(constraints: Constraints, ranks: Int32Array, budget: Budget) {
    const { versions, nodesPerTransaction, transactions, history } = constraints;
    this.#constraints = constraints;
    this.#budget = budget;
    this.#degrees = inDegreesOf(constraints);
    this.#ranks = new Int32Array(transactions * nodesPerTransaction);
    for (let node = 0; node < this.#ranks.length; node++)
      this.#ranks[node] = ranks[node >> (nodesPerTransaction - 1)]!;
    this.#writers = new Heap(this.#ranks);
    this.#blockedNodes = new Heap(this.#ranks);
    this.#currentVersions = Int32Array.from(versions.byKey, (_, key) => key);
    this.#isLocked = new Uint8Array(versions.byKey.length);
    this.#waitersByKey = versions.byKey.map(() => undefined);
    this.#waitCounts = new Uint8Array(this.#ranks.length);
    this.#unplacedReaderCounts = history.readerCounts.slice();
  }

  run(): Int32Array | undefined {
    const { graph, isolation } = this.#constraints;
    const rows = graph.edgeOffsets();
    const degrees = this.#degrees;
    const nodes = new Int32Array(graph.nodes);
    // Read committed and read atomic accept any topological order, so those levels need no locks.
    const hasLocks = isolation !== 'committed' && isolation !== 'atomic';
    let count = 0;
    for (let node = graph.nodes - 1; node >= 0; node--) if (degrees[node] === 0) this.#markReady(node);
    for (;;) {
      const ready = this.#readyReaders.pop() ?? (this.#isOverdue() ? undefined : this.#writers.pop());
      const node = ready ?? this.#blockedNodes.pop();
      if (node === undefined) return count === graph.nodes ? nodes : undefined;
      if (hasLocks && node < this.#ranks.length && !this.#tryToRun(node, ready === undefined)) continue;
      degrees[node] = -1;
      nodes[count++] = node;
      for (let place = rows[node]!; place < rows[node + 1]!; place++) {
        if (--degrees[graph.edgeTargetAt(place)]! === 0) this.#markReady(graph.edgeTargetAt(place));
      }
    }
  }

  /** Whether, by the history's real times, a waiting writer had committed before the next ready writer began. */
  #isOverdue(): boolean {
    const { history, nodesPerTransaction } = this.#constraints;
    const waiting = this.#blockedNodes.peek();
    const next = this.#writers.peek();
    if (!history.isTimed || waiting === undefined || next === undefined) return false;
    return this.#ranks[waiting]! < history.recording.begins.at(next >> (nodesPerTransaction - 1));
  }

  #markReady(node: number): void {
    const one = this.#constraints.transactionOf(node);
    if (one >= 0 && this.#constraints.versions.writtenVersions[one]!.length > 0) this.#writers.push(node);
    else this.#readyReaders.push(node);
  }

  /** Returns false if the node has to wait, or has been placed already. */
  #tryToRun(node: number, isForced: boolean): boolean {
    if (this.#degrees[node]! < 0) return false;
    const key = isForced ? -1 : this.#blockingKey(node);
    if (key < 0) {
      this.#apply(node);
      return true;
    }
    this.#budget.spend(2 * SORT_WORK);
    if (this.#waitCounts[node]!++ === 0) this.#blockedNodes.push(node);
    if (this.#waitCounts[node]! < MAX_WAITS) (this.#waitersByKey[key] ??= []).push(node);
    return false;
  }

  #blockingKey(node: number): number {
    const { versions, nodesPerTransaction } = this.#constraints;
    const { allVersions, writtenVersions } = versions;
    const one = node >> (nodesPerTransaction - 1);
    for (const version of writtenVersions[one]!) {
      const { key } = allVersions[version]!;
      const current = this.#currentVersions[key]!;
      if (nodesPerTransaction === 1 || (node & 1) === 0) {
        const updater = allVersions[current]!.updaters[0] ?? one;
        if (
          this.#isLocked[key] === 1 ||
          (updater !== one && this.#degrees[updater * nodesPerTransaction]! >= 0)
        )
          return key;
      }
      if ((nodesPerTransaction === 1 || (node & 1) === 1) && this.#unplacedReaderCounts[current]! > 0)
        return key;
    }
    return -1;
  }

  #apply(node: number): void {
    const { versions, nodesPerTransaction } = this.#constraints;
    const { allVersions, writtenVersions, read } = versions;
    const one = node >> (nodesPerTransaction - 1);
    const isCommit = nodesPerTransaction === 1 || (node & 1) === 1;
    if (nodesPerTransaction === 1 || !isCommit) {
      for (const version of read[one]!) {
        const { key, updaters } = allVersions[version]!;
        if (
          updaters[0] === one ||
          --this.#unplacedReaderCounts[version]! > 0 ||
          version !== this.#currentVersions[key]
        )
          continue;
        this.#wakeWaiters(key);
      }
    }
    for (const version of writtenVersions[one]!) {
      const { key } = allVersions[version]!;
      this.#isLocked[key] = isCommit ? 0 : 1;
      if (!isCommit) continue;
      this.#currentVersions[key] = version;
      this.#wakeWaiters(key);
    }
  }

  #wakeWaiters(key: number): void {
    const waiting = this.#waitersByKey[key];
    if (waiting === undefined) return;
    this.#waitersByKey[key] = undefined;
    for (const node of waiting) this.#writers.push(node);
  }
}
