/**
 * Determines which isolation levels a history on lists satisfies. The dependencies are known, so almost no search is
 * needed:
 *
 * - read uncommitted, read committed, serializable: no cycle of the level's edge kinds (Adya, 1999).
 * - snapshot isolation: no cycle without two adjacent READ_WRITE edges (Cerone and Gotsman, 2018).
 * - parallel snapshot isolation, causal: no transaction misses an append of a transaction that it depends on.
 * - read atomic: no transaction sees one append of another transaction and misses a second.
 *
 * Only the order of unread appends is unknown. Serializability does not need that order. For snapshot isolation, one
 * schedule is attempted: if it succeeds the level holds, and otherwise the level is undecided.
 */
import type { LimitedResource } from '../budget.ts';
import { dependenciesOf, type Dependencies } from './lists/dependencies.ts';
import type { ReadAnomaly } from './read-anomaly.ts';
import {
  stronglyConnectedComponents,
  type StronglyConnectedComponents,
  AUXILIARY_EDGE,
  READ_WRITE,
  type PathRule,
  SESSION_EDGE,
  findShortCycle,
  TIME_EDGE,
  WRITE_READ,
  WRITE_WRITE,
} from './graph.ts';
import { findMissedAppend, type MissedAppend } from './lists/missed-appends.ts';
import { findLevelByReplay } from './lists/replay.ts';
import { hasSchedule } from './lists/schedule.ts';
import { implies, LEVELS, type Level } from './levels.ts';
import { FAILED, type Recording } from './recording.ts';
import type { Constraints } from './registers/constraints.ts';
import type { Part } from './registers/parts.ts';
import type { Versions } from './registers/versions.ts';

/**
 * Evidence that a history violates an isolation level. `mayBreakWeaker` is set if the check of some weaker level was
 * inconclusive, so the history may violate that level too. `part` is set if the proof refers to a part of the history.
 */
export type Proof = { readonly mayBreakWeaker?: boolean; readonly part?: Part } &
  /**
   * A *misread* is an anomalous read that is evident without a cycle. `more` counts further misreads of the same kind.
   */
  (
    | { readonly kind: 'misread'; readonly misread: ReadAnomaly; readonly more?: number }
    /** `edges` are the consecutive edges of the cycle. `more` counts further cyclic components. */
    | {
        readonly kind: 'cycle';
        readonly dependencies: Dependencies;
        readonly edges: readonly number[];
        readonly more?: number;
      }
    | { readonly kind: 'lack'; readonly dependencies: Dependencies; readonly missedAppend: MissedAppend }
    /** A cycle on registers, for which the order of writes is deduced. */
    | {
        readonly kind: 'forced';
        readonly constraints: Constraints;
        readonly edges: readonly number[];
        /** The insertion indexes of the edges that enclosing case splits assume and that the cycle relies on. */
        readonly assumptions: readonly number[];
      }
    /** A case split: both orders of two versions lead to a contradiction. */
    | {
        readonly kind: 'cases';
        readonly versions: Versions;
        readonly one: number;
        readonly other: number;
        /**
         * Two proofs: the first assumes that version `other` precedes version `one`, and the second assumes the
         * reverse.
         */
        readonly proofs: readonly Proof[];
      }
    /** A search tried every order of writes, or every source of a repeated value, for these keys and transactions. */
    | {
        readonly kind: 'exhausted';
        readonly keys: readonly number[];
        readonly transactions: readonly number[];
        readonly isAboutRepeats: boolean;
      }
  );

export interface JudgedTransactions {
  /** The violated levels, each with its proof. */
  readonly violatedLevels: ReadonlyMap<Level, Proof>;
  readonly undecidedLevels: ReadonlySet<Level>;
  /** All anomalies that need no cycle, including those that a proof in `violatedLevels` makes redundant. */
  readonly misreads?: readonly ReadAnomaly[];
  /**
   * The dependency graph of a list-append history. Absent for register histories, and if replaying the history showed
   * it to be strictly serializable, because no graph is then built.
   */
  readonly dependencies?: Dependencies;
  /** The resource that ran out, if that is why the requested level is undecided. */
  readonly exhaustedResource?: LimitedResource | undefined;
}

const DEPENDENCY_EDGES = WRITE_WRITE | WRITE_READ;
const ALL_EDGES = DEPENDENCY_EDGES | READ_WRITE | AUXILIARY_EDGE;

/** The weakest level that each kind of misread rules out. */
export const WEAKEST_LEVEL_BY_ANOMALY: { readonly [name in ReadAnomaly['name']]: Level } = {
  'garbage read': 'read-uncommitted',
  'initial value lost': 'read-uncommitted',
  'duplicate element': 'read-uncommitted',
  'incompatible order': 'read-uncommitted',
  'aborted read': 'read-committed',
  'intermediate read': 'read-committed',
  'future read': 'read-committed',
  internal: 'read-atomic',
  'fractured read': 'read-atomic',
  'non-monotonic view': 'read-atomic',
  'lost update': 'parallel-snapshot-isolation',
};

