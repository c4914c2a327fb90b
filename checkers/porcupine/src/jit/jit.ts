/** The algorithm `jit`: compiles the partition, runs the just-in-time search and builds the witness. */
import {
  LazyLinearization,
  NO_PROGRESS,
  refutedBy,
  type ResumableAlgorithm,
  type Algorithm,
  type AlgorithmResult,
  type Progress,
  type HistoryOrUndecided,
} from '../algorithm.ts';
import type { Budget } from '../budget.ts';
import type { PartitionOperations, Model } from '../model.ts';
import { pendingEffectsAreUnchanged } from '../zones/first-violation.ts';
import type { History } from '../zones/history.ts';
import { compile, compileFromRows, isUnknown, keptOperations, type CompiledProblem } from './compile.ts';
import { Search, type SearchPath } from './search.ts';
import { linearize } from './witness.ts';
import { findUnsuppliedState } from './supply.ts';

/** The work for the history before a proven violation. A harder one is left to all searches together. */
const WORK_PER_EVENT = 10;

/** Creates the algorithm. `read` returns the numeric history, if the operations were already recorded as rows. */
export function createJitAlgorithm<S, I, O>(
  model: Model<S, I, O>,
  givenOperations: PartitionOperations<I, O>,
  budget: Budget,
  read?: () => HistoryOrUndecided<S, I, O>,
): Algorithm {
  return new JitAlgorithm(model, givenOperations, budget, read);
}

export class JitAlgorithm<S, I, O> implements Algorithm, ResumableAlgorithm {
  readonly #model: Model<S, I, O>;
  readonly #givenOperations: PartitionOperations<I, O>;
  readonly #budget: Budget;
  readonly #readHistory: (() => HistoryOrUndecided<S, I, O>) | undefined;
  #history: History<S, I, O> | undefined;
  #problem: CompiledProblem<S, I, O> | undefined;
  #search: Search | undefined;
  #hasFailed = false;
  /** The positions of the operations with which `supply.ts` proved a violation. */
  #proof: Int32Array | undefined;

  constructor(
    model: Model<S, I, O>,
    givenOperations: PartitionOperations<I, O>,
    budget: Budget,
    read: (() => HistoryOrUndecided<S, I, O>) | undefined,
  ) {
    this.#model = model;
    this.#givenOperations = givenOperations;
    this.#budget = budget;
    this.#readHistory = read;
  }

