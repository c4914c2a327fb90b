/**
 * Describes the operations that a reason cites, but that its counterexample lacks, so that the views can show them as context.
 * A minimal counterexample often omits the update that a reader would look for, and it never has an operation that failed.
 */
import type { OperationDetails } from '../../../checkers/linearizable/details.ts';
import { createModelByName } from '../../../checkers/linearizable/models.ts';
import { OperationReader } from '../../../checkers/linearizable/operations.ts';
import { withoutTags } from '../../../history/notation.ts';
import { CAS_MISMATCH_ERROR, type Op } from '../../../history/op.ts';
import type { ObservedOperation } from '../../../checkers/observed.ts';

/** The part of an operation that a table or a timeline shows. */
export type ContextRow = Pick<
  OperationDetails,
  'invoke' | 'complete' | 'process' | 'description' | 'invoked' | 'completed' | 'node'
>;

const COMPLETION_TYPES = { ok: 'ok', refused: 'fail', mismatch: 'fail', unknown: 'info' } as const;

export function contextRowOf(operation: ObservedOperation, modelName: string): ContextRow {
  const { op: invoke, end, process, invoked, completed = null, node = null } = operation;
  const description = withoutTags(describeRow(operation, modelName));
  return { invoke, complete: end === Infinity ? null : end, process, description, invoked, completed, node };
}

/** Uses the model's words, like the other rows. */
function describeRow(operation: ObservedOperation, modelName: string): string {
  const { op: index, invoked: time, process, f, key, value, result, outcome } = operation;
  const model = createModelByName(modelName);
  if (model?.describeOperation === undefined) return f;

  const call = { index, time, process, f, ...(key !== undefined && { key }) };
  const invocation: Op = { ...call, type: 'invoke', ...(value !== null && { value }) };
  const reader = new OperationReader(model);
  const input = reader.inputOf(invocation);
  const found = reader.outcomeOf(invocation, {
    ...call,
    type: COMPLETION_TYPES[outcome],
    ...((result !== null || reader.isPure(input)) && { value: result }),
    ...(outcome === 'mismatch' && { error: CAS_MISMATCH_ERROR }),
  });
  const text = model.describeOperation(input, found.kind === 'known' ? found.output : undefined);
  return outcome === 'refused' ? text.replace(/\?$/, 'failed') : text;
}
