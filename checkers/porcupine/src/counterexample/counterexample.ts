/**
 * Chooses how to reduce an invalid history to a few operations that show the violation: with a simpler model (`by-projection.ts`), or else
 * with one of `reductions.ts`.
 * If a long history has no small part that is invalid by itself, its tail is reduced instead (`in-tail.ts`).
 * The work is limited in proportion to that of the verdict.
 */
import type { Budget } from '../budget.ts';
import type { Model, Operation, Operations } from '../model.ts';
import { reasoningOf } from '../models/reasoning.ts';
import type { Counterexample } from '../result.ts';
import { counterexampleByProjection, counterexampleInSuspectedPart } from './by-projection.ts';
import { LONG_COUNTEREXAMPLE } from './confirm.ts';
import { counterexampleInTail } from './in-tail.ts';
import { historyPrefix, LONG_HISTORY, type FirstViolation, type InvalidPrefix } from './prefix.ts';
import { describeBrokenBound, describeMinimal, describeWeakened } from './reductions.ts';
import { relevantPrefix } from './relevant.ts';

/** Beyond a fixed amount, each method of reduction may do an amount of work per operation, and a multiple of the verdict's work. */
const TICKS_PER_OPERATION = 50;
const VERDICT_WORK_FACTOR = 2;
/** Up to this many operations, a history that cannot be reduced is shown whole instead of by its tail. */
const MIN_LENGTH_FOR_TAIL = 60;

/** `verdictWork` is the work that it took to find the history invalid. Does not throw if the budget runs out. */
export function buildCounterexample<S, I, O>(
  model: Model<S, I, O>,
  history: Operations<I, O>,
  found: FirstViolation<I, O>,
  budget: Budget,
  verdictWork = 0,
): Counterexample {
  const workFor = ({ operations }: InvalidPrefix<I, O>): number =>
    TICKS_PER_OPERATION * operations.length + VERDICT_WORK_FACTOR * verdictWork;
  const projected =
    counterexampleByProjection(model, history, found, budget, verdictWork) ??
    counterexampleInSuspectedPart(model, history, found, budget, verdictWork);
  if (projected) return projected;

  const { tail } = found;
  // Without these hints, each trial would search the whole prefix.
  const lacksHints = tail
    ? !model.collection && !reasoningOf(model).mayObserve
    : reasoningOf(model).projectionsFor !== undefined;
  const isTooLong = lacksHints && found.longestLinearization.length > LONG_COUNTEREXAMPLE;
  const direct = isTooLong && counterexampleInTail(model, history, found, budget);
  if (direct) return direct;

  const relevant = history.length > LONG_HISTORY ? relevantPrefix(model, history, found) : undefined;
  const quick = relevant && describeMinimal(model, relevant, budget, workFor(relevant));
  if (quick?.minimal) return quick;

  const prefix = historyPrefix(model, history, found.blockedOperation, tail !== undefined);
  const violation = { ...found, operations: prefix };
  const extraWork = workFor(violation);
  const bounded = describeBrokenBound(model, violation, budget, extraWork);
  if (bounded) return bounded;

  // If a result is within its bounds, nearly every earlier update is needed to rule it out, and a long history has too many to try.
  const needsAll = reasoningOf(model).mayObserve && !model.collection && prefix.length > LONG_HISTORY;
  const smallest = quick ?? (needsAll ? undefined : describeMinimal(model, violation, budget, extraWork));
  if (smallest !== undefined) return smallest;
  const needsTail = found.longestLinearization.length > MIN_LENGTH_FOR_TAIL && !canDropUpdates(model, prefix);
  const inTail = needsTail && counterexampleInTail(model, history, found, budget);
  if (inTail) return inTail;

  return describeWeakened(model, violation, budget, extraWork);
}

/** Whether `weaken.ts` can tell which updates no other operation observes. */
function canDropUpdates<S, I, O>(model: Model<S, I, O>, operations: readonly Operation<I, O>[]): boolean {
  return operations.every(({ input, output }) => {
    const kind = model.effect?.(input, output)?.kind;
    return kind !== undefined && (kind !== 'update' || model.lineage !== undefined);
  });
}
