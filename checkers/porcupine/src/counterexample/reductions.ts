/** Reduces an invalid prefix with `minimal.ts`, `weaken.ts` or `shared/bounds.ts`, and describes the result as a counterexample. */
import { OutOfBudget, type Budget } from '../budget.ts';
import { isUnknown } from '../jit/compile.ts';
import type { Model } from '../model.ts';
import { reasoningOf } from '../models/reasoning.ts';
import type { Counterexample } from '../result.ts';
import { BoundsSearch, startOfAnchors } from '../shared/bounds.ts';
import { stateAfterAnchor } from '../shared/window.ts';
import { BASE_TICKS, describeCounterexample, NoCounterexample } from './confirm.ts';
import { minimalCounterexample } from './minimal.ts';
import type { InvalidPrefix } from './prefix.ts';
import { CounterexampleShrinker } from './weaken.ts';

/** Up to this many operations, `minimal.ts` can afford to try them all, and finds a smaller proof than the bounds. */
export const SHORT_HISTORY = 32;

export function describeWeakened<S, I, O>(
  model: Model<S, I, O>,
  violation: InvalidPrefix<I, O>,
  budget: Budget,
  extraWork: number,
): Counterexample {
  const shrinker = new CounterexampleShrinker(
    model,
    violation,
    budget.subBudgetByWork(BASE_TICKS + extraWork),
  );
  const minimal = shrinker.run();
  const { operations } = shrinker;
  const known = new Set(operations.filter((operation) => !isUnknown(operation)));
  return describeCounterexample(
    model,
    operations,
    known,
    violation.blockedOperation.id,
    minimal,
    budget,
    extraWork,
  );
}

export function describeMinimal<S, I, O>(
  model: Model<S, I, O>,
  violation: InvalidPrefix<I, O>,
  budget: Budget,
  extraWork: number,
): Counterexample | undefined {
  const found = minimalCounterexample(model, violation, budget.subBudgetByWork(BASE_TICKS + extraWork));
  if (found === undefined) return undefined;
  const { neededOperations, otherOperations, isMinimal } = found;
  try {
    return describeCounterexample(
      model,
      [...neededOperations, ...otherOperations],
      new Set(neededOperations),
      violation.blockedOperation.id,
      isMinimal,
      budget,
      extraWork,
    );
  } catch (error) {
    // A model hint is wrong. The verdict is unaffected, and another method of reduction needs no hints.
    if (error instanceof NoCounterexample) return undefined;
    throw error;
  }
}

/** Builds a proof from an anchor, the blocked operation, and the updates between them that make its result impossible. */
export function describeBrokenBound<S, I, O>(
  model: Model<S, I, O>,
  { operations, blockedOperation }: InvalidPrefix<I, O>,
  budget: Budget,
  extraWork: number,
): Counterexample | undefined {
  if (reasoningOf(model).mayObserve === undefined || operations.length <= SHORT_HISTORY) return undefined;
  // `minimal.ts` has a quick method for a set that only grows.
  if (operations.every(({ input, output }) => model.collection?.event(input, output))) return undefined;

  try {
    const since = startOfAnchors(model, operations, blockedOperation);
    const allowed = budget.subBudgetByWork(BASE_TICKS + extraWork);
    const search = new BoundsSearch(model, operations, allowed, undefined, since);
    const broken = search.findBrokenBound(blockedOperation);
    if (broken === undefined) return undefined;

    const { anchor } = broken;
    const effect = model.effect!(anchor.input, anchor.output);
    const before = effect?.kind === 'cas' ? effect.from : stateAfterAnchor(model, anchor);
    const proof = [anchor, ...search.neededUpdates(broken), blockedOperation];
    const fromAnchor = { ...model, init: () => before };
    return describeCounterexample(
      fromAnchor,
      proof,
      new Set(proof),
      blockedOperation.id,
      false,
      budget,
      extraWork,
    );
  } catch (error) {
    if (error instanceof OutOfBudget) return undefined;
    throw error;
  }
}

export function neededCountOf(proof: Counterexample | undefined): number {
  return proof?.operations.filter(({ needed }) => needed).length ?? Infinity;
}