/** Levels that cycles alone decide. */
const CYCLE_RULES: { readonly [level in Level]?: PathRule } = {
  'read-uncommitted': { kinds: WRITE_WRITE },
  'read-committed': { kinds: DEPENDENCY_EDGES },
  'snapshot-isolation': { kinds: ALL_EDGES, separatesAntiDependencies: true },
  serializable: { kinds: ALL_EDGES },
  'session-snapshot-isolation': { kinds: ALL_EDGES | SESSION_EDGE, separatesAntiDependencies: true },
  'session-serializable': { kinds: ALL_EDGES | SESSION_EDGE },
  'strong-snapshot-isolation': { kinds: ALL_EDGES | TIME_EDGE, separatesAntiDependencies: true },
  'strict-serializable': { kinds: ALL_EDGES | TIME_EDGE },
};

/**
 * The levels that are violated if a transaction misses an append that it depends on. Each is paired with a stronger
 * level; if that level holds, the search is skipped.
 */
const MISSED_APPEND_RULES: readonly (readonly [Level, stronger: Level, kinds: number])[] = [
  ['parallel-snapshot-isolation', 'snapshot-isolation', DEPENDENCY_EDGES],
  ['causal', 'parallel-snapshot-isolation', WRITE_READ],
  ['session-causal', 'session-snapshot-isolation', WRITE_READ | SESSION_EDGE],
];

export function judgeLists(recording: Recording): JudgedTransactions {
  // The common case: a strictly serializable history satisfies every level.
  const level = findLevelByReplay(recording);
  if (level === 'strict-serializable') return { violatedLevels: new Map(), undecidedLevels: new Set() };
  const judged = judgeIsolationLevels(
    recording,
    dependenciesOf(recording),
    level ?? 'strong-snapshot-isolation',
  );
  if (!judged.violatedLevels.has('read-uncommitted') || !isReadUncommittedIfUnknownFailed(recording))
    return judged;
  return {
    ...judged,
    violatedLevels: new Map([...judged.violatedLevels].filter(([one]) => one !== 'read-uncommitted')),
  };
}

/** From read committed on, a transaction whose append was read must have committed. At read uncommitted it may have failed. */
function isReadUncommittedIfUnknownFailed(recording: Recording): boolean {
  const { misreads, graph } = dependenciesOf(recording, FAILED);
  return (
    !misreads.some(({ name }) => WEAKEST_LEVEL_BY_ANOMALY[name] === 'read-uncommitted') &&
    stronglyConnectedComponents(graph, CYCLE_RULES['read-uncommitted']!).cyclicComponents.length === 0
  );
}

/**
 * `likelyLevel` is the level that the history probably satisfies. It is checked first, because it implies the weaker levels.
 */
