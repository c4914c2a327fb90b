/**
 * Finds the constraints that a candidate order of transactions violates, and turns each into a choice between two
 * alternatives for the solver. Creating choices only when they are violated avoids most of the quadratic number of
 * pairs.
 */
import type { Budget } from '../../budget.ts';
import { OK } from '../recording.ts';
import type { Constraints } from './constraints.ts';
import { chainsConflict, sortedChains } from './pruning.ts';
import type { Choice, ChoiceSource } from './solver/solver.ts';
import type { AmbiguousRead, VersionPair } from './versions.ts';
import { countBelow } from './visibility.ts';

export interface RegisterChoice extends Choice {
  readonly key: number;
  /** The transactions that the choice is about. */
  readonly transactions: readonly number[];
  /**
   * The two chains of versions (`chains.ts`) to order. Undefined if the choice is about which write an ambiguous read
   * saw.
   */
  readonly pair?: VersionPair;
}

export class Choices implements ChoiceSource<RegisterChoice> {
  readonly #constraints: Constraints;
  readonly #budget: Budget;
  readonly #ambiguousReads = new Map<number, AmbiguousRead[]>();
  /** The keys for which a graph node has moved in the order since the last scan. */
  readonly #changedKeys: Set<number>;
  readonly #keysOfReader = new Map<number, number[]>();

  constructor(constraints: Constraints, budget: Budget) {
    this.#constraints = constraints;
    this.#budget = budget;
    this.#changedKeys = new Set(constraints.versions.byKey.keys());
    for (const read of constraints.versions.ambiguousReads) {
      getOrCreateList(this.#ambiguousReads, read.key).push(read);
      getOrCreateList(this.#keysOfReader, read.reader).push(read.key);
    }
  }

  onNodeMoved(node: number): void {
    const constraints = this.#constraints;
    const { allVersions, writtenVersions } = constraints.versions;
    const one = constraints.transactionOf(node);
    if (one >= 0) {
      for (const version of writtenVersions[one]!) this.#changedKeys.add(allVersions[version]!.key);
      for (const key of this.#keysOfReader.get(one) ?? []) this.#changedKeys.add(key);
    } else if (node < constraints.nodeAfterReaders(allVersions.length))
      this.#changedKeys.add(allVersions[node - constraints.nodeAfterReaders(0)]!.key);
  }

  findViolatedChoices(positions: Int32Array): RegisterChoice[] {
    const registerChoices: RegisterChoice[] = [];
    for (const key of this.#changedKeys) {
      const before = registerChoices.length;
      const heads = sortedChains(this.#constraints, positions, key);
      this.#budget.spend(10 + 20 * heads.length);
      for (let at = 1; at < heads.length; at++) {
        if (chainsConflict(this.#constraints, positions, heads[at - 1]!, heads[at]!))
          registerChoices.push(this.#createWriteOrderChoice(key, heads[at - 1]!, heads[at]!));
      }
      if (this.#ambiguousReads.has(key)) this.#findWrongReads(key, positions, registerChoices);
      if (registerChoices.length === before) this.#changedKeys.delete(key);
    }
    return registerChoices;
  }

  #createWriteOrderChoice(key: number, one: number, other: number): RegisterChoice {
    const constraints = this.#constraints;
    const { chains, writers, readerCounts } = constraints.history;
    const edgesOf = (earlier: number, later: number): number[] => {
      const tail = chains.tail[earlier]!;
      const edges = [constraints.writerCommitNode(tail), constraints.writerBeginNode(later)];
      if (readerCounts[tail]! > 0)
        edges.push(constraints.nodeAfterReaders(tail), constraints.writerCommitNode(later));
      return edges;
    };
    return {
      id: Math.min(one, other) * writers.length + Math.max(one, other),
      options: [edgesOf(one, other), edgesOf(other, one)],
      key,
      transactions: [writers[one]!, writers[other]!],
      pair: [one, other],
    };
  }

  #findWrongReads(key: number, positions: Int32Array, registerChoices: RegisterChoice[]): void {
    const constraints = this.#constraints;
    const { allVersions, byKey } = constraints.versions;
    const { recording } = constraints.history;
    const positionOf = (version: number): number => positions[constraints.writerCommitNode(version)]!;
    const valueOf = (version: number): number => recording.canonicalElement(allVersions[version]!.element);
    const versions = byKey[key]!.toSorted((a, b) => positionOf(a) - positionOf(b));
    const places = versions.map(positionOf);
    const reads = this.#ambiguousReads.get(key)!;
    this.#budget.spend(20 * (versions.length + reads.length));
    for (const read of reads) {
      const current =
        versions[countBelow(places, positions[constraints.transactionBeginNode(read.reader)]!) - 1] ?? key;
      if (valueOf(current) !== valueOf(read.candidates[0]!))
        registerChoices.push(this.#createReadSourceChoice(read, current));
    }
  }

  /**
   * Returns the choice for a read that currently follows the version `wrong`, which has another value. Either the read
   * precedes that version, or a version with the right value lies between the two.
   */
  #createReadSourceChoice({ reader, key, candidates }: AmbiguousRead, wrong: number): RegisterChoice {
    const constraints = this.#constraints;
    const { writers } = constraints.history;
    const begin = constraints.transactionBeginNode(reader);
    const isInitial = wrong === key;
    const options = isInitial ? [] : [[begin, constraints.writerCommitNode(wrong)]];
    this.#budget.spend(4 * candidates.length);
    for (const version of candidates) {
      const writer = writers[version]!;
      if (writer < 0 || writer === reader || this.#endsBefore(reader, writer)) continue;
      if (!isInitial && this.#endsBefore(writer, writers[wrong]!)) continue;
      const edges = [constraints.transactionCommitNode(writer), begin];
      if (!isInitial)
        edges.push(constraints.writerCommitNode(wrong), constraints.transactionBeginNode(writer));
      options.push(edges);
    }
    this.#budget.spend(20 * options.length);
    const transactions = isInitial ? [reader] : [reader, writers[wrong]!];
    return { id: -1 - (reader * writers.length + wrong), options, key, transactions };
  }

  /** Whether session order or real time, as far as the level respects them, puts `one` before `other`. */
  #endsBefore(one: number, other: number): boolean {
    const { order, history } = this.#constraints;
    const { outcomes, begins, ends, processes } = history.recording;
    if (order === 'none' || (order === 'session' && processes.at(one) !== processes.at(other))) return false;
    return outcomes.at(one) === OK && ends.at(one) < begins.at(other);
  }
}

function getOrCreateList<T>(lists: Map<number, T[]>, key: number): T[] {
  const list = lists.getOrInsert(key, []);
  return list;
}
