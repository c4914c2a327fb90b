/** Builds a proof from an anchor, the blocked operation, and the updates between them that make its result impossible (`shared/bounds.ts`). */
import { OutOfBudget, type Budget } from '../budget.ts';
import type { Model } from '../model.ts';
import { reasoningOf } from '../models/reasoning.ts';
import { BoundsSearch, startOfAnchors } from '../shared/bounds.ts';
import { stateAfterAnchor } from '../shared/window.ts';
import { WORK_OF_REDUCER, type Draft } from './confirm.ts';
import type { InvalidPrefix } from './prefix.ts';

/** Up to this many operations, `minimal.ts` can afford to try them all, and finds a smaller proof than the bounds. */
export const SHORT_HISTORY = 32;

export function brokenBoundDraft<S, I, O>(
  model: Model<S, I, O>,
  { operations, blockedOperation }: InvalidPrefix<I, O>,
  budget: Budget,
  extraWork: number,
): Draft<I, O> | undefined {
  if (reasoningOf(model).mayObserve === undefined || operations.length <= SHORT_HISTORY) return undefined;
  // `minimal.ts` has a quick method for a set that only grows.
  if (operations.every(({ input, output }) => model.collection?.event(input, output))) return undefined;

  try {
    const since = startOfAnchors(model, operations, blockedOperation);
    const allowed = budget.subBudgetByWork(WORK_OF_REDUCER + extraWork);
    const search = new BoundsSearch(model, operations, allowed, undefined, since);
    const broken = search.findBrokenBound(blockedOperation);
    if (broken === undefined) return undefined;

    const { anchor } = broken;
    const effect = model.effect!(anchor.input, anchor.output);
    const before = effect?.kind === 'cas' ? effect.from : stateAfterAnchor(model, anchor);
    const proof = [anchor, ...search.neededUpdates(broken), blockedOperation];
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
