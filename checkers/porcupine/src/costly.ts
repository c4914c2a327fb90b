/** Explains a long search by listing the operations of unknown outcome that the search tried most often. */
import { describeOperation } from './describe.ts';
import type { Model, Operation } from './model.ts';
import type { CostlyOperation } from './result.ts';

const MAX_COSTLY_OPERATIONS = 5;

export function costliestOperations<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  tries: ReadonlyMap<number, number> = new Map(),
): readonly CostlyOperation[] {
  const ranked = [...tries].sort(([, a], [, b]) => b - a).slice(0, MAX_COSTLY_OPERATIONS);
  const byId = new Map(operations.map((operation) => [operation.id, operation]));
  return ranked.map(([id, count]) => {
    const { input, output } = byId.get(id)!;
    return { id, description: describeOperation(model, input, output), tries: count };
  });
}
