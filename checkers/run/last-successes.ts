/** Finds where a stall began: the last operation that succeeded, and the next that did not. */
import { CAS_MISMATCH_ERROR, type Op, type ProcessId } from '../../history/op.ts';
import type { CitedOperations } from '../traits.ts';

/** The operations of one function, key or node. */
export type Scope = { readonly f: string } | { readonly key: string | undefined } | { readonly node: string };

/** Operations are invocation indices. */
interface Turn {
  readonly success: number;
  readonly node: string | undefined;
  failure: number;
}

export class LastSuccesses {
  readonly #open = new Map<ProcessId, Op>();
  readonly #byFunction = new Map<string | undefined, Turn>();
  readonly #byKey = new Map<string | undefined, Turn>();
  readonly #byNode = new Map<string | undefined, Turn>();

  /** Takes the client operations in order. */
  push(op: Op): void {
    if (op.type === 'invoke') return void this.#open.set(op.process, op);
    const invocation = this.#open.get(op.process);
    this.#open.delete(op.process);
    const isMismatch = op.type === 'fail' && op.f === 'cas' && op.error === CAS_MISMATCH_ERROR;
    if (invocation === undefined || isMismatch) return;

    const node = op.node ?? invocation.node;
    const isSuccess = op.type === 'ok';
    record(this.#byFunction, invocation.f, invocation.index, node, isSuccess);
    record(this.#byKey, invocation.key, invocation.index, node, isSuccess);
    record(this.#byNode, node, invocation.index, node, isSuccess);
  }

  citedFor(scope: Scope): CitedOperations {
    // An operation without a key may concern any.
    const turn =
      'f' in scope
        ? this.#byFunction.get(scope.f)
        : 'node' in scope
          ? this.#byNode.get(scope.node)
          : (this.#byKey.get(scope.key) ?? this.#byKey.get(undefined));
    if (turn === undefined) return { failing: [], involved: [] };
    return { failing: turn.failure === Infinity ? [] : [turn.failure], involved: [turn.success] };
  }
}

/** Other nodes may always have refused, so only a failure on the node of the last success counts. */
function record(
  turns: Map<string | undefined, Turn>,
  name: string | undefined,
  index: number,
  node: string | undefined,
  isSuccess: boolean,
): void {
  if (isSuccess) return void turns.set(name, { success: index, node, failure: Infinity });
  const turn = turns.get(name);
  if (turn !== undefined && node === turn.node && index > turn.success)
    turn.failure = Math.min(turn.failure, index);
}
