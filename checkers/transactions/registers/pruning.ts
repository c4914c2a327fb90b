/**
 * Deduces the order of writes by pruning, as in Cobra (OSDI 2020) and PolySI (VLDB 2023): if one order of two version
 * chains (`chains.ts`) would close a cycle, the other order is certain. Those checkers examine every pair. This one
 * examines only pairs that are close in the current order or that the order violates, so a round is not quadratic; the
 * solver handles any pair that is left.
 */
import type { Budget } from '../../budget.ts';
import { Int32List } from '../integers.ts';
import { type Constraints, RULE_NO_CONCURRENT_WRITERS, RULE_READER_SAW_WRITER } from './constraints.ts';
import type { NodeOrder } from './order.ts';
import { Reachability } from './reachability.ts';

/** Each chain is compared with this many successors, and with up to `MAX_CONFLICTING_CHAINS` that conflict with it. */
export const COMPARED_SUCCESSOR_COUNT = 4;
const MAX_CONFLICTING_CHAINS = 30;
/** Pairs that are further apart than this many positions are left alone unless they conflict. */
const MAX_PAIR_DISTANCE = 50_000;

/** Orders the chain that starts at each initial version before all other chains of its key. */
export function orderInitialChains(constraints: Constraints, budget: Budget): void {
  for (const [key, heads] of constraints.history.chains.headsByKey.entries()) {
    for (const head of heads) {
      const edges = constraints.graph.edgeCount;
      constraints.orderRestOfChain(key, head);
      budget.spend(4 * (constraints.graph.edgeCount - edges));
      budget.checkMemory(constraints.bytes);
    }
  }
}

/** The first version (head) of each of a key's version chains, in the order in which their writers commit. */
export function sortedChains(
  constraints: Constraints,
  positions: Int32Array,
  key: number,
): readonly number[] {
  const heads = constraints.history.chains.headsByKey[key]!;
  if (heads.length < 2) return heads;
  return heads.toSorted(
    (a, b) => positions[constraints.writerCommitNode(a)]! - positions[constraints.writerCommitNode(b)]!,
  );
}

/** Whether the chain `later` starts before the chain `earlier` has been written and read. */
export function chainsConflict(
  constraints: Constraints,
  positions: Int32Array,
  earlier: number,
  later: number,
): boolean {
  const { chains, readerCounts } = constraints.history;
  const tail = chains.tail[earlier]!;
  if (positions[constraints.writerCommitNode(tail)]! > positions[constraints.writerBeginNode(later)]!)
    return true;
  return (
    readerCounts[tail]! > 0 &&
    positions[constraints.nodeAfterReaders(tail)]! > positions[constraints.writerCommitNode(later)]!
  );
}

/** Runs one round, and returns the number of pairs that it ordered. */
export function pruneRound(
  constraints: Constraints,
  ordering: NodeOrder,
  budget: Budget,
  neighbours = COMPARED_SUCCESSOR_COUNT,
): number {
  const { positions } = ordering;
  const { chains, readerCounts } = constraints.history;
  const paths = new Reachability(constraints, ordering, -1, budget);
  /**
   * Queues the two reachability queries that can show that chain `one` precedes chain `other`: one for the `RULE_NO_CONCURRENT_WRITERS`
   * rule and one for the `RULE_READER_SAW_WRITER` rule (`constraints.ts`).
   */
  const ask = (one: number, other: number): number => {
    const tail = chains.tail[other]!;
    const query = paths.addQuery(
      positions[constraints.writerBeginNode(one)]!,
      positions[constraints.writerCommitNode(tail)]!,
    );
    paths.addQuery(
      positions[constraints.writerCommitNode(one)]!,
      readerCounts[tail]! > 0 ? positions[constraints.nodeAfterReaders(tail)]! : 0,
    );
    return query;
  };
  // Four numbers per pair: the two chains, their distance in the order (negative if reversed), and the query or `ALREADY_ORDERED`.
  const pairs = new Int32List();
  const add = (one: number, other: number, distance: number): void => {
    pairs.push(one);
    pairs.push(other);
    pairs.push(distance);
    pairs.push(constraints.precedes(one, other) ? ALREADY_ORDERED : ask(one, other));
  };
  for (let key = 0; key < chains.headsByKey.length; key++) {
    const heads = sortedChains(constraints, positions, key);
    budget.spend(60 * heads.length);
    for (let at = heads.length - 2; at >= 0; at--) {
      const one = heads[at]!;
      const horizon = positions[constraints.writerCommitNode(one)]! + MAX_PAIR_DISTANCE;
      for (let distance = 1; distance <= MAX_CONFLICTING_CHAINS && at + distance < heads.length; distance++) {
        const other = heads[at + distance]!;
        const isViolated = chainsConflict(constraints, positions, one, other);
        if (
          !isViolated &&
          (distance > neighbours || positions[constraints.writerCommitNode(other)]! > horizon)
        )
          break;
        add(one, other, distance);
        if (isViolated) add(other, one, -distance);
      }
    }
  }
  return orderPairs(constraints, pairs, paths.answerQueries(), budget);
}

const ALREADY_ORDERED = -1;

/**
 * Adds edges for the pairs of chains whose order the queries proved, and returns their number. Skips pairs that follow
 * by transitivity; later chains come first in `pairs`, so their successors are already known.
 */
function orderPairs(constraints: Constraints, pairs: Int32List, answers: Uint8Array, budget: Budget): number {
  // By chain: bit `d` is set if the chain precedes the one at distance `d`.
  const successors = new Int32Array(constraints.versions.allVersions.length);
  let ordered = 0;
  for (let at = 0; at < pairs.length; at += 4) {
    const one = pairs.at(at);
    const other = pairs.at(at + 1);
    const distance = pairs.at(at + 2);
    const query = pairs.at(at + 3);
    if (query !== ALREADY_ORDERED && answers[query] === 0 && answers[query + 1] === 0) continue;
    const isImplied = distance > 0 && ((successors[one]! >> distance) & 1) === 1;
    if (distance > 0) successors[one]! |= (successors[other]! | 1) << distance;
    if (query === ALREADY_ORDERED || isImplied) continue;
    const edges = constraints.graph.edgeCount;
    // If both rules apply and a transaction is a single graph node, prefer `RULE_NO_CONCURRENT_WRITERS`, which gives the shorter proof.
    const isSeen =
      answers[query + 1] === 1 && (constraints.nodesPerTransaction === 2 || answers[query] === 0);
    constraints.orderChains(one, other, isSeen ? RULE_READER_SAW_WRITER : RULE_NO_CONCURRENT_WRITERS);
    budget.spend(20 + 4 * (constraints.graph.edgeCount - edges));
    budget.checkMemory(constraints.bytes);
    ordered++;
  }
  return ordered;
}
