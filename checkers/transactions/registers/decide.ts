/** Decides one isolation level for a register history. Every answer of a search is verified before it is returned. */
import { type Budget, OutOfBudget, catchOutOfBudget } from '../../budget.ts';
import { stronglyConnectedComponents, findShortCycle } from '../graph.ts';
import { Int32List } from '../integers.ts';
import type { Proof } from '../judge.ts';
import { Choices, type RegisterChoice } from './choices.ts';
import { Constraints, type Isolation, type OrderConstraint } from './constraints.ts';
import type { RegisterHistory } from './history.ts';
import { likelyOrder, type NodeOrder } from './order.ts';
import { suspectPairs } from './parallel.ts';
import { verifyCycle, verifyPaths } from './proof-check.ts';
import { COMPARED_SUCCESSOR_COUNT, orderInitialChains, pruneRound } from './pruning.ts';
import { findPathToTargets } from './reasons.ts';
import { verifyRefutation } from './solver/refutation.ts';
import { solve } from './solver/solver.ts';
import type { VersionPair } from './versions.ts';
import { deduceFromVisibility, type MissedWrite } from './visibility.ts';
import { isValidExecution } from './witness.ts';

/** `holds`, or the proof that the level is broken. */
export type LevelDecision = 'holds' | Proof;

/** The solver's first attempt, before any pruning, gets this much work per node and edge. */
const FIRST_ATTEMPT_WORK = 40;
/** A refutation that depends on more pairs than this is not explained case by case. */
const MAX_CASES = 6;

/**
 * Below snapshot isolation, ambiguous reads are ignored. The history must have no misread that breaks the level. Throws
 * `OutOfBudget`.
 */
export function decideIsolationLevel(
  history: RegisterHistory,
  isolation: Isolation,
  order: OrderConstraint,
  budget: Budget,
): LevelDecision {
  if (isolation === 'snapshot' || isolation === 'serial') {
    const found = findExecution(history, isolation, order, budget);
    return 'kind' in found ? found : 'holds';
  }
  const constraints = buildConstraints(history, isolation, order, budget);
  if (isolation === 'committed')
    return likelyOrder(constraints, budget) ? 'holds' : findCycleProof(constraints, budget);
  if (isolation === 'atomic' || isolation === 'causal') {
    const found = applyVisibilityToFixpoint(constraints, budget);
    return 'kind' in found ? found : 'holds';
  }
  orderInitialChains(constraints, budget);
  return decideParallelSnapshotIsolation(constraints, budget);
}

function buildConstraints(
  history: RegisterHistory,
  isolation: Isolation,
  order: OrderConstraint,
  budget: Budget,
): Constraints {
  const { stepKeys } = history.recording;
  budget.checkMemory(100 * stepKeys.length);
  budget.spend(10 * stepKeys.length);
  return new Constraints(history, isolation, order);
}

/** Returns the events of a valid execution (`witness.ts`), or the proof that there is none. Throws `OutOfBudget`. */
export function findExecution(
  history: RegisterHistory,
  isolation: 'snapshot' | 'serial',
  order: OrderConstraint,
  budget: Budget,
): Int32Array | Proof {
  const constraints = buildConstraints(history, isolation, order, budget);
  orderInitialChains(constraints, budget);
  const first = likelyOrder(constraints, budget);
  if (first === undefined) return findCycleProof(constraints, budget);
  // If the history has real timestamps, the first order is usually almost right. Let the solver try to repair it, which
  // is cheaper than deducing write orders first.
  if (constraints.history.isTimed) {
    const part = budget.subBudget(FIRST_ATTEMPT_WORK * constraints.size, constraints.bytes);
    const attempt = catchOutOfBudget(() =>
      solve(constraints.graph, first, new Choices(constraints, part), part),
    );
    if ('ordering' in attempt) return verifyWitness(constraints, attempt.ordering);
  }
  const pruned = pruneFully(constraints, first, budget);
  if ('kind' in pruned) return pruned;
  const rest = budget.subBudget(Infinity, constraints.bytes);
  const solution = solve(constraints.graph, pruned, new Choices(constraints, rest), rest);
  if ('ordering' in solution) return verifyWitness(constraints, solution.ordering);
  const { choices, paths } = verifyRefutation(
    constraints.graph,
    solution.contradiction,
    solution.options,
    budget,
  );
  verifyPaths(constraints, paths, budget);
  return explainRefutation(constraints, choices, rest);
}

