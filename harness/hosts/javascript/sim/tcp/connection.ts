/** A connection between two nodes, or within one: its handshake, and what partitions do to it. */
import { CLIENTS } from '../../../../../nemesis/host.ts';
import type { Message } from '../../../../../systems/contract.ts';
import { Traffic } from '../../../traffic.ts';
import type { SimEvent } from '../event.ts';
import type { EventQueue } from '../event-queue.ts';
import type { Network } from '../network.ts';
import { Endpoint, type EndpointPair, type SocketAddress } from './endpoint.ts';
import { Flow, type Payload, type Segment } from './flow.ts';
import type { ConnectionMoments } from './moments.ts';

export interface Listener extends SocketAddress {
  accept(endpoint: Endpoint): void;
}

export interface ConnectionHost {
  readonly queue: EventQueue;
  readonly network: Network;
  readonly moments: ConnectionMoments;
  readonly connections: Set<Connection>;
  readonly onFate:
    | ((fate: 'ok' | 'cut', sent: number, from: string, to: string, message: Message) => void)
    | undefined;
  /** Whether `onFate` also gets the segments that stay on one node. */
  readonly reportsLoopback: boolean;
  /** Returns whether a node has moved away from the address. */
  isVacated(address: string): boolean;
  listenerFor(from: SocketAddress, to: SocketAddress): Listener | undefined;
}

/** The machine that asks a program whether it is ready, and for its status. No fault affects its connections. */
export const PROBES = 'faultline probes';

/** Linux gives up on a connection attempt after six retransmissions. */
const CONNECT_LIMIT_MS = 127_000;
/** How long Linux resends data by default; see `tcp_retries2` in the kernel's ip-sysctl documentation. */
const RESEND_LIMIT_MS = 924_600;
/** How long a `reset` partition takes to refuse an attempt. Without a delay, a loop of attempts would stop the clock. */
const REFUSAL_MS = 1;

export class Connection implements EndpointPair {
  readonly client: Endpoint;
  readonly server: Endpoint;
  readonly #traffic = new Traffic();
  readonly #tcp: ConnectionHost;
  /** Present during a silent partition. */
  #timeouts: readonly SimEvent[] | undefined;
  #isSilenced = false;

