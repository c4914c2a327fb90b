/**
 * Finds the first unexplainable completion: the history up to the previous completion is linearizable, and the history
 * up to this completion is not.
 *
 * The algorithm that found the history invalid may have looked ahead and stopped long before that completion, so
 * prefixes are checked separately. In a prefix, operations that return after its end have an unknown outcome, and
 * operations called after its end are dropped. So is one that returns later and has changed nothing, such as a failed cas.
 * A prefix of a linearizable history is linearizable, so bisection finds the first invalid prefix.
 *
 * A violation that was proved without a search is reported even if the prefix before it is too hard to decide.
 *
 * If a search of a long history has already failed at some completion, only the end of each prefix is checked (`tail.ts`). The
 * prefix that is found is then invalid from the start of that tail. From the initial state, it is certain to be invalid only with
 * the results that its operations in flight return later.
 */
import type { AlgorithmResult, ImpossibleResult, Progress, Refutation } from '../algorithm.ts';
import { OutOfBudget, type Budget } from '../budget.ts';
import { isUnknown } from '../jit/compile.ts';
import type { Model, Operation, Operations } from '../model.ts';
import { tailAfter, type Tail } from './tail.ts';

export interface FirstViolation<I, O> extends Refutation {
  /** The operation whose completion cannot be explained. */
  readonly blockedOperation: Operation<I, O>;
  /** Ids of a linearization of the history up to the previous completion. */
  readonly longestLinearization: readonly number[];
  /** Set if the violation was located in the tail of a long history. */
  readonly tail?: Tail<unknown, I, O> | undefined;
}

export interface InvalidPrefix<I, O> extends FirstViolation<I, O> {
  /** The history up to the completion of `blockedOperation`, or the part of it that bears on `candidates`. */
  readonly operations: readonly Operation<I, O>[];
  /** The ids of the operations from which the proof must be made. Defaults to all. */
  readonly candidates?: ReadonlySet<number>;
}

/** What a reducer gets. `verdictWork` is the work that it took to find the history invalid. */
export interface Task<I, O> {
  readonly model: Model<unknown, I, O>;
  readonly history: Operations<I, O>;
  readonly found: FirstViolation<I, O>;
  readonly budget: Budget;
  readonly verdictWork: number;
}

/** Beyond this many operations, a pass over the whole history for each trial costs more than the verdict did. */
export const LONG_HISTORY = 1000;
/** To locate the violation in a long history, only this many operations at the end of its known valid order are searched again. */
const TAIL_LENGTH = 200;
/** Number of single steps backward before the step size starts to double. */
const LINEAR_SEARCH_STEPS = 8;
/** The work allowed for checking a prefix once there are suspects. A harder prefix counts as valid. */
const BASE_TICKS = 500_000;
const TICKS_PER_OPERATION = 100;

/** The search may have refuted a later result than that of the blocked operation. */
export function impossibleResultOf({
  reason,
  blockedOperation,
}: FirstViolation<unknown, unknown>): ImpossibleResult | undefined {
  return reason.is === 'impossible result' && reason.observer === blockedOperation.id ? reason : undefined;
}

/** Returns the operation with an unknown outcome, or an empty array if the operation is read-only. */
export function makeOutcomeUnknown<S, I, O>(
  model: Model<S, I, O>,
  operation: Operation<I, O>,
): Operation<I, O>[] {
  return isReadOnly(model, operation) ? [] : [{ ...operation, output: undefined, return: Infinity }];
}

export function isReadOnly<S, I, O>(model: Model<S, I, O>, { input, output }: Operation<I, O>): boolean {
  const kind = model.effect?.(input, output)?.kind;
  return kind === 'noop' || kind === 'read' || kind === 'reject' || model.pure?.(input, output) === true;
}

/**
 * Finds the first violation in `operations`, which must be invalid. `refutation` is that of the whole history, `progress`
 * gives the number of completions already explained, and `decide` checks a prefix. Throws `OutOfBudget`.
 */
