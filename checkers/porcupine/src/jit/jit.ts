/** The algorithm `jit`: compiles the partition, runs the just-in-time search and builds the witness. */
import {
  LazyLinearization,
  type Algorithm,
  type AlgorithmResult,
  type Progress,
  type HistoryOrUndecided,
} from '../algorithm.ts';
import type { Budget } from '../budget.ts';
import type { PartitionOperations, Model } from '../model.ts';
import type { History } from '../zones/history.ts';
import { compile, compileFromRows, isUnknown, keptOperations, type CompiledProblem } from './compile.ts';
import { Search } from './search.ts';
import { linearize } from './witness.ts';
import { findUnsuppliedState } from './supply.ts';

/** Creates the algorithm. `read` returns the numeric history, if the operations were already recorded as rows. */
export function createJitAlgorithm<S, I, O>(
  model: Model<S, I, O>,
  givenOperations: PartitionOperations<I, O>,
  budget: Budget,
  read?: () => HistoryOrUndecided<S, I, O>,
): Algorithm {
  return new JitAlgorithm(model, givenOperations, budget, read);
}

class JitAlgorithm<S, I, O> implements Algorithm {
  readonly #model: Model<S, I, O>;
  readonly #givenOperations: PartitionOperations<I, O>;
  readonly #budget: Budget;
  readonly #readHistory: (() => HistoryOrUndecided<S, I, O>) | undefined;
  #compiledProblem: CompiledProblem<S, I, O> | undefined;
  #search: Search | undefined;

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

  run(): AlgorithmResult {
    const history = this.#numericHistory();
    const compiled = history
      ? compileFromRows(this.#model, history, this.#budget)
      : compile(this.#model, this.#givenOperations.operations, this.#budget);
    this.#compiledProblem = compiled;
    const proof = findUnsuppliedState(compiled);
    if (proof) {
      const positions = Int32Array.from(proof, (operation) => compiled.positions[operation]!);
      return { kind: 'invalid', suspects: idsOf(compiled, positions) };
    }
    this.#search = new Search(compiled, this.#budget);
    if (!this.#search.run()) return { kind: 'invalid' };
    const order = positionsOf(compiled, this.#search.choices);
    const isRead = history !== undefined && history.givenOperations === this.#givenOperations;
    const rowLinearization = isRead
      ? { order, columns: history, initialState: history.initialState }
      : undefined;
    return new LazyLinearization(() => idsOf(compiled, order), rowLinearization);
  }

  progress(): Progress {
    if (!this.#compiledProblem || !this.#search) return { explainedCount: 0, longestLinearization: [] };
    let explainedCount = 0;
    for (let e = 0; e < this.#search.furthestEvent; e++)
      explainedCount += this.#compiledProblem.events[e]! & 1;
    const attemptCounts = countAttemptsByOperationId(this.#compiledProblem, this.#search.attemptCounts);
    const longestLinearization = idsOf(
      this.#compiledProblem,
      positionsOf(this.#compiledProblem, this.#search.longestPath),
    );
    return { explainedCount, longestLinearization, attemptCounts };
  }

  /**
   * Returns the history in numeric form, or undefined if that form is unavailable or the history has appends, which the
   * numeric form does not fully describe.
   */
  #numericHistory(): History<S, I, O> | undefined {
    const read = this.#readHistory?.();
    return read && !('why' in read) && read.appends.size === 0 ? read : undefined;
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

function idsOf<S, I, O>(
  { givenOperations: { operations } }: CompiledProblem<S, I, O>,
  positions: Int32Array,
): number[] {
  return Array.from(positions, (position) => operations[position]!.id);
}
