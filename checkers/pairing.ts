/** Pairs each client completion with its invocation in a streamed history. Stores only pending invocations. */
import { ProcessMap } from '../history/by-process.ts';
import { isClientOp, type Op } from '../history/op.ts';

export type PairingEvent =
  | { readonly kind: 'invoked'; readonly invocation: Op }
  | { readonly kind: 'completed'; readonly invocation: Op; readonly completion: Op };

/** The ops are inconsistent with each other, so no verdict is possible. */
export class MalformedHistoryError extends Error {
  /** The index of the offending op. */
  readonly index: number;

  constructor(op: Op, problem: string) {
    super(`op ${op.index} (line ${op.index + 1} of the history): ${problem}`);
    this.name = 'MalformedHistoryError';
    this.index = op.index;
  }
}

/** The state of a process after an `info`. */
const ENDED_PROCESS = 'ended';

export class Pairing {
  readonly #processes = new ProcessMap<Op | typeof ENDED_PROCESS>();
  #index = -1;
  #time = -Infinity;

  /**
   * Returns the op with its invocation, or undefined for a non-client op. Throws `MalformedHistoryError`, after which
   * this instance is unusable.
   */
  push(op: Op): PairingEvent | undefined {
    if (op.index <= this.#index)
      throw new MalformedHistoryError(op, `its index does not follow ${this.#index}`);
    if (op.time < this.#time) throw new MalformedHistoryError(op, `its time is before ${this.#time}`);
    this.#index = op.index;
    this.#time = op.time;
    if (!isClientOp(op)) return undefined;
    return op.type === 'invoke' ? this.#onInvocation(op) : this.#complete(op);
  }

  /** Invocations that have not completed, in the order of their processes. */
  *pendingInvocations(): Generator<Op> {
    for (const open of this.#processes.values()) if (open !== ENDED_PROCESS) yield open;
  }

  #onInvocation(op: Op): PairingEvent {
    const open = this.#processes.get(op.process);
    if (open === ENDED_PROCESS) {
      throw new MalformedHistoryError(op, `process ${op.process} invokes after an op of unknown outcome`);
    }
    if (open) {
      throw new MalformedHistoryError(op, `process ${op.process} invokes while its op ${open.index} is open`);
    }
    this.#processes.set(op.process, op);
    return { kind: 'invoked', invocation: op };
  }

  #complete(op: Op): PairingEvent {
    const open = this.#processes.get(op.process);
    if (open === undefined || open === ENDED_PROCESS) {
      throw new MalformedHistoryError(
        op,
        `process ${op.process} completes an operation that it did not invoke`,
      );
    }
    if (op.f !== open.f || (op.key !== undefined && op.key !== open.key)) {
      throw new MalformedHistoryError(op, `it does not complete op ${open.index}, ${open.f}`);
    }
    this.#processes.set(op.process, op.type === 'info' ? ENDED_PROCESS : undefined);
    return { kind: 'completed', invocation: open, completion: op };
  }
}
