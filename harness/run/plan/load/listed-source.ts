/**
 * Issues the operations listed in a plan, each on its client at its scheduled time. If the client is busy, the
 * operation starts as soon as the client is free, so each client's order is preserved however long operations take.
 */
import type { Completion, Invocation } from '../../../../systems/contract.ts';
import type { Generator } from '../../../../workloads/types.ts';
import type { PlanOperation } from '../../../plan/index.ts';
import type { IdleClient, NextOperation, OperationSource } from './source.ts';

type CompletionListener = Pick<Generator, 'completed' | 'isSettled'>;

export class ScriptedSource implements OperationSource {
  /** Operations not yet invoked, sorted by time. Ties keep the plan's order. */
  readonly #remainingOperations: PlanOperation[];
  readonly #finalOperations: readonly Invocation[];
  readonly #completionListener: CompletionListener;

  /** `completionListener` tracks acknowledged operations to decide whether a final read is complete. */
  constructor(
    operations: readonly PlanOperation[],
    finalOperations: readonly Invocation[],
    completionListener: CompletionListener = {},
  ) {
    this.#remainingOperations = [...operations].sort((a, b) => a.at - b.at);
    this.#finalOperations = finalOperations;
    this.#completionListener = completionListener;
  }

  nextOperation(now: number, idleClients: readonly IdleClient[]): NextOperation | undefined {
    for (const [index, { at, client, f, key, value }] of this.#remainingOperations.entries()) {
      if (at > now) return { wait: at - now };
      const clientPosition = idleClients.findIndex((one) => one.client === client);
      if (clientPosition < 0) continue;
      this.#remainingOperations.splice(index, 1);
      return {
        invocation: { f, ...(key !== undefined && { key }), ...(value !== undefined && { value }) },
        by: clientPosition,
      };
    }
    return undefined;
  }

  onCompletion(invocation: Invocation, completion: Completion): void {
    // Results do not affect the listed operations, but they determine when a final read is complete.
    if (this.#completionListener.isSettled !== undefined)
      this.#completionListener.completed?.(invocation, completion);
  }

  finalInvocations(): readonly Invocation[] {
    return this.#finalOperations;
  }

  isSettled(invocation: Invocation, completion: Completion): boolean {
    return this.#completionListener.isSettled?.(invocation, completion) ?? true;
  }
}
