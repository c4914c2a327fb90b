/**
 * Part of counterexample minimization: selects the operations that can explain a failed cas in the candidate
 * counterexample (the *kept* operations). Any state but one explains the failure, so the operations cannot be selected
 * by the state that they produce. They are selected by time instead: if a kept operation that fixes the state returns
 * before the cas is called, then nothing that precedes that operation can explain the cas.
 */
import type { Model, Operation } from '../model.ts';
import { isReadOnly } from './prefix.ts';
import { StateTable } from '../structures/states.ts';

export interface RejectedOperations<I, O> {
  /** The failed compare-and-set operations in the candidate counterexample. */
  readonly failedCasOperations: readonly Operation<I, O>[];
  /** The state-changing operations that may directly precede a failed cas in `failedCasOperations`, latest call first. */
  readonly changes: readonly Operation<I, O>[];
}

export function rejectedOperationsAmong<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  keptIds: ReadonlySet<number>,
): RejectedOperations<I, O> {
  const keptOfKind = (...kinds: readonly string[]): Operation<I, O>[] =>
    operations.filter(
      ({ id, input, output }) => keptIds.has(id) && kinds.includes(model.effect?.(input, output)?.kind ?? ''),
    );
  const failedCasOperations = keptOfKind('reject');
  if (failedCasOperations.length === 0) return { failedCasOperations, changes: [] };
  const fixing = keptOfKind('read', 'write', 'cas').sort((a, b) => b.call - a.call);
  const changes = failedCasOperations.flatMap((reject) => {
    const fixed = fixing.find((one) => one.return < reject.call);
    const operationsBetween = operations.filter(
      (one) =>
        one.return >= (fixed?.call ?? -Infinity) && one.call <= reject.return && !isReadOnly(model, one),
    );
    return fixed === undefined ? operationsBetween : withoutImpossibleCas(model, fixed, operationsBetween);
  });
  return { failedCasOperations, changes: [...new Set(changes)].sort((a, b) => b.call - a.call) };
}

/** Removes from `changes` each cas whose expected state cannot occur after the operation `fixedOperation`. */
function withoutImpossibleCas<S, I, O>(
  model: Model<S, I, O>,
  fixedOperation: Operation<I, O>,
  changes: readonly Operation<I, O>[],
): readonly Operation<I, O>[] {
  const effects = [fixedOperation, ...changes].map(({ input, output }) => model.effect?.(input, output));
  if (effects.some((effect) => effect === undefined || effect.kind === 'update')) return changes;
  const states = new StateTable(model);
  const possible = new Set<number>();
  for (let size = -1; size < possible.size;) {
    size = possible.size;
    for (const [index, effect] of effects.entries()) {
      if (possible.has(index)) continue;
      if ('state' in effect!) states.intern(effect.state);
      else if ('to' in effect! && (index === 0 || states.find(effect.from) >= 0)) states.intern(effect.to);
      else continue;
      possible.add(index);
    }
  }
  return changes.filter((_, index) => possible.has(index + 1));
}
