/**
 * Turns an adapter, which only speaks a protocol, into a `Client`. The kit chooses the node, enforces the deadline and
 * decides between `fail` and `info`. No request is ever retried.
 */
import type { Client, ClientEnv, Completion, Invocation } from '../../contract.ts';
import { Attempt } from './attempt.ts';
import { NodeChoice, type Routing } from './node-choice.ts';
import { completionType, errorText, failureOfError, isRead, type Outcome } from './outcome.ts';
import type { Failure } from '../../../history/op.ts';

export interface Adapter {
  /** `own`: unless `attempt.node` is set, the adapter finds the node itself and sets it. */
  readonly routing: Routing | 'own';
  /** Returns whether only the primary may get an operation. The adapter then finds it, whichever node the invocation names. */
  needsPrimary?(invocation: Invocation): boolean;
  /** Performs one operation. A rejection is an outcome of kind `error`. */
  invoke(invocation: Invocation, attempt: Attempt): Promise<Outcome>;
  close(): void;
}

const timeoutOf = ({ timeoutError, wasConnected }: Attempt): Outcome => ({
  kind: 'error',
  error: timeoutError ?? (wasConnected ? 'timeout' : 'timeout while connecting'),
  failure: { kind: 'timeout' },
});

export function createAdapterClient(env: ClientEnv, adapter: Adapter): Client {
  const choice = adapter.routing === 'own' ? undefined : new NodeChoice(env, adapter.routing);
  let cancelCurrent: (() => void) | undefined;
  return {
    invoke(invocation, timeout, done) {
      const given = choosesNode(adapter, invocation) ? undefined : invocation.node;
      const attempt = new Attempt(env, given ?? choice?.nodeFor(invocation), timeout);
      const finish = (outcome: Outcome): void => {
        if (attempt.isOver) return;
        cancelTimer();
        attempt.end(outcome.kind === 'error' || outcome.kind === 'refused');
        choice?.recordOutcome(invocation, outcome, attempt);
        done(completionOf(invocation, outcome, attempt));
      };
      const cancelTimer = env.after(timeout, () => finish(timeoutOf(attempt)));
      cancelCurrent = () => {
        cancelTimer();
        if (!attempt.isOver) attempt.end(true);
      };
      adapter
        .invoke(invocation, attempt)
        .then(finish, (error: unknown) =>
          finish({ kind: 'error', error: errorText(error), failure: failureOfError(error) }),
        );
    },
    close() {
      cancelCurrent?.();
      adapter.close();
    },
  };
}

function choosesNode(adapter: Adapter, invocation: Invocation): boolean {
  if (adapter.needsPrimary?.(invocation) === true) return true;
  // A replica that lags would make writes seem lost in a final read, and one that accepts a write may stop replicating.
  const isUnrequestedWrite = invocation.isNodeOptional === true && !isRead(invocation);
  return adapter.routing === 'own' && (invocation.final === true || isUnrequestedWrite);
}

function completionOf(
  invocation: Invocation,
  outcome: Outcome,
  { node, wasSent, wasConnected, trace, serverText }: Attempt,
): Completion {
  const completion: { -readonly [Field in keyof Completion]: Completion[Field] } = {
    type: completionType(invocation, outcome, wasSent),
  };
  if (node !== undefined) completion.node = node;
  if (outcome.kind !== 'ok') completion.error = outcome.error;
  const failure = failureOf(invocation, outcome, wasConnected);
  if (failure !== undefined) completion.failure = failure;
  if (outcome.value !== undefined) completion.value = outcome.value;
  if (serverText !== undefined) completion.serverText = serverText;
  // Not enumerable, so that the trace is never copied or serialized as part of the result.
  if (trace !== undefined) Object.defineProperty(completion, 'trace', { value: trace });
  return completion;
}

function failureOf(invocation: Invocation, outcome: Outcome, wasConnected: boolean): Failure | undefined {
  // A read has no condition, so `declined` only says that the node has answered.
  if (
    outcome.kind === 'ok' ||
    outcome.failure === null ||
    (outcome.kind === 'declined' && isRead(invocation))
  )
    return undefined;

  const { failure = { kind: outcome.kind } } = outcome;
  const wasNeverSent = !wasConnected && failure.kind === 'error' && failure.class !== undefined;
  return wasNeverSent ? { ...failure, kind: 'refused' } : failure;
}
