/**
 * The ordering constraints of one isolation level, as a directed graph. The graph starts with the edges from reads,
 * sessions and real time, and grows as the order of writes is deduced. A cycle rules the level out.
 *
 * Under snapshot isolation a transaction has two nodes, its begin and its commit; at other levels it has one. Each
 * version has a node that follows all its readers, so that one edge orders all of them before a later write.
 */
import { addSessionEdges, addRealTimeEdges } from '../lists/edges.ts';
import { AUXILIARY_EDGE, Graph, READ_WRITE, WRITE_READ, WRITE_WRITE } from '../graph.ts';
import { Int32List } from '../integers.ts';
import type { RegisterHistory } from './history.ts';
import type { VersionPair, Versions } from './versions.ts';

export type Isolation = 'committed' | 'atomic' | 'causal' | 'parallel' | 'snapshot' | 'serial';
export type OrderConstraint = 'none' | 'session' | 'time';

/** The kind of the edge from a transaction's begin to its commit. */
export const BEGIN_COMMIT_EDGE = 64;

/** The rules by which one version precedes another. A reader of the later version saw the earlier writer. */
export const RULE_READER_SAW_WRITER = 0;
/** The earlier writer began before the later writer committed, and writers of one key do not overlap. */
export const RULE_NO_CONCURRENT_WRITERS = 1;
/** The earlier version directly replaced a version that precedes the later one. */
export const RULE_DIRECT_SUCCESSOR = 2;
/** One case of a case split. */
export const RULE_ASSUMED = 3;
export type EdgeRule =
  | typeof RULE_READER_SAW_WRITER
  | typeof RULE_NO_CONCURRENT_WRITERS
  | typeof RULE_DIRECT_SUCCESSOR
  | typeof RULE_ASSUMED;

export class Constraints {
  readonly history: RegisterHistory;
  readonly versions: Versions;
  readonly graph: Graph;
  readonly isolation: Isolation;
  readonly order: OrderConstraint;
  /** Nodes per transaction. */
  readonly nodesPerTransaction: number;
  readonly transactions: number;
  /** By node: its position in the most recent topological order, if there was one. Bounds the search for paths. */
  positions: Int32Array | undefined;
  /** The number of edges that the history gives directly. All later edges are deduced. */
  readonly givenEdgeCount: number;
  /** The deduction rule of each deduced edge. */
  readonly #rules = new Int32List();
  /** Pairs of chains whose order is in the graph. */
  readonly #orderedPairs: Set<number>;

