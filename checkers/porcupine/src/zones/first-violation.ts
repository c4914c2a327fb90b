/**
 * Finds the longest prefix of an invalid history that can be decided valid. The search starts where the violation was
 * detected, which is usually where it began.
 */
import type { Violation } from './evidence.ts';
import type { Model } from '../model.ts';
import type { History, UndecidedResult } from './history.ts';
import { CAS, NOOP, READ, FAILED_CAS, UPDATE, WRITE } from '../structures/kinds.ts';
import { stateComparer } from '../structures/states.ts';

/** The result for a prefix. A valid prefix gives the positions of its operations in linearization order. */
export type PrefixResult = Int32Array | Violation | UndecidedResult;

export interface ExplainedPrefix {
  readonly completions: number;
  /** True if the next completion is known to be a violation. */
  readonly isMaximal: boolean;
  /** Return times of the last completion in the linearizable prefix and of the next completion. */
  readonly lastReturnTime: number;
  readonly nextReturnTime: number;
  readonly order: Int32Array;
  /** The violation at the next completion, if a prefix check found one. */
  readonly violation: Violation | undefined;
}

type ReturnTimes = Pick<History<unknown, unknown, unknown>, 'kindOf' | 'return'>;

/** Finds the longest linearizable prefix. `violation` is a violation of the whole history. */
export function longestValidPrefix(
  history: ReturnTimes,
  violation: Violation,
  decide: (until: number) => PrefixResult,
): ExplainedPrefix {
  const returns = sortedReturnTimes(history);
  let high = returns.length - 1;
  let low = -1;
  let order: Int32Array = new Int32Array();
  /** The violation of the shortest prefix known to be invalid, which ends at `high`. */
  let currentViolation = violation;
  /**
   * True if `currentViolation` is new, so that the operations that show it (its *suspects*) can suggest the next prefix to check.
   */
  let isNew = true;
  let isDecided = false;
  /** Returns whether the prefix up to a completion is valid, or undefined if the prefix cannot be decided. */
  const isExplained = (completion: number): boolean | undefined => {
    const decision = decide(returns[completion]!);
    isNew = 'suspects' in decision;
    if ('why' in decision) return undefined;
    if ('suspects' in decision) {
      isDecided = true;
      currentViolation = decision;
      high = completion;
      return false;
    }
    low = completion;
    order = decision;
    return true;
  };
  /**
   * Returns the index of the last completion among the operations that show the violation. The history usually becomes
   * invalid there.
   */
  const suspected = (): number => {
    const last = isNew ? lastReturn(history, currentViolation) : undefined;
    return last === undefined ? high : countUpTo(returns, last) - 1;
  };
  // Move back by growing distances: if the first few prefixes checked are undecided, the next ones usually are too.
  for (let step = 1; low < 0 && high >= step;) {
    const probe = suspected();
    if (probe < high) isExplained(probe);
    else {
      isExplained(high - step);
      step *= step < 16 ? 2 : 8;
    }
  }
  while (low + 1 < high) {
    const probe = (low + high) >> 1;
    if (isExplained(probe) === undefined) break;
  }
  const isMost = low + 1 === high;
  return {
    completions: low + 1,
    isMaximal: isMost,
    lastReturnTime: returns[low] ?? -Infinity,
    nextReturnTime: returns[high]!,
    order,
    violation: isMost && isDecided ? currentViolation : undefined,
  };
}

/**
 * Returns whether each operation that is pending at `until` has the same effect when its result is unknown. The prefix
 * checks assume so, which holds for common models but need not hold for every model.
 */
export function pendingEffectsAreUnchanged<S, I, O>(
  model: Model<S, I, O>,
  { givenOperations, kindOf, to, call, return: end, states }: History<S, I, O>,
  until: number,
): boolean {
  const equal = stateComparer(model);
  const operations = givenOperations.view ?? givenOperations.operations;
  for (let i = 0; i < operations.length; i++) {
    if (call[i]! > until || end[i]! <= until || end[i] === Infinity) continue;
    const open = model.effect?.(operations.at(i)!.input, undefined);
    const hasSameEffect =
      kindOf[i] === WRITE
        ? open?.kind === 'write' && equal(open.state, states.get(to[i]!))
        : kindOf[i] === CAS
          ? open?.kind === 'attempt' && equal(open.to, states.get(to[i]!))
          : kindOf[i] !== UPDATE || open?.kind === 'update';
    if (!hasSameEffect) return false;
  }
  return true;
}

/** Returns the finite return times in ascending order. Those of a recording are usually already sorted. */
function sortedReturnTimes({ return: end }: ReturnTimes): Float64Array {
  const returns = new Float64Array(end.length);
  let count = 0;
  let last = -Infinity;
  let ascending = true;
  for (let i = 0; i < end.length; i++) {
    if (end[i] === Infinity) continue;
    returns[count++] = end[i]!;
    ascending &&= end[i]! >= last;
    last = end[i]!;
  }
  const knownReturns = returns.subarray(0, count);
  return ascending ? knownReturns : knownReturns.sort();
}

/** Returns the number of values that are at most `limit`. */
function countUpTo(ascending: Float64Array, limit: number): number {
  let low = 0;
  let high = ascending.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (ascending[middle]! <= limit) low = middle + 1;
    else high = middle;
  }
  return low;
}

/**
 * Returns the last return time among the completed operations that show a violation. If some of those operations are
 * read-only, only the read-only ones count.
 */
function lastReturn({ kindOf, return: end }: ReturnTimes, { suspects }: Violation): number | undefined {
  const completedSuspects = suspects.filter((i) => i >= 0 && end[i] !== Infinity);
  const looked = completedSuspects.filter(
    (i) => kindOf[i] === READ || kindOf[i] === FAILED_CAS || kindOf[i] === NOOP,
  );
  const times = (looked.length > 0 ? looked : completedSuspects).map((i) => end[i]!);
  return times.length > 0 ? times.reduce((a, b) => Math.max(a, b)) : undefined;
}
