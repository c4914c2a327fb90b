/** Options and results of a check. Results are plain data and can be displayed without the model. */
import type { Annotation } from './annotation.ts';
import type { Verdict } from './model.ts';

/**
 *  - `zones`    for distinct written values: polynomial (Gibbons & Korach 1997);
 *  - `distinct` for queues, stacks and sets of distinct elements: polynomial;
 *  - `jit`      just-in-time search with dominance, for any deterministic model;
 *  - `general`  the search of Wing & Gong and Lowe, for any model.
 */
export type AlgorithmName = 'general' | 'jit' | 'zones' | 'distinct';

/** Why a search has found a history invalid. */
export type SearchReason =
  /** An operation found a state or an element that no operation can have supplied by then. */
  | 'never supplied'
  /** Two operations used up what was supplied once. */
  | 'used twice'
  /** The results put some operations in an order that contradicts their times, or itself. */
  | 'cycle'
  /** A state or an element was certainly present throughout an operation that missed it. */
  | 'missed'
  /** Too few operations are left to supply the states that were found (`jit/supply.ts`), or to remove the elements that were gone. */
  | 'no supplier'
  | 'no remover'
  /** Some operations have no order after the first of them, whatever came before it (`shared/window.ts`). */
  | 'window'
  /** One result is outside its bounds, or impossible in a part of the object. */
  | 'impossible result'
  | 'every order fails';

export interface CheckOptions {
  /** Whether to test the `step` of a custom model, and to give no verdict if it is defective. Defaults to true. */
  readonly audit?: boolean;
  /** Timeout in ms for the search, witness and counterexample of all partitions together. Defaults to no limit. */
  readonly timeout?: number;
  /** Approximate memory limit in bytes for one partition's search, excluding the history. Defaults to 1 GiB. */
  readonly memory?: number;
  /** Cancels the check. Polled periodically during the search. An `AbortSignal` can be passed. */
  readonly signal?: { readonly aborted: boolean };
  /** Called periodically during the check, and after the last partition. */
  readonly onProgress?: (progress: CheckProgress) => void;
  /** Called when a search finds a partition invalid, before it looks for the details. A custom model may still be found at fault. */
  readonly onViolation?: (partition: CheckedPartition) => void;
  /** Return the linearization of each valid partition. The linearization is built and verified either way. */
  readonly witness?: boolean;
  /** Search for a minimal invalid sub-history of each invalid partition. */
  readonly counterexample?: boolean;
  /** With `counterexample`: search for one only in the partition whose `blocked` is the lowest. */
  readonly earliestOnly?: boolean;
  /** Find the longest linearizable prefix of an invalid partition. Defaults to true. Implied by `counterexample`. */
  readonly longest?: boolean;
  /**
   * Continue after an invalid partition. Defaults to true. If false, unchecked partitions are omitted from the result.
   */
  readonly exhaustive?: boolean;
  /** Forces one algorithm, for comparing algorithms. Defaults to `auto`, which tries the fastest algorithms first. */
  readonly algorithm?: AlgorithmName | 'auto';
  /** Other events to display with the result. */
  readonly annotations?: readonly Annotation[];
}

export interface CheckProgress {
  /** Number of partitions that have a verdict, out of `partitions`. */
  readonly decided: number;
  readonly partitions: number;
  /** Label of the partition being searched. */
  readonly label: string;
}

/** The overall verdict is the worst verdict of any partition: `invalid`, then `unknown`, then `valid`. */
export interface CheckedHistory {
  readonly verdict: Verdict;
  readonly partitions: readonly CheckedPartition[];
  /** The time spent on this partition, in ms. */
  readonly elapsed: number;
  /** The annotations passed in the options. */
  readonly annotations: readonly Annotation[];
}

export interface ChosenAlgorithm {
  /**
   * The algorithm's name. `replay` means that the operations were linearized as they were recorded; see the `replay`
   * option of `Recording`.
   */
  readonly name: AlgorithmName | 'replay';
  /** Why the algorithm was chosen, including why earlier algorithms could not decide. */
  readonly why: string;
}

