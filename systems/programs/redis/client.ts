/** The adapter for Redis, Sentinel and Cluster. A command is sent again only after a MOVED redirection. */
import type { Invocation, NodeId } from '../../contract.ts';
import type { ProgramEnv } from '../../program.ts';
import type { Attempt } from '../kit/attempt.ts';
import type { Adapter } from '../kit/client.ts';
import { Connections } from '../kit/connections.ts';
import type { Outcome } from '../kit/outcome.ts';
import { newClientName, storeOperation } from '../kit/store.ts';
import { ErrorReply, Resp } from '../wire/resp.ts';
import { commandFor } from './commands.ts';
import { outcomeOfError } from './errors.ts';

export const REDIS_PORT = 6379;
const MAX_REDIRECTS = 4;
/** Connection timeout in ms. */
const CONNECT_TIMEOUT = 1000;

/** Finds the master of a key. */
export interface Route {
  nodeFor(key: string): NodeId | Promise<NodeId>;
  /** Called if the node refused a command or lost its connection. `error` may name the right node. */
  forget(key: string, error: string): void;
}

export class RedisAdapter implements Adapter {
  readonly routing = 'own';
  readonly #route: Route;
  readonly #name = newClientName();
  readonly #connections: Connections<NodeId, Resp>;
  /** Nodes that have been asked. If one of them has no connection now, it may no longer be the master. */
  readonly #asked = new Set<NodeId>();

  constructor(env: ProgramEnv, route: Route) {
    this.#route = route;
    this.#connections = new Connections({
      open: (node, onClose) => Resp.open(env.reach(node, REDIS_PORT), CONNECT_TIMEOUT, onClose),
      close: (connection) => connection.close(),
    });
  }

  async invoke(invocation: Invocation, attempt: Attempt): Promise<Outcome> {
    const { key, words, outcome } = commandFor(storeOperation(invocation, this.#name));
    for (let redirects = 0; ; redirects++) {
      attempt.node = await this.#nodeFor(key);
      const connection = await this.#connections.use(attempt.node, attempt);
      attempt.sending();
      const reply = await connection.ask(words);
      if (!(reply instanceof ErrorReply)) return outcome(reply);
      const failure = outcomeOfError(reply.message);
      if (failure.kind !== 'refused') return failure;
      this.#route.forget(key, reply.message);
      if (failure.error !== 'MOVED' || redirects === MAX_REDIRECTS) return failure;
      attempt.redirected();
    }
  }

  close(): void {
    this.#connections.close();
  }

  async #nodeFor(key: string): Promise<NodeId> {
    let node = await this.#route.nodeFor(key);
    if (!this.#connections.has(node) && this.#asked.delete(node)) {
      // A master that is demoted closes its client connections.
      this.#route.forget(key, 'closed');
      node = await this.#route.nodeFor(key);
    }
    this.#asked.add(node);
    return node;
  }
}
