/** A depth-first search for a linearization of a few operations, for `replay.ts`. */
import { ILLEGAL, type Model, type Operation } from './model.ts';

/** The remaining budget of model steps for reordering searches. */
export interface StepBudget {
  remainingSteps: number;
}

/**
 * Returns a linearization that starts in `initial`, as positions in `operations`, of which there are at most 30.
 * Operations of unknown outcome may be left out. Returns undefined if there is none, or the credit runs out.
 */
export function reorder<S, I, O>(
  model: Model<S, I, O>,
  initial: S,
  operations: readonly Operation<I, O>[],
  credit: StepBudget,
): readonly number[] | undefined {
  const order: number[] = [];
  const extend = (state: S, placedMask: number): boolean => {
    let firstReturn = Infinity;
    for (let at = 0; at < operations.length; at++)
      if ((placedMask & (1 << at)) === 0) firstReturn = Math.min(firstReturn, operations[at]!.return);
    for (let at = 0; at < operations.length && credit.remainingSteps > 0; at++) {
      const { input, output, call } = operations[at]!;
      if ((placedMask & (1 << at)) !== 0 || call > firstReturn) continue;
      credit.remainingSteps--;
      const after = model.step(state, input, output);
      if (after === ILLEGAL) continue;
      order.push(at);
      if (extend(after, placedMask | (1 << at))) return true;
      order.pop();
    }
    return firstReturn === Infinity;
  };
  return extend(initial, 0) ? order : undefined;
}
