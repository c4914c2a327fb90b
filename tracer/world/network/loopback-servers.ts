/** Leads the clients and the harness to a TCP server that listens only on its node's loopback device, and notes which nodes it refuses. */
import { CLIENTS } from '../../../nemesis/host.ts';
import type { LoopbackRefusal } from '../../client/protocol.ts';
import { covers, type Binding, type Bindings } from './bindings.ts';
import { isIpv4, isLoopback, type Endpoint } from './endpoints.ts';

export class LoopbackServers {
  /** The nodes whose loopback device clients may reach. */
  openNodes: readonly string[] = [];
  readonly #bindings: Bindings;
  /** By node and port: those at which a client has once found a server on the node's address. */
  readonly #publicPorts = new Set<string>();
  /** By node and port. */
  readonly #refusals = new Map<string, Map<string, LoopbackRefusal>>();

  constructor(bindings: Bindings) {
    this.#bindings = bindings;
  }

  get refusals(): readonly LoopbackRefusal[] {
    return [...this.#refusals.values()].flatMap((byCaller) => [...byCaller.values()]);
  }

  /** Returns the server on the loopback device that takes a connection from `from` to an address of `node`, if any. */
  divert(from: string, node: string, destination: Endpoint): Binding | undefined {
    if (from === node || !this.openNodes.includes(node)) return undefined;
    const { port } = destination;
    const key = `${node} ${port}`;
    if (this.#publicPorts.has(key)) return undefined;

    const server = this.#serverFor(node, destination);
    if (server === undefined) {
      // Some programs listen on localhost only while they start.
      if (this.#refusals.has(key) && this.#isPublic(node, destination)) this.#refusals.delete(key);
      return undefined;
    }
    if (from === CLIENTS) return server;

    const byCaller = this.#refusals.get(key) ?? new Map<string, LoopbackRefusal>();
    this.#refusals.set(key, byCaller.set(from, { from, node, port }));
    return undefined;
  }

  /** Returns where a client finds a server, or null if it finds none. */
  placeOf(node: string, destination: Endpoint): 'address' | 'loopback' | null {
    const key = `${node} ${destination.port}`;
    if (this.#isPublic(node, destination)) {
      this.#publicPorts.add(key);
      this.#refusals.delete(key);
      return 'address';
    }
    return this.divert(CLIENTS, node, destination) === undefined ? null : 'loopback';
  }

  #serverFor(node: string, destination: Endpoint): Binding | undefined {
    const local = this.#bindings.listeners(node, destination.port, ({ host = '' }) => isLoopback(host));
    if (local.length === 0 || this.#isPublic(node, destination)) return undefined;
    return local.find(({ host }) => isIpv4(host!)) ?? local[0];
  }

  #isPublic(node: string, { host, port }: Endpoint): boolean {
    return this.#bindings.listeners(node, port, (binding) => covers(binding, host)).length > 0;
  }
}
