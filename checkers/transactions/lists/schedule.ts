/**
 * Builds a schedule of begins and commits that proves snapshot isolation. In a graph with the `apart` rule, a
 * transaction's even state is its begin and its odd state is its commit: its dependencies commit before it begins, and
 * the writers that it misses commit afterwards. Writers of unread appends to one key must not overlap either, but their
 * order is unknown, so the first one that can begin locks the key until it commits.
 */
import type { VersionOrder } from './edges.ts';
import { followEdge, type Graph, type PathRule } from '../graph.ts';

/** `ranks` gives the order in which transactions are tried. False is inconclusive: another schedule may exist. */
export function hasSchedule(
  graph: Graph,
  rule: PathRule,
  ranks: Int32Array,
  lines: readonly VersionOrder[],
): boolean {
  const transactions = ranks.length;
  const first = graph.edgeOffsets();
  const states = graph.nodes * 2;
  const before = new Int32Array(states);
  const targets = function* (state: number): Generator<number> {
    const node = state >> 1;
    for (let place = first[node]!; place < first[node + 1]!; place++) {
      const target = followEdge(graph, rule, state, place);
      if (target >= 0) yield target;
    }
    // A commit follows its own begin.
    if ((state & 1) === 0 && node < transactions) yield state + 1;
  };
  for (let state = 0; state < states; state++) for (const target of targets(state)) before[target]!++;

  const keysOf = new Map<number, number[]>();
  for (const [key, { unreadWriters }] of lines.entries()) {
    if (unreadWriters.length < 2) continue;
    for (const appender of unreadWriters) keysOf.getOrInsert(appender, []).push(key);
  }
  const holder = new Map<number, number>();
  const waiting = new Map<number, number[]>();
  // Schedule commits first and begins that need a lock last, to hold locks as briefly as possible.
  const commits: number[] = [];
  const others: number[] = [];
  const holding = new ReadyQueue(ranks);
  const ready = (state: number): void => {
    if (state & 1) commits.push(state);
    else if (keysOf.has(state >> 1)) holding.add(state >> 1);
    else others.push(state);
  };
  for (let state = states - 1; state >= 0; state--) if (before[state] === 0) ready(state);

  let done = 0;
  for (;;) {
    const state = commits.pop() ?? others.pop() ?? holding.takeFirst();
    if (state === undefined) return done === states;
    const keys = keysOf.get(state >> 1) ?? [];
    if ((state & 1) === 0) {
      const lockedKey = keys.find((key) => holder.has(key));
      if (lockedKey !== undefined) {
        waiting.getOrInsert(lockedKey, []).push(state);
        continue;
      }
      for (const key of keys) holder.set(key, state >> 1);
    } else {
      for (const key of keys) {
        holder.delete(key);
        for (const other of waiting.get(key) ?? []) ready(other);
        waiting.delete(key);
      }
    }
    done++;
    for (const target of targets(state)) if (--before[target]! === 0) ready(target);
  }
}

/** A priority queue of ready transactions, lowest rank first. */
class ReadyQueue {
  readonly #ranks: Int32Array;
  readonly #byRank: Int32Array;
  readonly #isReady: Uint8Array;
  #lowestReadyRank = 0;

  constructor(ranks: Int32Array) {
    this.#ranks = ranks;
    this.#byRank = new Int32Array(ranks.length);
    ranks.forEach((rank, one) => (this.#byRank[rank] = one));
    this.#isReady = new Uint8Array(ranks.length);
  }

  add(transaction: number): void {
    const rank = this.#ranks[transaction]!;
    this.#isReady[rank] = 1;
    if (rank < this.#lowestReadyRank) this.#lowestReadyRank = rank;
  }

  /** Removes the first transaction and returns its begin state. */
  takeFirst(): number | undefined {
    while (this.#lowestReadyRank < this.#isReady.length && this.#isReady[this.#lowestReadyRank] === 0)
      this.#lowestReadyRank++;
    if (this.#lowestReadyRank === this.#isReady.length) return undefined;
    this.#isReady[this.#lowestReadyRank] = 0;
    return 2 * this.#byRank[this.#lowestReadyRank]!;
  }
}
