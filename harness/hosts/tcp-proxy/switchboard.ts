/**
 * Core of the link proxy: a listener for each (source, node) pair, and the state of every directed link between nodes
 * and between clients and nodes.
 */
import { createServer } from 'node:net';
import type { Server, Socket } from 'node:net';
import { CLIENTS } from '../../../nemesis/host.ts';
import type { Endpoint, Link, LinkCounters } from '../../../nemesis/host.ts';
import type { NodeId } from '../../../systems/contract.ts';
import { subSeed } from '../../../nemesis/random.ts';
import type { Address } from '../../../systems/program.ts';
import { DirectedLink } from './directed-link.ts';
import { ConnectionAuthenticator } from './entrance-guard.ts';
import { ConnectionOwners, FOREIGN_PEER } from './connection-owners.ts';
import type { ProxyAddresses, LinkListenAddress, ProxyCommand, ProxyOptions } from './proxy-protocol.ts';
import { MessageRecorder, type EncodedMessageLog } from './kept-messages.ts';
import { ProxiedConnection } from './proxied-connection.ts';
import { TunnelMoments } from './tunnel-moments.ts';
import { uniformRandom } from '../../../platform/os/random.ts';

/** Connections on one link at a time; further ones are closed. */
const MAX_CONNECTIONS = 256;
/** Maximum connections to a node's proxy address, which all links to that node share. */
const MAX_CONNECTIONS_PER_LISTENER = 2048;
/** Maximum stalled connects per link, whose initiators may be gone. Beyond this, the oldest is reset. */
const MAX_STALLED_CONNECTS = 256;

export class ProxyServer {
  readonly moments: TunnelMoments = new TunnelMoments();
  readonly #nodes: readonly NodeId[];
  readonly #secret: string | undefined;
  readonly #proxyAddresses: ProxyAddresses | undefined;
  readonly #connectionOwners: ConnectionOwners | undefined;
  readonly #onForeignConnection: (node: NodeId) => void;
  readonly #links = new Map<Endpoint, Map<Endpoint, DirectedLink>>();
  readonly #addresses = new Map<NodeId, Address>();
  /** Stalled connects of each link. */
  readonly #stalledConnections = new Map<DirectedLink, Set<ProxiedConnection>>();
  readonly #messages = new MessageRecorder();

  constructor(
    { nodes, seed, secret, proxyAddresses }: ProxyOptions,
    onForeignConnection: (node: NodeId) => void,
  ) {
    this.#secret = secret;
    this.#proxyAddresses = proxyAddresses;
    this.#connectionOwners = proxyAddresses && new ConnectionOwners(proxyAddresses.marks);
    this.#onForeignConnection = onForeignConnection;
    this.#nodes = nodes;
    const ends = [...nodes, CLIENTS];
    for (const from of ends) {
      const row = new Map<Endpoint, DirectedLink>();
      for (const to of ends) {
        if (to !== from)
          row.set(
            to,
            new DirectedLink(
              from,
              to,
              uniformRandom(subSeed(seed, `link/${from}/${to}`)),
              // Traffic of external programs is unframed, so no messages are recorded.
              proxyAddresses === undefined ? this.#messages : undefined,
            ),
          );
      }
      this.#links.set(from, row);
    }
  }

  /** Returns the messages recorded so far and starts a new recording. */
  takeMessages(): EncodedMessageLog {
    return this.#messages.takeLog();
  }

