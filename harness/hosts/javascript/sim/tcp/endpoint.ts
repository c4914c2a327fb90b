/** One end of a connection, which behaves as a non-blocking socket does on Linux. It keeps working while its node is paused. */
import type { Message } from '../../../../../systems/contract.ts';
import type { Flow, Payload } from './flow.ts';

export type SocketError = 'ECONNREFUSED' | 'ECONNRESET' | 'EPIPE' | 'ETIMEDOUT';

export interface SocketAddress {
  readonly node: string;
  readonly address: string;
  readonly port: number;
}

/** What the two ends have in common. `connection.ts` describes the methods. */
export interface EndpointPair {
  readonly client: Endpoint;
  readonly server: Endpoint;
  announceOpening(end: Endpoint, onStruck: () => void): void;
  announceWrite(sender: Endpoint, bytes: Buffer, onStruck: () => void): void;
  describe(payload: Payload): readonly Message[] | undefined;
  dropSegments(sender: Endpoint): void;
  forgetIfOver(): void;
}

/** How much a sender can write that the receiver has not read. It stands for the buffers of both kernels. */
const WINDOW_BYTES = 256 * 1024;
/** Data can arrive in pieces, which end where an Ethernet packet does. */
const PACKET_BYTES = 1448;
const SPLIT_CHANCE = 0.25;

export class Endpoint {
  readonly connection: EndpointPair;
  readonly local: SocketAddress;
  readonly outgoing: Flow;
  /** `broken` means that the connection is gone, but the node has not closed its socket yet. */
  state: 'connecting' | 'open' | 'broken' | 'closed' = 'connecting';
  /** Called when there may be something new to read, room to write, or another state. */
  onChange: (() => void) | undefined;
  /** After this many ms of a silent partition, keep-alive probes end the connection. */
  keepAliveLimit: number | undefined;
  readonly #received: Buffer[] = [];
  #unreadByPeer = 0;
  #hasSentEnd = false;
  #hasReceivedEnd = false;
  #error: SocketError | undefined;

  constructor(connection: EndpointPair, local: SocketAddress, outgoing: Flow) {
    this.connection = connection;
    this.local = local;
    this.outgoing = outgoing;
  }

  get peer(): Endpoint {
    const { client, server } = this.connection;
    return this === client ? server : client;
  }

  get isOver(): boolean {
    return this.state === 'broken' || this.state === 'closed';
  }

  get isReadable(): boolean {
    return this.#received.length > 0 || this.#hasReceivedEnd || this.isOver;
  }

  get isWritable(): boolean {
    return this.#unreadByPeer <= WINDOW_BYTES / 2 || this.isOver;
  }

  /** Like a kernel, this reports an error only once. */
  takeError(): SocketError | undefined {
    const error = this.#error;
    this.#error = undefined;
    return error;
  }

  /** Requires `isReadable`. The result has an `ArrayBuffer` to itself. */
  read(limit: number): Uint8Array | SocketError | 'EOF' {
    if (this.#received.length === 0) return this.#hasReceivedEnd ? 'EOF' : (this.takeError() ?? 'EOF');

    const available = this.#received.reduce((sum, { length }) => sum + length, 0);
    const bytes = new Uint8Array(Math.min(limit, available));
    for (let at = 0; at < bytes.length;) {
      const piece = this.#received.shift()!;
      const copied = piece.copy(bytes, at);
      if (copied < piece.length) this.#received.unshift(piece.subarray(copied));
      at += copied;
    }

    this.peer.#unreadByPeer -= bytes.length;
    this.peer.onChange?.();
    return bytes;
  }

  /** Returns how many bytes fit. `messages` describe the write, and travel with its last byte. */
  write(bytes: Buffer, messages: readonly Message[] | undefined): number | SocketError {
    if (this.isOver || this.#hasSentEnd) return this.takeError() ?? 'EPIPE';
    const count = Math.min(bytes.length, WINDOW_BYTES - this.#unreadByPeer);
    if (count === 0) return 0;

    const split = this.#drawSplit(count);
    if (split > 0) this.outgoing.send(bytes.subarray(0, split), undefined);
    this.outgoing.send(bytes.subarray(split, count), count === bytes.length ? messages : undefined);
    this.#unreadByPeer += count;
    return count;
  }

  /** Closes only the outgoing direction. */
  end(): void {
    if (this.state === 'open' && !this.#hasSentEnd) this.signal('end');
    this.#hasSentEnd = true;
  }

  /** Closing a socket that has unread data resets the connection. */
  close(resets: boolean = this.#received.length > 0): void {
    if (this.state === 'connecting' && this.outgoing.link?.cutMode !== undefined)
      this.connection.dropSegments(this);
    else if (this.state === 'open' && resets) this.signal('reset');
    else this.end();

    this.state = 'closed';
    this.onChange = undefined;
    this.#received.length = 0;
    this.connection.forgetIfOver();
  }

  /** The node has ended, perhaps just before a write at which a fault was aimed. */
  abandon(): void {
    if (this.outgoing.isHeld) {
      this.outgoing.discardHeld();
      if (this.#hasSentEnd || this.state === 'closed') this.signal('end');
    }
    this.close();
  }

  vanish(): void {
    this.outgoing.discardHeld();
    this.state = 'closed';
    this.onChange = undefined;
  }

  fail(error: SocketError): void {
    if (this.isOver) return;

    if (error !== 'ECONNRESET') this.#error = error;
    else if (this.state === 'connecting') this.#error = 'ECONNREFUSED';
    else this.#error = this.#hasReceivedEnd ? 'EPIPE' : error;
    this.state = 'broken';
    this.onChange?.();
  }

  signal(payload: Exclude<Payload, Buffer>): void {
    this.outgoing.send(payload, this.connection.describe(payload));
  }

  receive(payload: Exclude<Payload, 'connect'>): void {
    if (payload === 'reset' || payload === 'refuse') return this.fail('ECONNRESET');
    if (this.isOver) return payload === 'end' || this.peer.isOver ? undefined : this.signal('reset');

    if (payload === 'accept') this.state = 'open';
    else if (payload === 'end') this.#hasReceivedEnd = true;
    else this.#received.push(payload);
    this.onChange?.();
  }

  #drawSplit(count: number): number {
    const { link } = this.outgoing;
    if (link === undefined || count <= PACKET_BYTES || link.draw('split') >= SPLIT_CHANCE) return 0;
    return PACKET_BYTES * Math.ceil(link.draw('split at') * Math.floor((count - 1) / PACKET_BYTES));
  }
}
