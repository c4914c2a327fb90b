/** Operations that stay out of the history, such as the final write, which only tests whether the system has recovered. */
import { isProgram } from '../../../../systems/program.ts';
import type { Completion, Invocation, NodeId } from '../../../../systems/contract.ts';
import type { LoadOptions } from './load-options.ts';
import { GRACE_MS, NO_ANSWER, type WorkerPool } from './worker-pool.ts';
import { isUserModel } from '../../../../checkers/user-model/user-model.ts';

export interface ClientOperation {
  readonly client: number;
  readonly invocation: Invocation;
  /** Asks for the own copy of the invocation's `node`. */
  readonly isLocal?: boolean;
  readonly isFinalRead?: boolean;
  readonly isRetry?: boolean;
  /** The node to ask, unless the client would never send such an operation there. */
  readonly node?: NodeId;
}

/** The parts of the load generator that unrecorded operations share with recorded ones. */
interface LoadContext {
  readonly pool: WorkerPool;
  readonly options: LoadOptions;
  readonly opTimeout: number;
  readonly isClosed: () => boolean;
  /** Runs `work`, and reports its exception as a failure of the load. */
  readonly runGuarded: (work: () => void) => void;
  /** Cancels the timer that ends overdue operations, and installs the one that `start` returns. */
  readonly replaceWatchdog: (start?: () => () => void) => void;
}

/** Resolves with the completions as soon as one operation succeeds, or when all have ended. The clients must be idle. */
export function invokeUnrecorded(
  operations: readonly ClientOperation[],
  { pool, options, opTimeout, isClosed, runGuarded, replaceWatchdog }: LoadContext,
): Promise<readonly (Completion | undefined)[]> {
  const { timeline, workload, longestTimeout = 0 } = options;
  // A write may be much slower than any read.
  const timeout = operations.some(({ isRetry }) => isRetry) ? Math.max(opTimeout, longestTimeout) : opTimeout;
  const results: (Completion | undefined)[] = operations.map(() => undefined);
  return new Promise((resolve) => {
    let isOver = false;
    const settle = (): void => {
      if (isOver || (results.includes(undefined) && !results.some((result) => result?.type === 'ok'))) return;
      isOver = true;
      // A later call needs idle clients.
      for (const [index, { client }] of operations.entries())
        if (results[index] === undefined && isProgram(options.system)) pool.reconnect(pool.workers[client]!);
      replaceWatchdog();
      timeline.markSettled();
      resolve(results);
    };
    const complete = (index: number, answer: Completion): void => {
      if (isOver || results[index] !== undefined || isClosed()) return;
      const { client, invocation } = operations[index]!;
      results[index] = workload.fromClient(invocation, answer);
      if (answer.type === 'info') pool.reconnect(pool.workers[client]!);
      settle();
    };
    replaceWatchdog(() =>
      timeline.setTimer(2 * timeout + GRACE_MS, () =>
        operations.forEach((_, index) => runGuarded(() => complete(index, NO_ANSWER))),
      ),
    );
    for (const [index, { client, invocation, isLocal, isFinalRead, node }] of operations.entries())
      runGuarded(() =>
        pool.workers[client]!.connection.invoke(
          {
            ...pool.addObjectType(workload.toClient(invocation)),
            ...(isUserModel(workload.model) && { keepsResult: true }),
            ...(node !== undefined && { node, isNodeOptional: true }),
            ...(isFinalRead && { final: true }),
            ...(isLocal && { node: invocation.node!, final: true, local: true }),
          },
          timeout,
          (answer) => runGuarded(() => complete(index, answer)),
        ),
      );
    settle();
  });
}
