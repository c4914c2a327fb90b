/**
 * Validates that each client process runs one operation at a time. Rejects a completion without an invocation,
 * overlapping invocations, and any op after an unknown outcome, because no verdict on such a history would be sound.
 */
import { ProcessMap } from './by-process.ts';
import { isClientOp, type Op } from './op.ts';

/** The state of a process after an `info`. */
const ENDED_PROCESS = 'ended';

export class OpSequenceValidator {
  /** The pending invocation of each process. */
  readonly #pendingInvocations = new ProcessMap<Op | typeof ENDED_PROCESS>();

  /** Returns an error message if `op` is invalid at this point. */
  push(op: Op): string | undefined {
    if (!isClientOp(op)) return undefined;
    const doing = this.#pendingInvocations.get(op.process);
    if (op.type === 'invoke') {
      if (doing === ENDED_PROCESS)
        return `expected no further op from process ${op.process}, whose last op ended with info, but it invokes ${op.f}`;
      if (doing !== undefined)
        return `expected process ${op.process} to complete ${doing.f} first, but it invokes ${op.f}`;
      this.#pendingInvocations.set(op.process, op);
      return undefined;
    }
    if (doing === undefined || doing === ENDED_PROCESS)
      return `expected process ${op.process} to invoke ${op.f} before its ${op.type}; if nothing asked for it, as for a pushed message, record an invocation before it`;
    if (doing.f !== op.f || (op.key !== undefined && doing.key !== op.key))
      return `expected process ${op.process} to complete ${describeOp(doing)}, but found ${op.type} of ${describeOp(op)}`;
    this.#pendingInvocations.set(op.process, op.type === 'info' ? ENDED_PROCESS : undefined);
    return undefined;
  }
}

function describeOp({ f, key }: Op): string {
  return key === undefined ? f : `${f} on key ${JSON.stringify(key)}`;
}
