/** Routes each key to its master, which the client learns from the servers' MOVED replies. */
import type { NodeId } from '../../contract.ts';
import type { ProgramEnv } from '../../program.ts';
import type { Route } from '../redis/client.ts';
import { findNodeByAddress } from '../redis/probes.ts';

/** Matches a redirection such as `MOVED 3999 10.9.0.2:6379`: its kind, the slot and a node's address. */
const REDIRECTION_PATTERN = /^(MOVED|ASK) \d+ (\S+):(\d+)$/;

export class ClusterRoute implements Route {
  readonly #env: ProgramEnv;
  /** The presumed master of each key. */
  readonly #masters = new Map<string, NodeId>();

  constructor(env: ProgramEnv) {
    this.#env = env;
  }

  nodeFor(key: string): NodeId {
    const { nodes } = this.#env;
    const cached = this.#masters.get(key);
    if (cached !== undefined) return cached;
    const any = nodes[Math.floor(this.#env.random('cluster') * nodes.length)]!;
    this.#masters.set(key, any);
    return any;
  }

  forget(key: string, error: string): void {
    const master = this.#redirectTarget('MOVED', error);
    if (master === undefined) this.#masters.delete(key);
    else this.#masters.set(key, master);
  }

  importingNode(error: string): NodeId | undefined {
    return this.#redirectTarget('ASK', error);
  }

  #redirectTarget(kind: string, error: string): NodeId | undefined {
    const [, found, host, port] = REDIRECTION_PATTERN.exec(error) ?? [];
    return found === kind ? findNodeByAddress(this.#env, host!, Number(port)) : undefined;
  }
}
