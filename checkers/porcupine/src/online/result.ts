/**
 * Options and results of an online check.
 */
import type { Verdict } from '../model.ts';

export interface OnlineOptions {
  /** Approximate memory limit per key, in bytes. Defaults to 64 MiB. */
  readonly memory?: number;
  /** Maximum number of configurations per key at one point in time. Defaults to 2000. */
  readonly maxConfigurations?: number;
  /** Number of events of a key to collect before trying to discard old events. Defaults to 64. */
  readonly chunk?: number;
  /** See `CheckOptions.audit`. */
  readonly audit?: boolean;
}

/** A completion that no linearization explains. The history is not linearizable, regardless of later events. */
export interface OnlineViolation {
  readonly key: string;
  /** Id of the completing operation. */
  readonly operation: number;
}

export interface OnlineVerdict {
  /** The worst verdict of any key: `invalid`, then `unknown`, then `valid`. */
  readonly verdict: Verdict;
  readonly keys: readonly OnlineKeyVerdict[];
}

export interface OnlineKeyVerdict {
  readonly key: string;
  readonly verdict: Verdict;
  /** The number of operations that returned without causing a violation. */
  readonly explained: number;
  /** If the verdict is `invalid`, the id of the first operation whose completion no linearization allows. */
  readonly blocked?: number;
  /** Set if the verdict is `unknown`. */
  readonly reason?: OnlineUnknownReason;
}

export interface OnlineUnknownReason {
  /**
   * Why the verdict is unknown:
   * - `configurations`: too many configurations were possible at one point in time.
   * - `memory`: configurations, states and stored operations exceeded the memory limit.
   * - `late`: an operation stayed pending too long, was treated as having an unknown outcome, and then completed.
   *   Violations are still detected.
   * - `model`: the model's `step` is defective. The message has the correction.
   */
  readonly kind: 'configurations' | 'memory' | 'late' | 'model';
  readonly message: string;
  /** Ids of the operations with an unknown outcome that contribute most to the size of the search. */
  readonly costly: readonly number[];
}