export interface CheckedPartition {
  readonly label: string;
  readonly verdict: Verdict;
  /** The algorithm that decided the partition, or the last algorithm tried. */
  readonly algorithm: ChosenAlgorithm;
  /** Number of operations in the partition. */
  readonly operations: number;
  /** The duration of the check in ms. */
  readonly elapsed: number;
  /** Ids in verified linearization order. Set only if the partition is valid and `witness` was requested. */
  readonly witness?: readonly number[];
  /**
   * Ids of the longest linearizable prefix found, in linearization order. Set only if the partition is not valid. See
   * the `longest` option.
   */
  readonly longest?: readonly number[];
  /**
   * Id of the first completion that no order of operations explains. Set if the partition is invalid, unless the
   * `longest` option disabled the search or time ran out. If the history before a proven violation is too hard to
   * decide, this is that violation, and there may be an earlier one.
   */
  readonly blocked?: number;
  readonly counterexample?: Counterexample;
  /** Set if the verdict is `unknown`. */
  readonly reason?: UnknownReason;
}

export type UnknownReason = {
  /** `inapplicable` means that the requested algorithm cannot decide this history. */
  readonly kind: 'timeout' | 'memory' | 'aborted' | 'inapplicable' | 'internal' | 'model';
  readonly message: string;
  /**
   * The length, in completions, of the history prefix that was shown to be linearizable. `completions` is the total.
   */
  readonly explained: number;
  readonly completions: number;
  /** The operations of unknown outcome that cost the search most, at most five, the costliest first. */
  readonly costly: readonly CostlyOperation[];
};

/**
 * An operation of unknown outcome that was expensive to search. Such an operation can take effect at any time after its
 * call, and each choice creates more configurations to explore. Equivalent operations are tried as one group, which is
 * reported as the operation called first.
 */
export interface CostlyOperation {
  readonly id: number;
  readonly description: string;
  /** Number of times the search tried to apply this operation or an equivalent one. */
  readonly tries: number;
}

/**
 * A sub-history that is invalid on its own and proves the whole history invalid: no omitted operation could have made
 * it valid. With `earlier`, it is invalid from that state.
 */
export interface Counterexample {
  /** Set if the counterexample starts in the middle of a long history, and not in the initial state. */
  readonly earlier?: EarlierOperations;
  /** Set if the counterexample considers one part of the object, such as `register "x"`. Its states then show only that part. */
  readonly part?: string;
  /** The operations in call order, including the operation whose completion rules out every configuration. */
  readonly operations: readonly KeptOperation[];
  /** The possible states just before the failing completion, each with its pending operations. */
  readonly configurations: readonly FinalConfiguration[];
  /** The failing operation, and those pending in any of `configurations`. Absent if there are no configurations. */
  readonly inFlight?: readonly InFlightOperation[];
  /** True when there are more configurations than were kept. */
  readonly more: boolean;
  /** True if no single needed operation can be removed. False if the budget ran out before that was shown. */
  readonly minimal: boolean;
  /** True if a search without the model's hints also finds the counterexample invalid. */
  readonly confirmed: boolean;
  /** Why the search rejected the history, before the reducer shortened it. */
  readonly refutation: SearchReason;
  /** The method that has shortened the history (`counterexample/counterexample.ts`). */
  readonly reducer: string;
}

/** The start of the longest linearization that the search found. No other order of these operations makes the history valid. */
export type EarlierOperations = {
  readonly operations: number;
  /** The state after them, as the model describes it. */
  readonly state: string;
};

export interface KeptOperation {
  readonly id: number;
  /** `unknown` if the operation had no known result at the time of the violation. */
  readonly outcome: 'known' | 'unknown';
  /** False if the operation is included only as context, and the violation shows without it. */
  readonly needed: boolean;
  readonly description: string;
}

export type InFlightOperation = {
  readonly id: number;
  /** In the configurations in which it is pending, it is always `illegal`, `changes` some state, or `keeps` them all. */
  readonly step: 'illegal' | 'keeps' | 'changes';
};

export type FinalConfiguration = {
  readonly state: string;
  /** Ids of the operations that took effect, in an order that leads to the state. */
  readonly linearized: readonly number[];
  /** Ids of the operations that were called and may still take effect. */
  readonly pending: readonly number[];
};