export function firstViolation<S, I, O>(
  model: Model<S, I, O>,
  operations: Operations<I, O>,
  progress: Progress,
  refutation: Refutation,
  decide: (model: Model<S, I, O>, operations: readonly Operation<I, O>[], budget: Budget) => AlgorithmResult,
  budget: Budget,
): FirstViolation<I, O> {
  const { positions: completed, returns } = completionsOf(operations);
  const completion = (at: number): Operation<I, O> => operations.at(completed[at]!)!;
  let { longestLinearization } = progress;
  let shownBy = refutation;
  // The few completions before it have stopped the searches, and would stop those of their prefixes too.
  const suspect = progress.isLocated
    ? completed.findLast((at) => operations.at(at)!.id === refutation.suspects[0])
    : undefined;
  if (suspect !== undefined)
    return { blockedOperation: operations.at(suspect)!, longestLinearization, ...shownBy };

  const isStuckLate = progress.isStuck === true && progress.explainedCount > LONG_HISTORY;
  const cut = isStuckLate ? tailAfter(model, operations, longestLinearization, TAIL_LENGTH) : undefined;
  const tail = cut ?? { head: [], model, operations };
  const isExplained = (last: number, allowed: Budget): boolean => {
    budget.checkLimits();
    const answer = decide(tail.model, historyPrefix(model, tail.operations, completion(last)), allowed);
    if (answer.kind === 'undecided') throw new Error(`a prefix was not decided: ${answer.why}`);
    if (answer.kind === 'invalid') shownBy = answer;
    else longestLinearization = [...tail.head, ...answer.witness];
    return answer.kind === 'valid';
  };
  // Invariant: the prefix up to completed[low - 1] is valid, and the prefix up to completed[high] is invalid.
  let low = Math.min(progress.explainedCount, completed.length - 1);
  let high = completed.length - 1;
  let located: { readonly by: Refutation; readonly at: number } | undefined;
  const shown = (): number => {
    if (located?.by !== shownBy) {
      const ids = new Set(shownBy.suspects);
      let at = ids.size === 0 ? -1 : completed.length - 1;
      while (at >= 0 && !ids.has(completion(at).id)) at--;
      while (at >= 0 && returns[completed[at + 1]!] === returns[completed[at]!]) at++;
      located = { by: shownBy, at };
    }
    return located.at;
  };
  const narrow = (probe: number): void => {
    const isLocated = shown() === high;
    const isSuspected = shown() >= 0;
    const work = isSuspected ? BASE_TICKS + TICKS_PER_OPERATION * operations.length : Infinity;
    try {
      if (isExplained(probe, budget.subBudgetByWork(work))) low = probe + 1;
      else high = probe;
    } catch (error) {
      if (!(error instanceof OutOfBudget) || !isSuspected || budget.isSpent) throw error;
      low = isLocated ? high : probe + 1;
    }
  };
  if (progress.isInvalidUpToSuspects) high = Math.max(low, shown());
  if (progress.isMaximal && progress.refutation) {
    high = low;
    shownBy = progress.refutation;
  } else if (progress.isMaximal && low < high) narrow(low);
  // Start at the likely position: the last return among the operations reported as showing the violation, or just after
  // the prefix known to be linearizable.
  if (low < high && shown() >= low) {
    // An invalid prefix may show a violation among operations that returned earlier. Proving a prefix valid takes
    // longer than proving it invalid, so the first steps backward are small.
    for (let steps = 0, explained = false; low < high && !explained;) {
      const suspected = shown();
      const from = high;
      if (suspected >= low && suspected < high) narrow(suspected);
      else {
        narrow(Math.max(high - Math.ceil(2 ** (steps - LINEAR_SEARCH_STEPS)), low));
        steps++;
      }
      explained = high === from;
    }
  } else {
    for (let step = 1, from = -1; low < high && from !== low; step *= 2) {
      from = low;
      narrow(Math.min(low + step - 1, high - 1));
    }
  }
  while (low < high) narrow((low + high) >> 1);
  return { ...shownBy, blockedOperation: completion(high), longestLinearization, tail: cut };
}

/** Returns the positions of the operations that completed, in that order, and the return time at each position. */
function completionsOf(operations: Operations): { positions: Int32Array; returns: Float64Array } {
  const returns = new Float64Array(operations.length);
  const positions = new Int32Array(operations.length);
  let count = 0;
  let isSorted = true;
  for (let at = 0; at < operations.length; at++) {
    const operation = operations.at(at)!;
    if (isUnknown(operation)) continue;
    returns[at] = operation.return;
    isSorted &&= count === 0 || returns[positions[count - 1]!]! <= operation.return;
    positions[count++] = at;
  }
  const known = positions.subarray(0, count);
  return { positions: isSorted ? known : known.sort((a, b) => returns[a]! - returns[b]! || a - b), returns };
}

/**
 * Returns the history up to and including the return of `last`. Intervals are closed, so calls at that time count. With
 * `keepsLateResults`, an update in flight either takes effect with its later result, or not at all.
 */
export function historyPrefix<S, I, O>(
  model: Model<S, I, O>,
  operations: Operations<I, O>,
  last: Operation<I, O>,
  keepsLateResults = false,
): Operation<I, O>[] {
  const end = last.return;
  const before: Operation<I, O>[] = [];
  // This runs for every probe, and `flatMap` is ten times slower than a loop.
  for (let at = 0; at < operations.length; at++) {
    const operation = operations.at(at)!;
    if (operation.call > end) continue;
    if (operation.return <= end || isUnknown(operation)) before.push(operation);
    else
      for (const unknown of makeOutcomeUnknown(model, operation))
        before.push(keepsLateResults ? { ...operation, return: Infinity } : unknown);
  }
  return before;
}
