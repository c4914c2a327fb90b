/** Tracks how far the latest restart of each node has got. */
import type { NodeId } from '../../../../systems/contract.ts';
import type { HostEvent } from '../../host.ts';
import type { Readiness } from './readiness.ts';
import type { Supervisor } from './supervisor.ts';
import type { WatchedNode } from './watched-node.ts';

export class Restarts {
  readonly #readiness: Readiness;
  readonly #supervisor: Supervisor;
  readonly #restartingNodes = new Set<NodeId>();
  readonly #failedNodes = new Set<NodeId>();
  readonly #unreadyNodes = new Set<NodeId>();

  constructor(readiness: Readiness, supervisor: Supervisor) {
    this.#readiness = readiness;
    this.#supervisor = supervisor;
  }

  /** Waits for a node that has just been started. Rejects if it exits; `name` is the node or the process that was restarted. */
  async awaitReady(node: WatchedNode, name: string): Promise<void> {
    this.#restartingNodes.add(node.id);
    const problem = await this.#readiness.awaitAfterRestart(node);
    if (problem === undefined) this.#unreadyNodes.delete(node.id);
    else this.#unreadyNodes.add(node.id);
    this.#restartingNodes.delete(node.id);

    if (node.reason === undefined) return void this.#failedNodes.delete(node.id);
    this.#failedNodes.add(node.id);
    // The exit has its own entry, with the reason.
    throw new Error(`${name} ended when it was started again`);
  }

  /** Whether the node's latest restart ended with an exit. */
  hasFailed(node: NodeId): boolean {
    return this.#failedNodes.has(node);
  }

  /** Whether the wait for the node's latest restart ended before the node was ready. */
  hasLeftUnready(node: NodeId): boolean {
    return this.#unreadyNodes.has(node);
  }

  /** Adds to the end of a node how far its latest start had got. */
  annotate(end: HostEvent, node: WatchedNode): HostEvent {
    if (this.#supervisor.wasServing(node.id)) return { ...end, isRestarting: false, wasServing: true };
    if (this.#restartingNodes.has(node.id)) return { ...end, isRestarting: true };
    return node.isReady ? end : { ...end, isUnready: true };
  }
}
