/**
 * Issues the operations listed in a plan, each on its client at its scheduled time. If the client is busy, the
 * operation starts as soon as the client is free, so each client's order is preserved however long operations take.
 */
import type { Completion, Invocation } from '../../systems/contract.ts';
import type { Generator } from '../../workloads/types.ts';
import type { PlanOperation } from '../plan/index.ts';
import type { IdleClient, NextOperation, OperationSource } from './source.ts';

type CompletionListener = Pick<Generator, 'completed' | 'isSettled'>;

export class ScriptedSource implements OperationSource {
  /** Operations not yet invoked, sorted by time. Ties keep the plan's order. */
  readonly #remainingOperations: PlanOperation[];
  readonly #finalOperations: readonly Invocation[];
  readonly #completionListener: CompletionListener;

  /** `settling` tracks acknowledged operations to decide whether a final read is complete. */
  constructor(
    operations: readonly PlanOperation[],
    final: readonly Invocation[],
    settling: CompletionListener = {},
  ) {
    this.#remainingOperations = [...operations].sort((a, b) => a.at - b.at);
    this.#finalOperations = final;
    this.#completionListener = settling;
  }

  next(now: number, idle: readonly IdleClient[]): NextOperation | undefined {
    for (const [index, { at, client, f, key, value }] of this.#remainingOperations.entries()) {
      if (at > now) return { wait: at - now };
      const by = idle.findIndex((one) => one.client === client);
      if (by < 0) continue;
      this.#remainingOperations.splice(index, 1);
      return {
        invocation: { f, ...(key !== undefined && { key }), ...(value !== undefined && { value }) },
        by,
      };
    }
    return undefined;
  }

  completed(invocation: Invocation, completion: Completion): void {
    // Results do not affect the listed operations, but they determine when a final read is complete.
    if (this.#completionListener.isSettled !== undefined)
      this.#completionListener.completed?.(invocation, completion);
  }

  final(): readonly Invocation[] {
    return this.#finalOperations;
  }

  isSettled(invocation: Invocation, completion: Completion): boolean {
    return this.#completionListener.isSettled?.(invocation, completion) ?? true;
  }
}