function verifyWitness(constraints: Constraints, { nodes }: NodeOrder): Int32Array {
  const { history, versions, nodesPerTransaction, order } = constraints;
  const events = new Int32List(2 * constraints.transactions);
  for (const node of nodes) {
    const one = constraints.transactionOf(node);
    if (one < 0 || versions.tookEffect[one] !== 1) continue;
    if (nodesPerTransaction === 1) events.push(2 * one);
    events.push(nodesPerTransaction === 1 ? 2 * one + 1 : node);
  }
  if (isValidExecution(history.recording, events.toArray(), order, versions.ignoredReaders))
    return events.toArray();
  throw new Error('the order found for a level failed verification');
}

/**
 * Deduces write orders (`pruning.ts`) until no new edge follows. Returns the last topological order, or a proof of a
 * violation if a cycle appears.
 */
function pruneFully(
  constraints: Constraints,
  first: NodeOrder | undefined,
  budget: Budget,
): NodeOrder | Proof {
  // If the history has real timestamps, first examine only the pairs of writes that the current order violates. They
  // are few, and show most anomalies.
  let neighbours = constraints.history.isTimed ? 0 : COMPARED_SUCCESSOR_COUNT;
  for (let ordering = first; ordering !== undefined; ordering = likelyOrder(constraints, budget)) {
    if (pruneRound(constraints, ordering, budget, neighbours) === 0 && neighbours > 0) return ordering;
    neighbours = COMPARED_SUCCESSOR_COUNT;
  }
  return findCycleProof(constraints, budget);
}

/** Applies the visibility rule until nothing more follows. Returns the last order, or a proof. */
function applyVisibilityToFixpoint(constraints: Constraints, budget: Budget): NodeOrder | Proof {
  for (let isComplete = false; ;) {
    const ordering = likelyOrder(constraints, budget);
    if (ordering === undefined) return findCycleProof(constraints, budget);
    if (isComplete) return ordering;
    const deduced = deduceFromVisibility(constraints, ordering, budget);
    if (typeof deduced === 'object') return missedWriteProof(constraints, deduced, budget);
    if (deduced === 'unchanged') return ordering;
    isComplete = deduced === 'complete';
  }
}

/**
 * Decides parallel snapshot isolation by case splits. The solver does not apply, because this level requires more than
 * an acyclic graph.
 */
function decideParallelSnapshotIsolation(constraints: Constraints, budget: Budget): LevelDecision {
  let ordering: NodeOrder | Proof;
  do {
    ordering = applyVisibilityToFixpoint(constraints, budget);
    if ('kind' in ordering) return ordering;
  } while (pruneRound(constraints, ordering, budget) > 0);
  const suspects = suspectPairs(constraints, ordering, budget);
  if (suspects === undefined) return 'holds';
  const { head } = constraints.history.chains;
  const pairs = suspects.map(([one, other]): VersionPair => [head[one]!, head[other]!]);
  const pair = pairs.find((chains) => isUnorderedPair(constraints, chains));
  if (pair === undefined) throw new OutOfBudget('work');
  return splitOnChainOrder(constraints, pair, budget, decideParallelSnapshotIsolation);
}

function isUnorderedPair(constraints: Constraints, [one, other]: VersionPair): boolean {
  return one !== other && !constraints.precedes(one, other) && !constraints.precedes(other, one);
}