  /** Starts listening on every per-link entrance, or on every per-node proxy address. */
  async listen(): Promise<readonly LinkListenAddress[]> {
    if (this.#proxyAddresses !== undefined) {
      const { ports } = this.#proxyAddresses;
      await Promise.all(this.#nodes.flatMap((node) => ports.map((port) => this.#listenForNode(node, port))));
      return [];
    }
    const links = [...this.#links.values()].flatMap((row) => [...row.values()]);
    return await Promise.all(
      links.filter((link) => this.#nodes.includes(link.to)).map((link) => this.#listen(link)),
    );
  }

  /** Executes a command completely before any more data is forwarded. Throws if a link does not exist. */
  execute(command: ProxyCommand): readonly LinkCounters[] {
    if (command.kind === 'address') {
      if (command.address === null) {
        this.#addresses.delete(command.node);
        this.moments.onNodeEnded(command.node);
      } else this.#addresses.set(command.node, command.address);
      return [];
    }
    if (command.kind === 'began') {
      this.#connectionOwners?.registerProcess(command.node, command.pid);
      return [];
    }
    const links = command.links.map((link) => this.#directedLink(link));
    switch (command.kind) {
      case 'cut':
        for (const link of links) link.setMode(command.mode);
        break;
      case 'heal':
        for (const link of links) link.setMode('open');
        for (const link of links) this.#connectStalled(link);
        break;
      case 'shape':
        for (const link of links) link.setShape(command.shape);
        break;
      case 'counters':
        return links.map(({ offeredBytes, deliveredBytes, mangledCount }) => ({
          offered: offeredBytes,
          delivered: deliveredBytes,
          mangled: mangledCount,
        }));
    }
    return [];
  }

  #directedLink({ from, to }: Link): DirectedLink {
    const link = this.#links.get(from)?.get(to);
    if (link === undefined) throw new Error(`there is no link from ${from} to ${to}`);
    return link;
  }

  async #listen(link: DirectedLink): Promise<LinkListenAddress> {
    const pair = { link, reverse: this.#directedLink({ from: link.to, to: link.from }) };
    const enter = (clientSocket: Socket, isTunnel = false): void =>
      this.#admitConnection(
        new ProxiedConnection(
          clientSocket,
          pair,
          () => this.#addresses.get(link.to),
          isTunnel,
          isTunnel ? this.moments.tapsFor(link.from, link.to) : undefined,
        ),
        link,
      );
    const guard =
      this.#secret === undefined
        ? undefined
        : new ConnectionAuthenticator(this.#secret, () => this.#onForeignConnection(link.to as NodeId));
    const server = createServer({ allowHalfOpen: true, noDelay: true }, (clientSocket) => {
      if (guard === undefined) enter(clientSocket);
      else guard.admit(clientSocket, (isTunnel) => enter(clientSocket, isTunnel));
    });
    server.maxConnections = MAX_CONNECTIONS;
    return { from: link.from, to: link.to, address: await listenAt(server) };
  }

  /** Opens the proxy listener that all peers and clients use for one port of a node. */
  async #listenForNode(node: NodeId, port: number): Promise<void> {
    const { hosts, watch } = this.#proxyAddresses!;
    const { proxy, behind } = hosts[node]!;
    const free = (from: Endpoint, to: Endpoint): DirectedLink => new DirectedLink(from, to, () => 0);
    const server = createServer({ allowHalfOpen: true, noDelay: true }, (clientSocket) => {
      const from = this.#connectionOwners?.findConnectingEndpoint(clientSocket);
      if (from === undefined || from === FOREIGN_PEER) {
        clientSocket.on('error', () => undefined).destroy();
        if (from === FOREIGN_PEER) this.#onForeignConnection(node);
        return;
      }
      // A node's connections to itself and the harness's own probes use no link, so they bypass all cuts.
      const isFree = from === node || clientSocket.remoteAddress === watch;
      const link = isFree ? free(from, node) : this.#directedLink({ from, to: node });
      const reverse = isFree ? free(node, from) : this.#directedLink({ from: node, to: from });
      this.#admitConnection(
        new ProxiedConnection(clientSocket, { link, reverse }, () => ({ host: behind, port }), true),
        link,
      );
    });
    server.maxConnections = MAX_CONNECTIONS_PER_LISTENER;
    await listenAt(server, { host: proxy, port });
  }

  #admitConnection(proxiedConnection: ProxiedConnection, link: DirectedLink): void {
    if (!proxiedConnection.dial()) this.#stallConnection(link, proxiedConnection);
  }

  #stallConnection(link: DirectedLink, proxiedConnection: ProxiedConnection): void {
    const stalledConnections = this.#stalledConnections.getOrInsertComputed(link, () => new Set());
    stalledConnections.add(proxiedConnection);
    const [oldest] = stalledConnections;
    if (oldest === undefined || stalledConnections.size <= MAX_STALLED_CONNECTS) return;
    stalledConnections.delete(oldest);
    oldest.reset();
  }

  #connectStalled(link: DirectedLink): void {
    const stalledConnections = this.#stalledConnections.get(link);
    for (const connection of stalledConnections ?? [])
      if (connection.dial()) stalledConnections?.delete(connection);
  }
}

function listenAt(server: Server, at: Address = { host: '127.0.0.1', port: 0 }): Promise<Address> {
  return new Promise((resolve, reject) => {
    server.once('error', reject);
    server.listen(at, () => {
      const address = server.address();
      if (address === null || typeof address === 'string') reject(new Error('not a TCP address'));
      else resolve({ host: at.host, port: address.port });
    });
  });
}
