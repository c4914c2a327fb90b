/**
 * The interface of the algorithms. An algorithm decides one partition or reports why it cannot. `check.ts` chooses the
 * algorithm, verifies its witness and turns its answer into a verdict.
 */
import type { Budget } from './budget.ts';
import type { PartitionOperations, Model, Operation } from './model.ts';
import type { AlgorithmName, SearchReason } from './result.ts';
import type { Columns } from './structures/rows.ts';
import type { History, UndecidedResult } from './zones/history.ts';

export type AlgorithmResult =
  /**
   * `witness`: ids in linearization order. `rowLinearization`: the same order by position, which is faster to verify.
   */
  | {
      readonly kind: 'valid';
      readonly witness: readonly number[];
      readonly rowLinearization?: RowLinearization | undefined;
    }
  | InvalidResult
  /** The algorithm does not apply or could not decide, so another algorithm must be tried. */
  | UndecidedResult;

export type InvalidResult = { readonly kind: 'invalid' } & Refutation;

/** What a search knows about the violation that it has found. The reducers start from this. */
export interface Refutation {
  /** Ids of a few operations that are probably enough to show it. A search that has tried every order has none. */
  readonly suspects: readonly number[];
  readonly reason: { readonly is: PlainReason } | ImpossibleResult;
}

export type PlainReason = Exclude<SearchReason, ImpossibleResult['is']>;

export const refutedBy = (is: PlainReason, suspects: Iterable<number> = []): InvalidResult => ({
  kind: 'invalid',
  suspects: [...suspects],
  reason: { is },
});

export interface ImpossibleResult {
  readonly is: 'impossible result';
  /** The id of the operation that got it. */
  readonly observer: number;
  /** Names the projection (`models/reasoning.ts`) in which it is impossible, if the search took only a part of the object. */
  readonly part?: string;
  /** A history that is invalid in that projection, if the search has one. */
  readonly operations?: readonly Operation[];
  readonly bound?: BrokenBound;
}

/** After `anchor` and `updates`, `observer` cannot get its result. */
export interface BrokenBound<I = unknown, O = unknown> {
  readonly anchor: Operation<I, O>;
  readonly updates: readonly Operation<I, O>[];
  readonly observer: Operation<I, O>;
}

/**
 * A linearization whose ids are computed on demand. This is a class because an own getter would give each object its
 * own hidden class, and there may be a million objects.
 */
export class LazyLinearization {
  readonly kind = 'valid';
  readonly rowLinearization: RowLinearization | undefined;
  readonly #ids: () => readonly number[];

  constructor(ids: () => readonly number[], rowLinearization: RowLinearization | undefined) {
    this.#ids = ids;
    this.rowLinearization = rowLinearization;
  }

  get witness(): readonly number[] {
    return this.#ids();
  }
}

/** A linearization given as row numbers in the operation table (`structures/rows.ts`) instead of as operation ids. */
export interface RowLinearization {
  readonly order: Int32Array;
  readonly columns: Columns;
  /** The number that identifies the initial state in the table. */
  readonly initialState: number;
}

/** A search that can be interrupted. */
export interface ResumableAlgorithm {
  /** Does about `work` units of work. Returns undefined if it needs more. Throws `OutOfBudget`. */
  resume(work: number): AlgorithmResult | undefined;
  progress(): Progress;
  /** As in `progress`, but cheap. */
  readonly explainedCount: number;
  /** For how many completions before its furthest place it has ruled out every other choice. */
  readonly retreatCount?: number;
  /** Approximate memory use. */
  readonly bytes: number;
}

export interface Algorithm {
  /** Set if the algorithm delegates to others, and one of those has decided. */
  readonly decidedBy?: { readonly name: AlgorithmName; readonly why: string } | undefined;
  /** Throws `OutOfBudget`. */
  run(): AlgorithmResult;
  /** Returns the progress made. Call after `run` has returned or thrown. */
  progress(): Progress;
}

export interface Progress {
  /** The length, in completions, of the history prefix that is known to be linearizable. */
  readonly explainedCount: number;
  /**
   * True if the prefix is known to become non-linearizable with the next completion. Otherwise that completion was not
   * examined.
   */
  readonly isMaximal?: boolean;
  /**
   * True if the next completion is known to have no explanation, given the results that the operations in flight return later.
   * With other results, it may have one.
   */
  readonly isStuck?: boolean;
  /** True if the history is known to be invalid up to the last return among the result's suspects. */
  readonly isInvalidUpToSuspects?: boolean;
  /** True if the result's only suspect cannot be explained, and was running at the end of the explained prefix. */
  readonly isLocated?: boolean;
  /** Proves that the next completion cannot be linearized, if such a proof is known. */
  readonly refutation?: Refutation;
  /** Operation ids, in linearization order, of the history prefix that is known to be linearizable. */
  readonly longestLinearization: readonly number[];
  /** Maps the id of an operation of unknown outcome to how often that operation or an equivalent one was tried. */
  readonly attemptCounts?: ReadonlyMap<number, number>;
}

export const NO_PROGRESS: Progress = { explainedCount: 0, longestLinearization: [] };

/**
 * Creates an algorithm. `givenOperations.operations` may be collected lazily, so access it only if needed. `read` returns the
 * operations in numeric form, if they were recorded as rows along with other partitions.
 */
export type MakeAlgorithm = <S, I, O>(
  model: Model<S, I, O>,
  givenOperations: PartitionOperations<I, O>,
  budget: Budget,
  read?: () => HistoryOrUndecided<S, I, O>,
) => Algorithm;

export type HistoryOrUndecided<S, I, O> = History<S, I, O> | UndecidedResult;
