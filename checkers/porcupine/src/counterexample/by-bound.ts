/** Builds a proof from an anchor, the blocked operation, and the updates between them that make its result impossible (`shared/bounds.ts`). */
import type { BrokenBound } from '../algorithm.ts';
import { OutOfBudget, type Budget } from '../budget.ts';
import type { Model } from '../model.ts';
import { reasoningOf } from '../models/reasoning.ts';
import { BoundsSearch, neededUpdates, startOfAnchors } from '../shared/bounds.ts';
import { stateAfterAnchor } from '../shared/window.ts';
import { WORK_OF_REDUCER, type Draft } from './confirm.ts';
import { impossibleResultOf, type InvalidPrefix } from './prefix.ts';

/** Up to this many operations, `minimal.ts` can afford to try them all, and finds a smaller proof than the bounds. */
export const SHORT_HISTORY = 32;

/** Searches for the bound only if another search has found the violation. `model` is that of `part`, if there is one. */
export function brokenBoundDraft<S, I, O>(
  model: Model<S, I, O>,
  violation: InvalidPrefix<I, O>,
  budget: Budget,
  extraWork: number,
  part?: string,
): Draft<I, O> | undefined {
  const { operations, blockedOperation } = violation;
  if (reasoningOf(model).mayObserve === undefined || operations.length <= SHORT_HISTORY) return undefined;
  // `minimal.ts` has a quick method for a set that only grows.
  if (operations.every(({ input, output }) => model.collection?.event(input, output))) return undefined;

  try {
    const allowed = budget.subBudgetByWork(WORK_OF_REDUCER + extraWork);
    const known = impossibleResultOf(violation);
    const broken =
      (known?.part === part ? (known?.bound as BrokenBound<I, O> | undefined) : undefined) ??
      new BoundsSearch(
        model,
        operations,
        allowed,
        undefined,
        startOfAnchors(model, operations, blockedOperation),
      ).findBrokenBound(blockedOperation);
    if (broken === undefined) return undefined;

    const { anchor } = broken;
    const effect = model.effect!(anchor.input, anchor.output);
    const before = effect?.kind === 'cas' ? effect.from : stateAfterAnchor(model, anchor);
    const proof = [anchor, ...neededUpdates(model, broken, allowed), blockedOperation];
    return {
      model: { ...model, init: () => before },
      operations: proof,
      needed: new Set(proof),
      minimal: false,
      extraWork,
    };
  } catch (error) {
    if (error instanceof OutOfBudget) return undefined;
    throw error;
  }
}
