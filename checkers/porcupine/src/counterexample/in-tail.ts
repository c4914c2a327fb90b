/** Builds a counterexample from the end of a long history (`tail.ts`). */
import type { Budget } from '../budget.ts';
import { describeState } from '../describe.ts';
import { isUnknown } from '../jit/compile.ts';
import { ILLEGAL, type Model, type Operation, type Operations } from '../model.ts';
import type { EarlierOperations } from '../result.ts';
import { stateComparer } from '../structures/states.ts';
import type { Draft } from './confirm.ts';
import { historyPrefix, type FirstViolation } from './prefix.ts';
import { minimalDraft } from './minimal.ts';
import { weakenedDraft } from './weaken.ts';
import { tailAfter, type Tail } from './tail.ts';

/** The lengths of the tails that are tried. They are short, because reducing a tail takes at least quadratic time. */
const TAIL_LENGTHS = [48, 16, 8, 4];
/** If the proof in a tail has more operations than this, a shorter tail is tried. */
const SHORT_PROOF = 5;
/** A longer proof does not fit a table. */
const MAX_REDUCED_TAIL = 12;

/**
 * Builds a proof that starts from the state which a valid order reaches shortly before the violation. The later it starts, the fewer
 * operations it needs, but the update that was missed may then be part of that state.
 * If no choice of operations gives the failing result, the last changes are shown as context. Returns undefined if the model rejects the valid order.
 */
export function tailDraft<S, I, O>(
  model: Model<S, I, O>,
  history: Operations<I, O>,
  found: FirstViolation<I, O>,
  budget: Budget,
): Draft<I, O> | undefined {
  const { blockedOperation, longestLinearization } = found;
  const outer = found.tail ?? { head: [], model, operations: history };
  const prefix = historyPrefix(outer.model, outer.operations, blockedOperation);
  // The linearization may have a read that is still in flight, which the prefix lacks.
  const byId = new Map(prefix.map((operation) => [operation.id, operation]));
  const linearized = longestLinearization.slice(outer.head.length).filter((id) => byId.has(id));
  // It may also have the failing operation, without its result. The earlier state must not include that one.
  const blockedAt = linearized.indexOf(blockedOperation.id);
  const order = blockedAt < 0 ? linearized : linearized.slice(0, blockedAt);

  let tail: Tail<unknown, I, O> = { head: [], model: outer.model, operations: prefix };
  let start = 0;
  let best: Draft<I, O> | undefined;
  let isImpossible = false;
  const earlierOf = (): EarlierOperations => ({
    operations: outer.head.length + start,
    state: describeState(tail.model, tail.model.init()),
  });
  for (const length of TAIL_LENGTHS) {
    const shorter = tailAfter(tail.model, tail.operations, order.slice(start), length);
    if (shorter === undefined) return undefined;
    tail = shorter;
    start += shorter.head.length;
    const reduced = minimalDraft(tail.model, { ...found, operations: tail.operations }, budget, 0);
    isImpossible = reduced?.needed.size === 1;
    if (reduced === undefined || isImpossible) continue;
    if (reduced.operations.length < (best?.operations.length ?? Infinity))
      best = { ...reduced, earlier: earlierOf() };
    if (reduced.operations.length <= SHORT_PROOF) break;
  }
  if (best && best.operations.length <= MAX_REDUCED_TAIL) return best;
  if (isImpossible) {
    const last = order.slice(start).map((id) => byId.get(id)!);
    const operations = [...changesIn(tail.model, last), blockedOperation];
    const needed = new Set([blockedOperation]);
    return { model: tail.model, operations, needed, minimal: true, extraWork: 0, earlier: earlierOf() };
  }
  return (
    best ?? {
      ...weakenedDraft(tail.model, { ...found, operations: tail.operations }, budget, 0),
      earlier: earlierOf(),
    }
  );
}

/** Returns the operations of a valid `order` that change the state, up to the last that is certain to have taken effect. */
function changesIn<S, I, O>(
  model: Model<S, I, O>,
  order: readonly Operation<I, O>[],
): readonly Operation<I, O>[] {
  const equal = stateComparer(model);
  let state = model.init();
  return order.slice(0, order.findLastIndex((one) => !isUnknown(one)) + 1).filter(({ input, output }) => {
    const before = state;
    const after = model.step(before, input, output);
    if (after !== ILLEGAL) state = after;
    return !equal(before, state);
  });
}
