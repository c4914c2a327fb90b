/** The `jit` algorithm: compiles the partition, runs the just-in-time search and builds the witness. */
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
import { compile, compileRead, isUnknown, keptOperations, type CompiledProblem } from './compile.ts';
import { Search } from './search.ts';
import { linearize } from './witness.ts';

/** Creates the algorithm. `read` returns the numeric history, if the operations were already recorded as rows. */
export function jit<S, I, O>(
  model: Model<S, I, O>,
  given: PartitionOperations<I, O>,
  budget: Budget,
  read?: () => HistoryOrUndecided<S, I, O>,
): Algorithm {
  return new Jit(model, given, budget, read);
}

class Jit<S, I, O> implements Algorithm {
  readonly #model: Model<S, I, O>;
  readonly #givenOperations: PartitionOperations<I, O>;
  readonly #budget: Budget;
  readonly #readHistory: (() => HistoryOrUndecided<S, I, O>) | undefined;
  #compiledProblem: CompiledProblem<S, I, O> | undefined;
  #search: Search | undefined;

  constructor(
    model: Model<S, I, O>,
    given: PartitionOperations<I, O>,
    budget: Budget,
    read: (() => HistoryOrUndecided<S, I, O>) | undefined,
  ) {
    this.#model = model;
    this.#givenOperations = given;
    this.#budget = budget;
    this.#readHistory = read;
  }

  run(): AlgorithmResult {
    const history = this.#numericHistory();
    const compiled = history
      ? compileRead(this.#model, history, this.#budget)
      : compile(this.#model, this.#givenOperations.operations, this.#budget);
    this.#compiledProblem = compiled;
    this.#search = new Search(compiled, this.#budget);
    if (!this.#search.run()) return { kind: 'invalid' };
    const order = positionsOf(compiled, this.#search.choices);
    const isRead = history !== undefined && history.givenOperations === this.#givenOperations;
    const course = isRead ? { order, columns: history, initial: history.initial } : undefined;
    return new LazyLinearization(() => idsOf(compiled, order), course);
  }

  progress(): Progress {
    if (!this.#compiledProblem || !this.#search) return { explained: 0, longest: [] };
    let explained = 0;
    for (let e = 0; e < this.#search.furthest; e++) explained += this.#compiledProblem.events[e]! & 1;
    const tries = triesById(this.#compiledProblem, this.#search.tries);
    const longest = idsOf(this.#compiledProblem, positionsOf(this.#compiledProblem, this.#search.longest));
    return { explained, longest, tries };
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
function triesById<S, I, O>(
  compiled: CompiledProblem<S, I, O>,
  tries: Float64Array,
): ReadonlyMap<number, number> {
  const { classOf } = compiled;
  const first = new Map<number, number>();
  keptOperations(compiled).forEach((operation, i) => {
    const of = classOf[i]!;
    if (isUnknown(operation) && tries[of]! > 0 && !first.has(of)) first.set(of, operation.id);
  });
  return new Map([...first].map(([of, id]) => [id, tries[of]!]));
}

/** Returns the indices in `givenOperations` of the operations, in linearization order. */
function positionsOf<S, I, O>(compiled: CompiledProblem<S, I, O>, choices: Int32Array): Int32Array {
  const { order } = linearize(compiled, choices);
  // Map in place, because `Int32Array.from` takes as long as the search.
  for (let i = 0; i < order.length; i++) order[i] = compiled.positions[order[i]!]!;
  return order;
}

function idsOf<S, I, O>(
  { givenOperations: { operations } }: CompiledProblem<S, I, O>,
  positions: Int32Array,
): number[] {
  return Array.from(positions, (position) => operations[position]!.id);
}