  /** If `original` is given, the new graph is a copy of `original`. */
  constructor(
    history: RegisterHistory,
    isolation: Isolation,
    order: OrderConstraint,
    original?: Constraints,
  ) {
    const { recording, versions } = history;
    this.history = history;
    this.versions = versions;
    this.isolation = isolation;
    this.order = order;
    this.nodesPerTransaction = isolation === 'snapshot' ? 2 : 1;
    this.transactions = recording.length;
    this.#orderedPairs = new Set(original === undefined ? [] : original.#orderedPairs);
    if (original !== undefined) {
      this.graph = original.graph.copy();
      this.givenEdgeCount = original.givenEdgeCount;
      this.positions = original.positions;
      for (let at = 0; at < original.#rules.length; at++) this.#rules.push(original.#rules.at(at));
      return;
    }
    const nodes = recording.length * this.nodesPerTransaction + versions.allVersions.length;
    this.graph = new Graph(
      nodes,
      2 * recording.reads.length + versions.allVersions.length + 4 * recording.length,
    );
    this.#addReads();
    const ends = {
      from: (one: number) => this.transactionCommitNode(one),
      to: (one: number) => this.transactionBeginNode(one),
    };
    if (order === 'session') addSessionEdges(recording, versions.tookEffect, this.graph, ends);
    if (order === 'time') addRealTimeEdges(recording, versions.tookEffect, this.graph, ends);
    this.givenEdgeCount = this.graph.edgeCount;
  }

  /** Whether a reader must precede the writers of later versions. */
  get hasAntiDependencies(): boolean {
    return this.isolation === 'serial' || this.isolation === 'snapshot';
  }

  /** The work of one pass over the graph. */
  get size(): number {
    return this.graph.nodes + this.graph.edgeCount;
  }

  /** The approximate memory that the graph and a pass over it need. */
  get bytes(): number {
    return 48 * this.size + 32 * this.#orderedPairs.size;
  }

  transactionBeginNode(transaction: number): number {
    return transaction * this.nodesPerTransaction;
  }

  transactionCommitNode(transaction: number): number {
    return transaction * this.nodesPerTransaction + this.nodesPerTransaction - 1;
  }

  /** Returns -1 for a node that belongs to no transaction. */
  transactionOf(node: number): number {
    return node < this.transactions * this.nodesPerTransaction ? node >> (this.nodesPerTransaction - 1) : -1;
  }

  /** Returns the auxiliary node that follows all readers of a version, except the readers that overwrite it. */
  nodeAfterReaders(version: number): number {
    return this.transactions * this.nodesPerTransaction + version;
  }

  /** The begin and the commit of a version's writer. */
  writerBeginNode(version: number): number {
    return this.transactionBeginNode(this.history.writers[version]!);
  }

  writerCommitNode(version: number): number {
    return this.transactionCommitNode(this.history.writers[version]!);
  }

  ruleOf(edge: number): EdgeRule {
    return this.#rules.at(edge - this.givenEdgeCount) as EdgeRule;
  }

  /** Returns a copy in which the chain `one` precedes the chain `other`. */
  withAssumedOrder([one, other]: VersionPair): Constraints {
    const copy = new Constraints(this.history, this.isolation, this.order, this);
    copy.orderChains(one, other, RULE_ASSUMED);
    return copy;
  }

  /** Whether the chain `one` is known to precede the chain `other`. */
  precedes(one: number, other: number): boolean {
    return (
      one < this.versions.byKey.length ||
      this.#orderedPairs.has(one * this.versions.allVersions.length + other)
    );
  }

  /** Records that the version `one` was written before the version `other`. */
  orderVersions(one: number, other: number, rule: EdgeRule): void {
    this.#addDeducedEdge(this.writerCommitNode(one), this.writerBeginNode(other), WRITE_WRITE, other, rule);
  }

  /**
   * Records that the version chain `one` precedes the chain `other`, as deduced by `rule`. The rule orders the first
   * version of `one` before the last version of `other` (the first, for an assumption). The orderings of the remaining
   * versions follow from that, and each gets its own edge so that the proof can cite it.
   */
  orderChains(one: number, other: number, rule: EdgeRule): void {
    const { previous, tail } = this.history.chains;
    this.#orderedPairs.add(one * this.versions.allVersions.length + other);
    const last = rule === RULE_ASSUMED ? other : tail[other]!;
    // If a transaction is a single graph node, the path that justified the `RULE_NO_CONCURRENT_WRITERS` rule already orders the two
    // writers.
    if (rule !== RULE_NO_CONCURRENT_WRITERS || this.nodesPerTransaction === 2)
      this.orderVersions(one, last, rule);
    for (let version = previous[last]!; version >= 0; version = previous[version]!)
      this.orderVersions(one, version, RULE_READER_SAW_WRITER);
    this.orderRestOfChain(one, other);
  }

  /**
   * Given that the chain head `one` precedes the version `other`, orders the rest of that chain and the readers of its
   * last version before `other` too.
   */
  orderRestOfChain(one: number, other: number): void {
    const { next, tail } = this.history.chains;
    for (let version = next[one]!; version >= 0; version = next[version]!)
      this.orderVersions(version, other, RULE_DIRECT_SUCCESSOR);
    if (this.hasAntiDependencies && this.history.readerCounts[tail[one]!]! > 0)
      this.#addDeducedEdge(
        this.nodeAfterReaders(tail[one]!),
        this.writerCommitNode(other),
        AUXILIARY_EDGE,
        other,
        RULE_DIRECT_SUCCESSOR,
      );
  }

  /** Adds the two edges by which a reader of the initial version precedes a version of the same key. */
  orderInitialRead(reader: number, version: number): void {
    const { key } = this.versions.allVersions[version]!;
    this.#addDeducedEdge(
      this.transactionBeginNode(reader),
      this.nodeAfterReaders(key),
      READ_WRITE,
      key,
      RULE_DIRECT_SUCCESSOR,
    );
    this.#addDeducedEdge(
      this.nodeAfterReaders(key),
      this.writerCommitNode(version),
      AUXILIARY_EDGE,
      version,
      RULE_DIRECT_SUCCESSOR,
    );
  }

  #addDeducedEdge(from: number, to: number, kind: number, version: number, rule: EdgeRule): void {
    this.graph.add(from, to, kind, version);
    if (this.givenEdgeCount + this.#rules.length < this.graph.edgeCount) this.#rules.push(rule);
  }

  #addReads(): void {
    const { allVersions, tookEffect } = this.versions;
    const { graph } = this;
    for (let one = 0; this.nodesPerTransaction === 2 && one < this.transactions; one++) {
      if (tookEffect[one] === 1)
        graph.add(this.transactionBeginNode(one), this.transactionCommitNode(one), BEGIN_COMMIT_EDGE);
    }
    const next = this.hasAntiDependencies ? this.history.chains.next : undefined;
    for (let version = 0; version < allVersions.length; version++) {
      const { writer, readers, updaters } = allVersions[version]!;
      if (writer >= 0) {
        const commit = this.transactionCommitNode(writer);
        for (const reader of readers)
          graph.add(commit, this.transactionBeginNode(reader), WRITE_READ, version);
        for (const reader of updaters)
          graph.add(commit, this.transactionBeginNode(reader), WRITE_READ, version);
      }
      for (const reader of readers)
        graph.add(this.transactionBeginNode(reader), this.nodeAfterReaders(version), READ_WRITE, version);
      if (next !== undefined && next[version]! >= 0 && readers.length > 0)
        graph.add(
          this.nodeAfterReaders(version),
          this.writerCommitNode(next[version]!),
          AUXILIARY_EDGE,
          next[version],
        );
    }
  }
}
