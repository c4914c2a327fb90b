/** Finds operations in a history by the index of their invocation or completion. */
import { isClientOp, type Op, type ProcessId } from '../../history/op.ts';
import type { TracedOperation } from './trace.ts';

export class OperationFinder {
  readonly #wantedIndices: readonly number[];
  readonly #openOperations = new Map<ProcessId, Op>();
  readonly #foundOperations = new Map<number, TracedOperation>();

  constructor(wanted: readonly number[]) {
    this.#wantedIndices = wanted;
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
    const wanted = this.#wantedIndices.find((index) => index === op.index || index === invocation.index);
    if (wanted !== undefined) this.#foundOperations.set(wanted, { invocation, completion: op });
  }

  /** The operations found, in the requested order. */
  get found(): readonly TracedOperation[] {
    for (const invocation of this.#openOperations.values())
      if (this.#wantedIndices.includes(invocation.index))
        this.#foundOperations.set(invocation.index, { invocation, completion: undefined });
    return this.#wantedIndices.flatMap((index) => this.#foundOperations.get(index) ?? []);
  }
}
