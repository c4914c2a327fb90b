/** Answers batches of reachability queries on an acyclic constraint graph. */
import type { Budget } from '../../budget.ts';
import { Int32List } from '../integers.ts';
import type { Constraints } from './constraints.ts';
import type { NodeOrder } from './order.ts';

const BITS_PER_WORD = 32;

/** All nodes are given by their positions in the ordering, so every edge leads forward. */
export class Reachability {
  readonly #constraints: Constraints;
  readonly #ordering: NodeOrder;
  readonly #budget: Budget;
  /** By position: where its edges start in `#targets`. */
  readonly #edgeOffsets: Int32Array;
  readonly #targets: Int32Array;
  readonly #labels: Int32Array;
  readonly #sources = new Int32List();
  readonly #queryTargets = new Int32List();

  /** Paths use only edges of `kinds`. */
  constructor(constraints: Constraints, ordering: NodeOrder, kinds: number, budget: Budget) {
    const { graph } = constraints;
    const { nodes, positions } = ordering;
    budget.spend(3 * constraints.size);
    this.#constraints = constraints;
    this.#ordering = ordering;
    this.#budget = budget;
    this.#edgeOffsets = new Int32Array(nodes.length + 1);
    this.#targets = new Int32Array(graph.edgeCount);
    this.#labels = new Int32Array(nodes.length);
    const rows = graph.edgeOffsets();
    let count = 0;
    for (let position = 0; position < nodes.length; position++) {
      const node = nodes[position]!;
      for (let place = rows[node]!; place < rows[node + 1]!; place++) {
        if ((graph.edgeKindAt(place) & kinds) !== 0)
          this.#targets[count++] = positions[graph.edgeTargetAt(place)]!;
      }
      this.#edgeOffsets[position + 1] = count;
    }
  }

  /** Queues a query and returns its index in the answers. `from` must belong to a transaction. */
  addQuery(from: number, to: number): number {
    this.#budget.spend(20);
    this.#budget.checkMemory(this.#constraints.bytes + 32 * this.#sources.length);
    this.#sources.push(from);
    this.#queryTargets.push(to);
    return this.#sources.length - 1;
  }

  /** Returns 1 for each query that has a path. Uses one pass per 32 sources or one pass per session, whichever is shorter. */
  answerQueries(): Uint8Array {
    const bySource = this.#groupQueries((from) => from, this.#labels.length);
    const batches = this.#batchesOf(bySource);
    const answers = new Uint8Array(this.#sources.length);
    if (this.#constraints.order !== 'none') {
      const sessions = sessionsOf(this.#constraints);
      const span = batches.reduce((sum, { start, end }) => sum + end - start, 0);
      if (sessions.length * this.#labels.length < span) return this.#answerBySession(sessions, answers);
    }
    for (const batch of batches) this.#answerBatch(batch, bySource, answers);
    return answers;
  }

  /**
   * Computes one component of the vector clocks: by position, one more than the last position of the session that reaches
   * it, or 0. The result is valid until the next call.
   */
  computeSessionClock(session: readonly number[]): Int32Array {
    const rows = this.#edgeOffsets;
    const targets = this.#targets;
    const labels = this.#labels;
    const { positions } = this.#ordering;
    this.#budget.spend(labels.length + targets.length);
    labels.fill(0);
    for (const one of session) {
      const begin = positions[this.#constraints.transactionBeginNode(one)]!;
      const commit = positions[this.#constraints.transactionCommitNode(one)]!;
      labels[begin] = begin + 1;
      labels[commit] = commit + 1;
    }
    for (let position = 0; position < labels.length; position++) {
      const clock = labels[position]!;
      if (clock === 0) continue;
      for (let edge = rows[position]!; edge < rows[position + 1]!; edge++) {
        if (labels[targets[edge]!]! < clock) labels[targets[edge]!] = clock;
      }
    }
    return labels;
  }

  #answerBySession(sessions: readonly (readonly number[])[], answers: Uint8Array): Uint8Array {
    const constraints = this.#constraints;
    const { nodes } = this.#ordering;
    const sessionOf = new Int32Array(constraints.transactions);
    for (const [number, session] of sessions.entries()) for (const one of session) sessionOf[one] = number;
    const { first, next } = this.#groupQueries(
      (from) => sessionOf[constraints.transactionOf(nodes[from]!)]!,
      sessions.length,
    );
    for (const [number, session] of sessions.entries()) {
      if (first[number]! < 0) continue;
      const clock = this.computeSessionClock(session);
      for (let query = first[number]!; query >= 0; query = next[query]!)
        if (clock[this.#queryTargets.at(query)]! > this.#sources.at(query)) answers[query] = 1;
    }
    return answers;
  }

  #answerBatch(
    { sources, start, end }: SourceBatch,
    { first, next }: QueryGroups,
    answers: Uint8Array,
  ): void {
    const rows = this.#edgeOffsets;
    const targets = this.#targets;
    const labels = this.#labels;
    this.#budget.spend(end - start + rows[end]! - rows[start]!);
    labels.fill(0, start, end + 1);
    for (const [bit, source] of sources.entries()) labels[source] = 1 << bit;
    for (let position = start; position < end; position++) {
      const bits = labels[position]!;
      if (bits === 0) continue;
      for (let edge = rows[position]!; edge < rows[position + 1]!; edge++) labels[targets[edge]!]! |= bits;
    }
    for (const [bit, source] of sources.entries()) {
      for (let query = first[source]!; query >= 0; query = next[query]!)
        answers[query] = (labels[this.#queryTargets.at(query)]! >>> bit) & 1;
    }
  }

  #batchesOf({ first, next }: QueryGroups): readonly SourceBatch[] {
    const batches: SourceBatch[] = [];
    for (let source = 0; source < first.length; source++) {
      if (first[source]! < 0) continue;
      if ((batches.at(-1)?.sources.length ?? BITS_PER_WORD) === BITS_PER_WORD)
        batches.push({ sources: [], start: source, end: source });
      const batch = batches.at(-1)!;
      batch.sources.push(source);
      for (let query = first[source]!; query >= 0; query = next[query]!)
        batch.end = Math.max(batch.end, this.#queryTargets.at(query));
    }
    return batches;
  }

  /** Omits queries that lead backward, since those have no path. */
  #groupQueries(groupOf: (from: number) => number, groups: number): QueryGroups {
    const first = new Int32Array(groups).fill(-1);
    const next = new Int32Array(this.#sources.length);
    for (let query = 0; query < next.length; query++) {
      if (this.#sources.at(query) >= this.#queryTargets.at(query)) continue;
      const group = groupOf(this.#sources.at(query));
      next[query] = first[group]!;
      first[group] = query;
    }
    return { first, next };
  }
}

/** A linked list of queries per group. */
interface QueryGroups {
  readonly first: Int32Array;
  readonly next: Int32Array;
}

interface SourceBatch {
  readonly sources: number[];
  readonly start: number;
  end: number;
}

/** The live transactions of each process, in order. */
export function sessionsOf({ history, versions, transactions }: Constraints): readonly (readonly number[])[] {
  const sessions = new Map<number, number[]>();
  for (let one = 0; one < transactions; one++) {
    if (versions.tookEffect[one] !== 1) continue;
    const process = history.recording.processes.at(one);
    sessions.getOrInsert(process, []).push(one);
  }
  return [...sessions.values()];
}
