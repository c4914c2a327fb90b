/** TCP in memory: the addresses, ports and connections of all nodes. `../sockets/` puts Node.js's modules on top of it. */
import type { AddressChange } from '../../../../../nemesis/host.ts';
import { MovedAddresses } from '../../../../../nemesis/moved-addresses.ts';
import type { NodeId } from '../../../../../systems/contract.ts';
import {
  isLoopback,
  isWildcard,
  LOOPBACK,
  NODE_SUBNET,
  nodeAddress,
  OBSERVER_ADDRESS,
} from '../../addresses.ts';
import type { EventQueue } from '../event-queue.ts';
import type { Network } from '../network.ts';
import { Connection, type ConnectionHost, type Listener } from './connection.ts';
import type { Endpoint, SocketAddress } from './endpoint.ts';
import type { ConnectionMoments } from './moments.ts';

const EPHEMERAL_PORTS = { first: 32_768, count: 28_232 } as const;

export class Tcp implements ConnectionHost {
  readonly nodes: readonly NodeId[];
  readonly queue: EventQueue;
  readonly network: Network;
  readonly moments: ConnectionMoments;
  readonly connections = new Set<Connection>();
  readonly listeners = new Set<Listener>();
  readonly addresses: MovedAddresses;
  /** The nodes on which lookups of other nodes' names fail, and how many have failed on each node. */
  readonly failingLookups = new Set<NodeId>();
  readonly failedLookups = new Map<NodeId, number>();
  /** The further host names of nodes, in lower case. */
  readonly aliases = new Map<string, NodeId>();
  /** The hosts outside the simulation that nodes have tried to reach. */
  readonly outsideHosts = new Set<string>();
  hasUsedLoopback = false;
  onFate: ConnectionHost['onFate'];
  reportsLoopback = false;
  #portCount = 0;

  constructor(nodes: readonly NodeId[], queue: EventQueue, network: Network, moments: ConnectionMoments) {
    this.nodes = nodes;
    this.queue = queue;
    this.network = network;
    this.moments = moments;
    this.addresses = new MovedAddresses(
      NODE_SUBNET,
      nodes.map((node) => [node, nodeAddress(nodes, node)!]),
    );
  }

  isVacated(address: string): boolean {
    return this.addresses.isVacated(address);
  }

  move(node: NodeId): AddressChange {
    const change = this.addresses.move(node);
    this.onLinksChanged();
    return change;
  }

  /** Returns the node that `from` reaches at an IP address, or undefined if the address is outside the simulation. */
  nodeAt(address: string, from: NodeId): NodeId | undefined {
    if (isLoopback(address) || isWildcard(address)) return from;
    return this.addresses.holderOf(address.replace(/^::ffff:/, ''));
  }

  freePort(node: NodeId): number {
    const port = EPHEMERAL_PORTS.first + (this.#portCount++ % EPHEMERAL_PORTS.count);
    return this.listenerAt({ node, address: '::', port }) === undefined ? port : this.freePort(node);
  }

  listenerAt({ node, address, port }: SocketAddress): Listener | undefined {
    const overlaps = (other: string): boolean =>
      other === address || isWildcard(other) || isWildcard(address);
    return [...this.listeners].find((one) => one.node === node && one.port === port && overlaps(one.address));
  }

  /** Clients and probes also reach a server that listens only on localhost, as they would on its own machine. */
  listenerFor(from: SocketAddress, to: SocketAddress): Listener | undefined {
    const listener = this.listenerAt(to);
    if (listener !== undefined || this.nodes.includes(from.node)) return listener;
    return this.listenerAt({ ...to, address: LOOPBACK });
  }

  connect(node: NodeId, to: SocketAddress, port: number = this.freePort(node)): Endpoint {
    const target = isWildcard(to.address) ? LOOPBACK : to.address.replace(/^::ffff:/, '');
    const address = isLoopback(target) ? target : (this.addresses.of(node) ?? OBSERVER_ADDRESS);
    const connection = new Connection(this, { node, address, port }, { ...to, address: target });
    this.hasUsedLoopback ||= isLoopback(target);
    this.connections.add(connection);
    return connection.client;
  }

  onLinksChanged(): void {
    for (const connection of this.connections) connection.onLinksChanged();
  }

  /** Keeps back what a node writes from now on, until the returned function is called. A new connection takes time to open anyway. */
  holdSocketsOf(node: NodeId): () => void {
    const ends = [...this.connections].flatMap(({ client, server }) => [client, server]);
    const flows = ends
      .filter(({ local, state, outgoing }) => local.node === node && state === 'open' && !outgoing.isHeld)
      .map(({ outgoing }) => outgoing);
    for (const flow of flows) flow.hold();
    return () => flows.forEach((flow) => flow.release());
  }

  /** Forgets a node's connections to other nodes without a word. A peer gets a reset only when it sends something. */
  silenceSocketsOf(node: NodeId): void {
    for (const { client, server } of this.connections) {
      if (client.local.node === server.local.node || !this.nodes.includes(client.local.node)) continue;
      for (const end of [client, server]) if (end.local.node === node && end.state === 'open') end.vanish();
    }
  }

  /** Closes the sockets of a node that has ended, as its kernel would. */
  closeSocketsOf(node: NodeId): void {
    for (const listener of this.listeners) if (listener.node === node) this.listeners.delete(listener);
    for (const { client, server } of this.connections) {
      if (client.local.node === node) client.abandon();
      if (server.local.node === node && server.state !== 'connecting') server.abandon();
    }
  }

  /** Reports what a partition still holds as cut. */
  close(): void {
    for (const connection of this.connections)
      for (const end of [connection.client, connection.server])
        if (connection.isSilenced || end.outgoing.link?.cutMode !== undefined) connection.dropSegments(end);
  }
}