function judgeIsolationLevels(
  recording: Recording,
  dependencies: Dependencies,
  likelyLevel: Level,
): JudgedTransactions {
  const { graph, misreads, versionOrders } = dependencies;
  const violatedLevels = new Map<Level, Proof>();
  const undecidedLevels = new Set<Level>();
  const breaks = (level: Level, proof: Proof): void => {
    for (const other of LEVELS)
      if (implies(other, level) && !violatedLevels.has(other)) violatedLevels.set(other, proof);
  };
  const circleIn = (rule: PathRule, found: StronglyConnectedComponents, similarCount?: number): Proof => {
    const keyOf = (place: number): number =>
      graph.edgeElementAt(place) < 0 ? -1 : recording.elementKeys.at(graph.edgeElementAt(place));
    const edges = findShortCycle(graph, rule, found, recording.length, keyOf);
    return { kind: 'cycle', dependencies, edges, more: similarCount };
  };
  const holds = (level: Level): boolean => !violatedLevels.has(level) && !undecidedLevels.has(level);

  const isOpen = versionOrders.some(({ unreadWriters }) => unreadWriters.length > 1);
  const rule = CYCLE_RULES[likelyLevel]!;
  const isLikely = misreads.length === 0 && !(isOpen && rule.separatesAntiDependencies === true);
  const isAcyclic =
    isLikely && graph.componentsOnCycles(rule).cyclicComponents.length === 0 ? likelyLevel : undefined;
  // Weakest level first, so that each level gets the proof of the most severe anomaly.
  for (const level of LEVELS) {
    const misread = misreads.find(({ name }) => WEAKEST_LEVEL_BY_ANOMALY[name] === level);
    if (misread !== undefined)
      breaks(level, { kind: 'misread', misread, more: countSimilarMisreads(misread, misreads) });
    const rule = CYCLE_RULES[level];
    if (
      rule === undefined ||
      violatedLevels.has(level) ||
      (isAcyclic !== undefined && implies(isAcyclic, level))
    )
      continue;
    const found = graph.componentsOnCycles(rule);
    if (found.cyclicComponents.length > 0) {
      breaks(level, circleIn(rule, found, found.cyclicComponents.length - 1));
    } else if (
      rule.separatesAntiDependencies === true &&
      isOpen &&
      !hasSchedule(graph, rule, rankByCompletion(recording), versionOrders)
    ) {
      undecidedLevels.add(level);
    }
  }
  for (const [level, stronger, kinds] of MISSED_APPEND_RULES) {
    if (violatedLevels.has(level) || holds(stronger)) continue;
    const rule = { kinds: kinds | WRITE_WRITE };
    const ordered = graph.componentsOnCycles(rule);
    if (ordered.cyclicComponents.length > 0) {
      breaks(level, circleIn(rule, ordered));
      continue;
    }
    const missedAppend = findMissedAppend(recording, dependencies, kinds);
    if (missedAppend !== undefined) breaks(level, { kind: 'lack', dependencies, missedAppend });
    else if (isOpen && (kinds & WRITE_WRITE) !== 0 && !hasNoMissedAppend(recording, dependencies, kinds)) {
      undecidedLevels.add(level);
    }
  }
  if (!violatedLevels.has('read-atomic') && !holds('causal')) {
    const misread = findFracturedRead(recording, dependencies);
    if (misread !== undefined) breaks('read-atomic', { kind: 'misread', misread });
  }
  for (const level of LEVELS) {
    if (violatedLevels.has(level) || LEVELS.some((other) => holds(other) && implies(other, level)))
      undecidedLevels.delete(level);
  }
  return { violatedLevels, undecidedLevels, misreads, dependencies };
}

/** Counts the other misreads with the same name. */
export function countSimilarMisreads({ name }: ReadAnomaly, misreads: readonly ReadAnomaly[]): number {
  return misreads.filter((other) => other.name === name).length - 1;
}

/** Ranks transactions by completion, which is the commit order of most stores. Pending transactions come last. */
function rankByCompletion({ ends, length }: Recording): Int32Array {
  const end = (one: number): number => (ends.at(one) < 0 ? Infinity : ends.at(one));
  const order = Array.from({ length }, (_, one) => one).sort((a, b) => end(a) - end(b) || a - b);
  const ranks = new Int32Array(length);
  for (const [rank, one] of order.entries()) ranks[one] = rank;
  return ranks;
}

/**
 * Returns whether no transaction misses an append that it depends on, assuming that unread appends are in the current
 * topological order. Tries no other order.
 */
function hasNoMissedAppend(recording: Recording, dependencies: Dependencies, kinds: number): boolean {
  const graph = dependencies.graph.copy();
  const { componentByState } = stronglyConnectedComponents(graph, { kinds });
  for (const { unreadWriters } of dependencies.versionOrders) {
    // Components are numbered in reverse topological order.
    const order = [...unreadWriters].sort((a, b) => componentByState[b]! - componentByState[a]!);
    for (let at = 1; at < order.length; at++) graph.add(order[at - 1]!, order[at]!, WRITE_WRITE);
  }
  if (stronglyConnectedComponents(graph, { kinds }).cyclicComponents.length > 0) return false;
  return findMissedAppend(recording, { ...dependencies, graph }, kinds) === undefined;
}

/** Finds a transaction that sees one append of another transaction and misses a second. */
function findFracturedRead(
  recording: Recording,
  { versionOrders, externalReads, appendPositions }: Dependencies,
): ReadAnomaly | undefined {
  const { writers, firstSteps, stepKeys, stepValues } = recording;
  for (let from = 0, to = 0; from < externalReads.length; from = to) {
    const { reader } = externalReads[from]!;
    const lengths = new Map<number, number>();
    for (to = from; to < externalReads.length && externalReads[to]!.reader === reader; to++) {
      lengths.set(externalReads[to]!.key, externalReads[to]!.length);
    }
    for (const [key, length] of lengths) {
      if (length <= 0) continue;
      const other = writers.at(versionOrders[key]!.elements[length - 1]!);
      if (other < 0 || other === reader) continue;
      for (let step = firstSteps.at(other); stepKeys.at(step) >= 0; step++) {
        const element = stepValues.at(step);
        const seen = lengths.get(stepKeys.at(step));
        if (element < 0 || seen === undefined) continue;
        if (appendPositions[element]! >= 0 && appendPositions[element]! < seen) continue;
        return { name: 'fractured read', reader, key: stepKeys.at(step), element, other };
      }
    }
  }
  return undefined;
}
