/**
 * The part of one key's history that is still needed: the state after a prefix that has been linearized, and
 * the operations after that prefix.
 *
 * Each check extends one linearization, which the checker verifies, so `valid` is a proof. `invalid` is not: a
 * different order of the discarded prefix might have worked. `recheck.ts` decides those cases.
 */
import {
  checkPartitions,
  type CheckedPartition,
  type CheckOptions,
  type Model,
  type Operation,
} from 'porcupine-ts';
import type { Input, Output } from '../operations.ts';

export type KeyModel = Model<unknown, Input, Output>;

/** `call` identifies the operation in the history. `id` is its position in the current check. */
export interface TailOperation extends Operation<Input, Output> {
  id: number;
}

export interface RetentionLimits {
  /** Index of the oldest invocation that is still expected to complete; `Infinity` if there is none. */
  readonly oldestPendingIndex: number;
  /** Number of operations to keep in addition to those that later operations are likely to reorder. */
  readonly extraOperations: number;
  /** Maximum number of unobserved operations of unknown outcome to keep. The newest are kept. */
  readonly maxUnknownOperations: number;
}

/** If no operation reveals the state, the prefix is discarded anyway once the tail is this long. */
const MAX_TAIL_LENGTH = 1024;

export class HistoryTail {
  #state: unknown;
  #operations: TailOperation[] = [];

  constructor(state: unknown) {
    this.#state = state;
  }

  add(operation: TailOperation): void {
    this.#operations.push(operation);
  }

  /**
   * Checks the tail together with `openOperations`, and discards a prefix if it is valid. Returns the result,
   * the operation that could not be linearized, and the open operations that the discarded prefix relies on.
   */
  advance(
    model: KeyModel,
    openOperations: readonly TailOperation[],
    retention: RetentionLimits,
    options: CheckOptions,
  ): {
    result: CheckedPartition;
    blockedOperation: TailOperation | undefined;
    consumedOperations: readonly TailOperation[];
  } {
    const operations =
      openOperations.length === 0 ? this.#operations : this.#operations.concat(openOperations);
    for (let i = 0; i < operations.length; i++) operations[i]!.id = i;
    const state = this.#state;
    const [result] = checkPartitions({ ...model, init: () => state }, [{ label: '', operations }], {
      ...options,
      witness: true,
    }).partitions as [CheckedPartition];
    if (result.witness === undefined) {
      this.#operations = [];
      const blockedOperation = result.blocked === undefined ? undefined : operations[result.blocked];
      return { result: mapToHistoryIndices(result, operations), blockedOperation, consumedOperations: [] };
    }
    const order = result.witness.map((id) => operations[id]!);
    const length = discardablePrefixLength(model, order, retention);
    const isDiscarded = new Uint8Array(operations.length);
    for (let i = 0; i < length; i++) {
      const { id, input, output } = order[i]!;
      this.#state = model.step(this.#state, input, output);
      isDiscarded[id] = 1;
    }
    const rest = this.#operations.filter(({ id }) => isDiscarded[id] === 0);
    this.#operations = dropOldestUnknownOperations(rest, order.slice(length), retention.maxUnknownOperations);
    return {
      result,
      blockedOperation: undefined,
      consumedOperations: openOperations.filter(({ id }) => isDiscarded[id] === 1),
    };
  }
}

/**
 * Any prefix of a linearization can be discarded without risking a false `valid`. To avoid a false failure too,
 * the prefix ends before an anchor: a completed operation that determines the state, and that precedes every
 * operation still to complete. The order of operations before an anchor cannot be observed later.
 */
function discardablePrefixLength(
  model: KeyModel,
  order: readonly TailOperation[],
  { oldestPendingIndex, extraOperations }: RetentionLimits,
): number {
  const anchor = order.findLast(({ input, output, return: end }) => {
    const kind = end < oldestPendingIndex ? model.effect?.(input, output)?.kind : undefined;
    return kind === 'read' || kind === 'write' || kind === 'cas';
  });
  const limit = anchor?.call ?? (order.length > MAX_TAIL_LENGTH ? oldestPendingIndex : -Infinity);
  const first = order.findIndex(({ call, return: end }) => (end === Infinity ? call : end) >= limit);
  let length = Math.max(0, (first < 0 ? order.length : first) - extraOperations);
  while (length > 0 && order[length - 1]!.return === Infinity) length--;
  return length;
}

/** Dropping an operation of unknown outcome assumes that it never takes effect, which is always allowed. */
function dropOldestUnknownOperations(
  operations: TailOperation[],
  orderedOperations: readonly TailOperation[],
  maxCount: number,
): TailOperation[] {
  let excess = -maxCount;
  for (const operation of operations) if (operation.return === Infinity) excess++;
  if (excess <= 0) return operations;
  const used = new Set(orderedOperations);
  return operations.filter((one) => one.return !== Infinity || used.has(one) || excess-- <= 0);
}

/** Replaces the positions in a reason with indices of the history. */
function mapToHistoryIndices(
  result: CheckedPartition,
  operations: readonly TailOperation[],
): CheckedPartition {
  const { reason } = result;
  if (reason === undefined) return result;
  const costly = reason.costly.map((one) => ({ ...one, id: operations[one.id]!.call }));
  return { ...result, reason: { ...reason, costly } };
}
