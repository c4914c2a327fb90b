/**
 * Verifies, edge by edge, a proof that a register history violates an isolation level. An edge that comes directly from
 * the history is compared with the recorded transactions. An edge that was deduced needs a path of earlier-added edges
 * that matches its deduction rule, and that path is verified in turn.
 *
 * An edge is identified by its *place*, which is its index in the graph's adjacency arrays (`../graph.ts`).
 */
import type { Budget } from '../../budget.ts';
import {
  AUXILIARY_EDGE,
  READ_WRITE,
  SESSION_EDGE,
  findEdgeSource,
  TIME_EDGE,
  WRITE_READ,
  WRITE_WRITE,
} from '../graph.ts';
import { OK } from '../recording.ts';
import { type Constraints, BEGIN_COMMIT_EDGE } from './constraints.ts';
import { findPathToTargets, findOrderingReason } from './reasons.ts';

/** Throws unless the edges form a cycle and each edge is justified. Returns the insertion indexes of the assumed edges that the cycle relies on. */
export function verifyCycle(
  constraints: Constraints,
  edges: readonly number[],
  budget: Budget,
): readonly number[] {
  const rows = constraints.graph.edgeOffsets();
  const start = edges.findIndex((place) => constraints.transactionOf(findEdgeSource(rows, place)) >= 0);
  const cycle = [...edges.slice(start), ...edges.slice(0, start)];
  assertProofStep(
    start >= 0 && findEdgeSource(rows, cycle[0]!) === constraints.graph.edgeTargetAt(cycle.at(-1)!),
  );
  return verifyPaths(constraints, [cycle], budget);
}

/** Throws unless each edge of the paths is justified. Returns the insertion indexes of the assumed edges that the paths rely on. */
export function verifyPaths(
  constraints: Constraints,
  paths: readonly (readonly number[])[],
  budget: Budget,
): readonly number[] {
  return new ProofVerifier(constraints, budget).verify(paths);
}

function assertProofStep(condition: boolean): void {
  if (!condition) throw new Error('the proof that a level is broken failed verification');
}

class ProofVerifier {
  readonly #constraints: Constraints;
  readonly #budget: Budget;
  /** The edges that the proof uses, as indexes into the adjacency arrays. */
  readonly #usedEdges = new Set<number>();
  readonly #assumptions: number[] = [];

  constructor(constraints: Constraints, budget: Budget) {
    this.#constraints = constraints;
    this.#budget = budget;
  }

  verify(paths: readonly (readonly number[])[]): readonly number[] {
    for (const path of paths) this.#verifyPath(path);
    // Iterating over a set also visits the entries added meanwhile.
    for (const place of this.#usedEdges) assertProofStep(this.#isJustified(place));
    return this.#assumptions;
  }

  /**
   * Checks that each edge starts where the previous one ends. Also checks real-time order, which cannot be checked edge
   * by edge: the constraint that one transaction ended before another began is a path of several edges through
   * auxiliary nodes.
   */
  #verifyPath(path: readonly number[]): void {
    const constraints = this.#constraints;
    const { graph, history } = constraints;
    const { outcomes, begins, ends } = history.recording;
    let left = -1;
    for (const [at, place] of path.entries()) {
      this.#budget.spend(100);
      this.#usedEdges.add(place);
      const from = findEdgeSource(graph.edgeOffsets(), place);
      const to = graph.edgeTargetAt(place);
      assertProofStep(at === 0 || graph.edgeTargetAt(path[at - 1]!) === from);
      if (constraints.transactionOf(from) >= 0) left = constraints.transactionOf(from);
      const entered = constraints.transactionOf(to);
      if (graph.edgeKindAt(place) === TIME_EDGE && entered >= 0)
        assertProofStep(outcomes.at(left) === OK && ends.at(left) < begins.at(entered));
    }
  }