  /** The compiled partition, which other searches may share. */
  get problem(): CompiledProblem<S, I, O> {
    if (this.#problem) return this.#problem;
    const read = this.#readHistory?.();
    // The numeric form does not fully describe appends.
    this.#history = read && !('why' in read) && read.appends.size === 0 ? read : undefined;
    return (this.#problem = this.#history
      ? compileFromRows(this.#model, this.#history, this.#budget)
      : compile(this.#model, this.#givenOperations.operations, this.#budget));
  }

  get explainedCount(): number {
    return this.#search ? this.completionsBefore(this.#search.furthestEvent) : 0;
  }

  get retreatCount(): number {
    return this.#search ? this.explainedCount - this.completionsBefore(this.#search.revisedEvent) : 0;
  }

  get bytes(): number {
    return this.#search?.bytes ?? 0;
  }

  run(): AlgorithmResult {
    return this.resume(Infinity)!;
  }

  resume(work: number): AlgorithmResult | undefined {
    const { problem } = this;
    const proof = this.#search ? undefined : findUnsuppliedState(problem);
    if (proof) {
      this.#proof = Int32Array.from(proof, (operation) => problem.positions[operation]!);
      return refutedBy('no supplier', idsOf(problem, this.#proof));
    }

    this.#search ??= new Search(problem, this.#budget);
    const isValid = this.#search.run(work);
    if (isValid === undefined) return undefined;
    this.#hasFailed = !isValid;
    return isValid ? this.linearizationOf(this.#search.choices) : refutedBy('every order fails');
  }

  linearizationOf(path: SearchPath): AlgorithmResult {
    const { problem } = this;
    const history = this.#history;
    const order = positionsOf(problem, path);
    const isRead = history !== undefined && history.givenOperations === this.#givenOperations;
    const rowLinearization = isRead
      ? { order, columns: history, initialState: history.initialState }
      : undefined;
    return new LazyLinearization(() => idsOf(problem, order), rowLinearization);
  }

  progress(): Progress {
    if (this.#proof && this.#history) return this.#progressBefore(this.#proof, this.#history);
    if (!this.#search) return NO_PROGRESS;
    const attemptCounts = countAttemptsByOperationId(this.problem, this.#search.attemptCounts);
    // With lookahead, the search stops before the completion that it cannot explain.
    const isStuck = this.#hasFailed && this.problem.hasOpaqueOperations;
    return {
      ...this.progressOf(this.#search.longestPath, this.#search.furthestEvent),
      attemptCounts,
      isStuck,
    };
  }

  /** Tries to show that the last operation of `proof` is the first violation. Rows make this cheaper than a check of a prefix. */
  #progressBefore(proof: Int32Array, history: History<S, I, O>): Progress {
    const until = history.return[proof.at(-1)!]!;
    const isAlone = history.return.indexOf(until) === history.return.lastIndexOf(until);
    if (!isAlone || !pendingEffectsAreUnchanged(this.#model, history, until)) return NO_PROGRESS;

    const prefix = compileFromRows(this.#model, history, this.#budget, until);
    if (findUnsuppliedState(prefix)) return NO_PROGRESS;
    const search = new Search(prefix, this.#budget);
    if (search.run(WORK_PER_EVENT * prefix.events.length) !== true) return NO_PROGRESS;
    return {
      explainedCount: prefix.events.length - prefix.positions.length,
      longestLinearization: idsOf(prefix, positionsOf(prefix, search.choices)),
      isMaximal: true,
      refutation: refutedBy('no supplier', idsOf(prefix, proof)),
    };
  }

  progressOf(path: SearchPath, event: number): Progress {
    const { problem } = this;
    return {
      explainedCount: this.completionsBefore(event),
      longestLinearization: idsOf(problem, positionsOf(problem, path)),
    };
  }

  /** Operations are numbered in call order, so the last call before an event tells how many there were. */
  completionsBefore(event: number): number {
    const { events } = this.problem;
    let at = event - 1;
    while (at >= 0 && (events[at]! & 1) === 1) at--;
    return at < 0 ? 0 : event - 1 - (events[at]! >> 1);
  }
}

/**
 * Returns how often the search tried each group of interchangeable operations of unknown outcome, keyed by the id of
 * the group's first operation.
 */
function countAttemptsByOperationId<S, I, O>(
  compiledProblem: CompiledProblem<S, I, O>,
  tries: Float64Array,
): ReadonlyMap<number, number> {
  const { classOf } = compiledProblem;
  const first = new Map<number, number>();
  keptOperations(compiledProblem).forEach((operation, i) => {
    const classNumber = classOf[i]!;
    if (isUnknown(operation) && tries[classNumber]! > 0 && !first.has(classNumber))
      first.set(classNumber, operation.id);
  });
  return new Map([...first].map(([classNumber, id]) => [id, tries[classNumber]!]));
}

/** Returns the indices in `givenOperations` of the operations, in linearization order. */
function positionsOf<S, I, O>(compiledProblem: CompiledProblem<S, I, O>, choices: Int32Array): Int32Array {
  const { order } = linearize(compiledProblem, choices);
  // Map in place, because `Int32Array.from` takes as long as the search.
  for (let i = 0; i < order.length; i++) order[i] = compiledProblem.positions[order[i]!]!;
  return order;
}

function idsOf<S, I, O>({ givenOperations }: CompiledProblem<S, I, O>, positions: Int32Array): number[] {
  const operations = givenOperations.view ?? givenOperations.operations;
  return Array.from(positions, (position) => operations.at(position)!.id);
}
