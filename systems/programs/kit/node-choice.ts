/**
 * Chooses the node that a client asks. A client stays with its home node even while requests time out, because a node
 * that is cut off is the one that gives stale answers. The client leaves only if the node refuses or is unreachable.
 */
import type { ClientEnv, Invocation, NodeId } from '../../contract.ts';
import type { Attempt } from './attempt.ts';
import { isRead, type Outcome } from './outcome.ts';

/** `any-node`: every node accepts every operation. `leader-writes`: writes stay with a node that accepts them. */
export type Routing = 'any-node' | 'leader-writes';

/** How long a client avoids a home node that refused it or was unreachable, ms. */
const AVOID_NODE_MS = 3000;

export class NodeChoice {
  readonly #env: ClientEnv;
  readonly #routing: Routing;
  readonly #homeNode: NodeId;
  readonly #avoidedUntil = new Map<NodeId, number>();
  /** Used while the home node is avoided. */
  #fallback: NodeId | undefined;
  #leader: NodeId | undefined;

  constructor(env: ClientEnv, routing: Routing) {
    this.#env = env;
    this.#routing = routing;
    this.#homeNode = homeNodeOf(env);
  }

  nodeFor(invocation: Invocation): NodeId {
    if (this.#leader !== undefined && this.#needsLeader(invocation)) return this.#leader;
    return this.#env.now() < (this.#avoidedUntil.get(this.#homeNode) ?? 0) ? this.#fallback! : this.#homeNode;
  }

  recordOutcome(invocation: Invocation, { kind }: Outcome, { node, wasConnected }: Attempt): void {
    // A final read is repeated until it succeeds, so any error is a reason to try another node.
    const isUseless =
      kind === 'refused' || (kind === 'error' && (!wasConnected || invocation.final === true));
    const { nodes } = this.#env;
    // An operation with its own `to` may have gone to a node that serves no others.
    if (!isUseless || node === undefined || !nodes.includes(node)) return;
    const next = nodes[(nodes.indexOf(node) + 1) % nodes.length]!;
    if (this.#needsLeader(invocation)) {
      this.#leader = next;
      return;
    }
    this.#avoidedUntil.set(node, this.#env.now() + AVOID_NODE_MS);
    if (this.#fallback === undefined || this.#fallback === node) this.#fallback = next;
  }

  #needsLeader(invocation: Invocation): boolean {
    return this.#routing === 'leader-writes' && !isRead(invocation);
  }
}

/** Returns the node that the host assigned to this client, or a random node if the host assigned none. */
export function homeNodeOf(env: ClientEnv): NodeId {
  return env.home ?? env.nodes[Math.floor(env.random('node') * env.nodes.length)]!;
}