  #isJustified(place: number): boolean {
    const constraints = this.#constraints;
    const { graph, versions, order, history } = constraints;
    const { outcomes, processes } = history.recording;
    const from = findEdgeSource(graph.edgeOffsets(), place);
    const to = graph.edgeTargetAt(place);
    const one = constraints.transactionOf(from);
    const other = constraints.transactionOf(to);
    const version = graph.edgeElementAt(place);
    const isCommitToBegin =
      (one < 0 || from === constraints.transactionCommitNode(one)) &&
      (other < 0 || to === constraints.transactionBeginNode(other));
    switch (graph.edgeKindAt(place)) {
      case BEGIN_COMMIT_EDGE:
        return one === other && from < to;
      case TIME_EDGE:
        return order === 'time' && isCommitToBegin;
      case SESSION_EDGE: {
        const isEarlier = one < other && outcomes.at(one) === OK && processes.at(one) === processes.at(other);
        return order === 'session' && isCommitToBegin && isEarlier;
      }
      case WRITE_READ:
        return isCommitToBegin && this.#wroteVersion(one, version) && this.#read(other, version);
      case READ_WRITE:
        return (
          from === constraints.transactionBeginNode(one) &&
          to === constraints.nodeAfterReaders(version) &&
          this.#read(one, version)
        );
      case AUXILIARY_EDGE:
        return (
          to === constraints.transactionCommitNode(other) &&
          this.#isOverwrite(place, from - constraints.nodeAfterReaders(0), version)
        );
      case WRITE_WRITE: {
        const { key } = versions.allVersions[version]!;
        const earlier =
          versions.writtenVersions[one]!.find(
            (writtenVersion) => versions.allVersions[writtenVersion]!.key === key,
          ) ?? -1;
        const areWrites =
          earlier >= 0 && this.#wroteVersion(one, earlier) && this.#wroteVersion(other, version);
        return isCommitToBegin && areWrites && this.#isOrdered(place, earlier, version);
      }
      default:
        return false;
    }
  }

  /** Whether `later` is a later version of the same key as `read`. */
  #isOverwrite(place: number, read: number, later: number): boolean {
    const constraints = this.#constraints;
    const { graph, versions } = constraints;
    const { key, writer } = versions.allVersions[read]!;
    if (
      key !== versions.allVersions[later]!.key ||
      !this.#wroteVersion(constraints.transactionOf(graph.edgeTargetAt(place)), later)
    )
      return false;
    if (writer < 0) return true;
    const targets = [constraints.writerBeginNode(later)];
    const path = findPathToTargets(
      constraints,
      constraints.transactionCommitNode(writer),
      targets,
      graph.edgeInsertionIndexAt(place),
      this.#budget,
    );
    this.#verifyPath(path ?? []);
    return constraints.hasAntiDependencies && path !== undefined && path.length > 0;
  }

  #isOrdered(place: number, earlier: number, later: number): boolean {
    const { isolation, versions } = this.#constraints;
    const reason = findOrderingReason(this.#constraints, place, earlier, later, this.#budget);
    if (reason.kind === 'assumed') {
      this.#assumptions.push(this.#constraints.graph.edgeInsertionIndexAt(place));
      return true;
    }
    this.#verifyPath(reason.path);
    if (reason.kind === 'seen')
      return this.#read(reason.reader, later) && (isolation !== 'atomic' || reason.path.length === 1);
    if (isolation === 'atomic' || isolation === 'causal') return false;
    return reason.kind === 'overlap' || this.#read(versions.allVersions[earlier]!.writer, reason.version);
  }

  #wroteVersion(transaction: number, version: number): boolean {
    const { history, versions } = this.#constraints;
    return (
      transaction >= 0 && history.recording.writers.at(versions.allVersions[version]!.element) === transaction
    );
  }

  #read(transaction: number, version: number): boolean {
    const { recording } = this.#constraints.history;
    const { firstSteps, stepKeys, stepValues, reads } = recording;
    const { key, element } = this.#constraints.versions.allVersions[version]!;
    for (let step = firstSteps.at(transaction); transaction >= 0 && stepKeys.at(step) >= 0; step++) {
      const value = stepValues.at(step);
      if (
        stepKeys.at(step) === key &&
        value < 0 &&
        reads.at(-1 - value) - 1 === recording.canonicalElement(element)
      )
        return true;
    }
    return false;
  }
}