  constructor(tcp: ConnectionHost, from: SocketAddress, to: SocketAddress) {
    this.#tcp = tcp;
    this.client = this.#createEndpoint(from, to, to.port);
    this.server = this.#createEndpoint(to, from, to.port);

    this.client.signal('connect');
    if (tcp.isVacated(to.address)) this.#silence();
    else if (this.#ends.some(({ outgoing }) => outgoing.link?.cutMode !== undefined))
      tcp.queue.scheduleAfter(REFUSAL_MS, 'connect', () => this.onLinksChanged());
  }

  /** Whether no segment will ever arrive again. */
  get isSilenced(): boolean {
    return this.#isSilenced;
  }

  onLinksChanged(): void {
    if (this.#isSilenced) return;
    const modes = this.#ends.map(({ outgoing }) => outgoing.link?.cutMode);
    const isAttempt = this.client.state === 'connecting';
    if (isAttempt ? this.#tcp.isVacated(this.server.local.address) : modes.includes('forget'))
      return this.#silence();
    if (modes.includes('reset')) return this.#break(this.#ends, 'ECONNRESET');

    for (const { outgoing } of this.#ends) outgoing.resume();
    if (modes.some((mode) => mode !== undefined))
      this.#timeouts ??= this.#ends.flatMap((end) => this.#startTimeout(end));
    else {
      for (const timeout of this.#timeouts ?? []) this.#tcp.queue.cancel(timeout);
      this.#timeouts = undefined;
    }
  }

  /** Must precede the first write of a socket. If a fault waits for this moment, `onStruck` must release the socket's bytes. */
  announceOpening(end: Endpoint, onStruck: () => void): void {
    if (this.#isBetweenNodes && !end.isOver && !end.outgoing.isHeld)
      this.#tcp.moments.afterOpening(end, onStruck);
  }

  /** Must precede each write. If a fault waits for this one, its bytes stay back, and `onStruck` must release them. */
  announceWrite(sender: Endpoint, bytes: Buffer, onStruck: () => void): void {
    if (bytes.length === 0 || !this.#isBetweenNodes) return;

    const { network, queue, moments } = this.#tcp;
    network.sentBytes += bytes.length;
    this.#traffic.observe(bytes, sender === this.client);
    if (sender.isOver || sender.outgoing.isHeld) return;

    const write = { length: bytes.length, time: queue.now, requestName: this.#traffic.requestName };
    moments.beforeWrite(sender, write, onStruck);
  }

  /** Returns undefined if nobody records the messages of the run. */
  describe(payload: Payload): readonly Message[] | undefined {
    if (this.#tcp.onFate === undefined) return undefined;
    if (typeof payload !== 'string') return this.#traffic.describe(payload);
    return [{ type: `tcp ${payload}`, ports: this.#ports }];
  }

  dropSegments(sender: Endpoint): void {
    for (const segment of sender.outgoing.drop()) this.#report('cut', sender, segment);
  }

  forgetIfOver(): void {
    const isOver = this.client.isOver && this.server.state !== 'open';
    if (isOver && this.#isSilenced) for (const end of this.#ends) this.dropSegments(end);
    if (isOver && this.#ends.every(({ outgoing }) => outgoing.isEmpty)) this.#tcp.connections.delete(this);
  }

  get #ends(): readonly Endpoint[] {
    return [this.client, this.server];
  }

  get #isBetweenNodes(): boolean {
    return this.client.outgoing.link !== undefined && this.client.local.node !== CLIENTS;
  }

  get #ports(): string {
    return `${this.client.local.port}→${this.server.local.port}`;
  }

  #createEndpoint(local: SocketAddress, remote: SocketAddress, serverPort: number): Endpoint {
    const { queue, network } = this.#tcp;
    const link =
      local.node === remote.node || [local.node, remote.node].includes(PROBES)
        ? undefined
        : network.link(local.node, remote.node, serverPort);
    const flow = new Flow({
      queue,
      network,
      link,
      onArrival: (segment) => this.#onArrival(endpoint, segment),
    });
    const endpoint: Endpoint = new Endpoint(this, local, flow);
    return endpoint;
  }

  #onArrival(sender: Endpoint, segment: Segment): void {
    const receiver = sender.peer;
    this.#report('ok', sender, segment);

    if (segment.payload !== 'connect') receiver.receive(segment.payload);
    else {
      const listener = this.#tcp.listenerFor(sender.local, receiver.local);
      receiver.state = listener === undefined ? 'closed' : 'open';
      receiver.signal(listener === undefined ? 'refuse' : 'accept');
      listener?.accept(receiver);
    }
    this.forgetIfOver();
  }

  /** Each end learns of it only from its own timers. */
  #silence(): void {
    this.#isSilenced = true;
    this.#timeouts ??= this.#ends.flatMap((end) => this.#startTimeout(end));
    for (const end of this.#ends) {
      const expire = (): void => void (end.isOver || this.#break([end], 'ETIMEDOUT'));
      end.outgoing.silence(() =>
        this.#tcp.queue.scheduleAfter(RESEND_LIMIT_MS, 'connection times out', expire),
      );
    }
  }

  #startTimeout(end: Endpoint): readonly SimEvent[] {
    const limit = end === this.client && end.state === 'connecting' ? CONNECT_LIMIT_MS : end.keepAliveLimit;
    if (limit === undefined) return [];

    const expire = (): void => {
      // A socket sends no probes while it retransmits data.
      if (end.isOver || (end.state === 'open' && !end.outgoing.isEmpty)) return;
      this.#break([end], 'ETIMEDOUT');
      if (end.peer.state === 'open') end.signal('reset');
    };
    return [this.#tcp.queue.scheduleAfter(limit, 'connection times out', expire)];
  }

  #break(ends: readonly Endpoint[], error: 'ECONNRESET' | 'ETIMEDOUT'): void {
    for (const end of ends) this.dropSegments(end);

    const open = ends.find(({ state }) => state === 'open');
    const messages = [{ type: 'tcp broken', ports: this.#ports, error }];
    if (open !== undefined) this.#report('cut', open, { sent: this.#tcp.queue.now, messages });

    for (const end of ends) end.fail(error);
    this.forgetIfOver();
  }

  #report(
    fate: 'ok' | 'cut',
    { local, peer, outgoing }: Endpoint,
    { sent, messages }: Pick<Segment, 'sent' | 'messages'>,
  ): void {
    if (messages === undefined || (outgoing.link === undefined && !this.#tcp.reportsLoopback)) return;
    for (const message of messages) this.#tcp.onFate?.(fate, sent, local.node, peer.local.node, message);
  }
}