/** Splits into two cases, one for each order of two version chains (`chains.ts`). Tries `other` before `one` first. */
function splitOnChainOrder(
  constraints: Constraints,
  [one, other]: VersionPair,
  budget: Budget,
  decideCase: (assumedConstraints: Constraints, budget: Budget) => LevelDecision,
): LevelDecision {
  const proofs: Proof[] = [];
  for (const pair of [[other, one] as const, [one, other] as const]) {
    budget.spend(10 * constraints.size);
    // Count the graphs of finished cases too, because their proofs keep those graphs in memory.
    const usedBytes = constraints.bytes * (1 + proofs.reduce((sum, proof) => sum + caseCount(proof), 0));
    const decision = decideCase(constraints.withAssumedOrder(pair), budget.subBudget(Infinity, usedBytes));
    // A contradiction that does not rely on the assumption also refutes the other case. Without this shortcut, each
    // irrelevant split would double the search.
    if (decision === 'holds' || !reliesOn(decision, constraints.graph.edgeCount)) return decision;
    proofs.push(decision);
  }
  return { kind: 'cases', versions: constraints.versions, one, other, proofs };
}

function reliesOn(proof: Proof, assumedEdge: number): boolean {
  if (proof.kind === 'cases') return proof.proofs.some((one) => reliesOn(one, assumedEdge));
  return proof.kind !== 'forced' || proof.assumptions.includes(assumedEdge);
}

function caseCount(proof: Proof): number {
  return proof.kind === 'cases' ? caseCount(proof.proofs[0]!) + caseCount(proof.proofs[1]!) : 1;
}

/** Restates a verified refutation as cases if it is small, and otherwise names the transactions involved. */
function explainRefutation(
  constraints: Constraints,
  choices: readonly RegisterChoice[],
  budget: Budget,
): Proof {
  const pairs = choices.flatMap(({ pair }) => (pair === undefined ? [] : [pair]));
  const byCases = (assumedConstraints: Constraints, part: Budget): LevelDecision => {
    const pruned = pruneFully(assumedConstraints, likelyOrder(assumedConstraints, part), part);
    if ('kind' in pruned) return pruned;
    const pair = pairs.find((chains) => isUnorderedPair(assumedConstraints, chains));
    return pair === undefined ? 'holds' : splitOnChainOrder(assumedConstraints, pair, part, byCases);
  };
  if (pairs.length === choices.length && pairs.length <= MAX_CASES) {
    const proof = catchOutOfBudget(() => byCases(constraints, budget));
    if (proof === 'holds') throw new Error('the cases of a refutation failed verification');
    if (!(proof instanceof OutOfBudget)) return proof;
  }
  return {
    kind: 'exhausted',
    keys: [...new Set(choices.map(({ key }) => key))],
    transactions: [...new Set(choices.flatMap(({ transactions }) => transactions))].sort((a, b) => a - b),
    isAboutRepeats: pairs.length < choices.length,
  };
}

function findCycleProof(constraints: Constraints, budget: Budget): Proof {
  const { graph, transactions, nodesPerTransaction } = constraints;
  budget.spend(10 * constraints.size);
  const rule = { kinds: -1 };
  const edges = findShortCycle(
    graph,
    rule,
    stronglyConnectedComponents(graph, rule),
    transactions * nodesPerTransaction,
  );
  return { kind: 'forced', constraints, edges, assumptions: verifyCycle(constraints, edges, budget) };
}

/** Builds the proof for a reader that depends on a writer but read the initial value of a key that the writer wrote. */
function missedWriteProof(constraints: Constraints, { version }: MissedWrite, budget: Budget): Proof {
  const { graph, versions } = constraints;
  const { key, writer } = versions.allVersions[version]!;
  const { readers, updaters } = versions.allVersions[key]!;
  const targets = [...readers, ...updaters].filter((reader) => reader !== writer);
  const limit = graph.edgeCount;
  const reader = graph.edgeTargetAt(findPathToTargets(constraints, writer, targets, limit, budget)!.at(-1)!);
  constraints.orderInitialRead(reader, version);
  // Adding edges moved all entries of the adjacency arrays, so look the new edges up again: each is the last edge of
  // its source node.
  const rows = graph.edgeOffsets();
  const path = findPathToTargets(constraints, writer, [reader], limit, budget)!;
  const edges = [...path, rows[reader + 1]! - 1, rows[constraints.nodeAfterReaders(key) + 1]! - 1];
  return { kind: 'forced', constraints, edges, assumptions: verifyCycle(constraints, edges, budget) };
}
