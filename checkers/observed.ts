/** An operation on the violated object, with its invocation and completion combined. */
import { CAS_MISMATCH_ERROR, clientOf, type Json, type Op, type ProcessId } from '../history/op.ts';

export interface ObservedOperation {
  /** Index of the invocation, which identifies the operation in explanations. */
  readonly op: number;
  /** Index of the completion, or Infinity if the operation may take effect at any later time. */
  readonly end: number;
  readonly process: ProcessId;
  readonly node: string | undefined;
  readonly f: string;
  readonly key: string | undefined;
  /** The argument, or null if there is none. */
  readonly value: Json;
  /** The returned value, or null if there is none. */
  readonly result: Json;
  /** `refused`: reported as not having taken effect. `mismatch`: a compare-and-set found another value. */
  readonly outcome: 'ok' | 'refused' | 'mismatch' | 'unknown';
  readonly error: string | undefined;
  /** The invocation time in ns. */
  readonly invoked: number;
  readonly completed: number | undefined;
  /** True if the counterexample's table lists the operation. */
  readonly isInProof?: boolean;
  /** True if the table lists it for more than context. */
  readonly isNeeded?: boolean;
}

export function observedOperationOf(invocation: Op, completion: Op | undefined): ObservedOperation {
  const outcome =
    completion === undefined || completion.type === 'info'
      ? 'unknown'
      : completion.type !== 'fail'
        ? 'ok'
        : completion.f === 'cas' && completion.error === CAS_MISMATCH_ERROR
          ? 'mismatch'
          : 'refused';
  return {
    op: invocation.index,
    end: outcome === 'unknown' ? Infinity : completion!.index,
    process: clientOf(invocation),
    node: completion?.node ?? invocation.node,
    f: invocation.f,
    key: invocation.key,
    value: invocation.value ?? null,
    result: completion?.value ?? null,
    outcome,
    error: completion?.error,
    invoked: invocation.time,
    completed: completion?.time,
  };
}

/** Returns whether `a` completed before `b` was invoked. */
export function isBefore(a: ObservedOperation, b: ObservedOperation): boolean {
  return a.end < b.op;
}

/** Returns whether the operation took effect, may have done so, or still may. */
export function mayTakeEffect({ outcome }: ObservedOperation): boolean {
  return outcome === 'ok' || outcome === 'unknown';
}

/** Returns the highest completion index: Infinity if an operation may still take effect, -1 if `operations` is empty. */
export function latestCompletionIndex(operations: readonly ObservedOperation[]): number {
  return operations.reduce((last, { end }) => Math.max(last, end), -1);
}

/** Returns whether any other of `operations` could take effect between the start of `from` and the end of `until`. */
export function isInProgress(
  operations: readonly ObservedOperation[],
  from: ObservedOperation,
  until: ObservedOperation,
): boolean {
  return operations.some(
    (operation) =>
      operation !== from &&
      operation !== until &&
      mayTakeEffect(operation) &&
      operation.end >= from.op &&
      operation.op <= until.end,
  );
}

/** Returns whether `operation` is another one that may have taken effect by the time `observer` ended. */
export function mayPrecede(operation: ObservedOperation, observer: ObservedOperation): boolean {
  return operation !== observer && mayTakeEffect(operation) && operation.op < observer.end;
}

/** Returns the operation that ended last. Prefers those in the counterexample. */
export function lastCompleted(operations: readonly ObservedOperation[]): ObservedOperation | undefined {
  const listed = operations.filter(({ isInProof }) => isInProof);
  return (listed.length > 0 ? listed : operations).reduce<ObservedOperation | undefined>(
    (last, operation) => (last === undefined || operation.end > last.end ? operation : last),
    undefined,
  );
}
