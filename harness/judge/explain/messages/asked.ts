/** Finds operations in a history by the index of their invocation or completion. */
import { isClientOp, type Op, type ProcessId } from '../../../../history/op.ts';
import type { TracedOperation } from './trace.ts';

export class OperationFinder {
  readonly #wantedIndices: readonly number[];
  readonly #openOperations = new Map<ProcessId, Op>();
  readonly #foundOperations = new Map<number, TracedOperation>();

  constructor(wantedIndices: readonly number[]) {
    this.#wantedIndices = wantedIndices;
  }

  push(op: Op): void {
    if (!isClientOp(op)) return;
    const invocation = this.#openOperations.get(op.process);
    if (op.type === 'invoke') {
      this.#openOperations.set(op.process, op);
      return;
    }
    this.#openOperations.delete(op.process);
    if (invocation === undefined) return;
    const wantedIndex = this.#wantedIndices.find((index) => index === op.index || index === invocation.index);
    if (wantedIndex !== undefined) this.#foundOperations.set(wantedIndex, { invocation, completion: op });
  }

  /** The operations found, in the requested order. */
  get foundOperations(): readonly TracedOperation[] {
    for (const invocation of this.#openOperations.values())
      if (this.#wantedIndices.includes(invocation.index))
        this.#foundOperations.set(invocation.index, { invocation, completion: undefined });
    return this.#wantedIndices.flatMap((index) => this.#foundOperations.get(index) ?? []);
  }
}
