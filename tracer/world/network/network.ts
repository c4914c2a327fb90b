/**
 * Cuts and delays between nodes. The kernel carries all traffic without loss, because its retransmission timers run in
 * real time. The tracer holds data back before the kernel sees it.
 */
import type { CutMode, Link, LinkCounters, Shape } from '../../../nemesis/host.ts';
import type { Random } from '../../../nemesis/random.ts';
import type { NetworkLayout } from '../../client/protocol.ts';
import { MILLISECOND, type Clock } from '../clock.ts';
import { DelayedDatagrams } from './delayed-datagrams.ts';
import type { Descriptor } from '../descriptors.ts';
import { errno, sys } from '../../kernel/libc.ts';
import { Links, type LinkState } from './links.ts';
import { NetworkMoments } from './network-moments.ts';
import { Outbox } from './outbox.ts';
import {
  disconnect,
  hostOf,
  localAddressOf,
  portOf,
  send,
  socketTypeOf,
  copyAddressWithHost,
  copyAddressWithPort,
} from './sockets.ts';
import type { Timers } from '../timers.ts';

const EPHEMERAL_PORTS = { first: 32_768, count: 28_000 } as const;
/** What TCP takes to resend a lost segment, and how long a reordered datagram is held, in ms. */
const RESEND_DELAY_MS = 200;
const REORDER_DELAY_MS = 10;
/** The size of a segment without data. */
const SEGMENT_HEADER_SIZE = 60;
/** First bytes of IPv4 addresses. */
const [LOOPBACK, MULTICAST] = [127, 224];
const RANDOM_RESOLUTION = 1 << 30;

interface ConnectAttempt {
  readonly socket: Descriptor;
  readonly address: Buffer;
  readonly link: LinkState;
}

export class Network {
  readonly links = new Links();
  readonly moments = new NetworkMoments(this.links);
  readonly datagrams: DelayedDatagrams;
  readonly #clock: Clock;
  readonly #timers: Timers;
  readonly #random: Random;
  /** By the socket's inode. */
  readonly #outboxes = new Map<string, Outbox>();
  /** Connection attempts that wait for a link to heal. */
  #pendingConnects: ConnectAttempt[] = [];
  #blackholeAddress = '';
  #harnessAddress = '';
  #ports = 0;

  constructor(clock: Clock, timers: Timers, random: Random) {
    this.#clock = clock;
    this.#timers = timers;
    this.#random = random;
    this.datagrams = new DelayedDatagrams(timers);
  }

  configure({ endpoints, blackhole, harness }: NetworkLayout): void {
    this.links.endpoints = endpoints;
    this.#blackholeAddress = blackhole;
    this.#harnessAddress = harness;
  }

  cut(links: readonly Link[], mode: CutMode): void {
    if (mode === 'discard') throw new Error('a program has no messages of a known form to discard');
    for (const link of links) this.links.get(link).cutMode = mode;
    this.#onLinksChanged();
  }

  heal(links: readonly Link[]): void {
    for (const link of links) this.links.get(link).cutMode = undefined;
    this.#onLinksChanged();
  }

  shape(links: readonly Link[], shape: Shape | null): void {
    for (const link of links) this.links.get(link).shape = shape;
  }

  counters(links: readonly Link[]): readonly LinkCounters[] {
    return links.map((link) => {
      const { offeredBytes, deliveredBytes, mangledCount } = this.links.get(link);
      return { offered: offeredBytes, delivered: deliveredBytes, mangled: mangledCount };
    });
  }

  /** Binds to the next free port, where the kernel would pick one at random. Returns the result of `bind`. */
  bindToNextPort(socket: Descriptor, address = localAddressOf(socket)): number {
    let result = -errno.EADDRINUSE;
    for (let tries = 0; tries < EPHEMERAL_PORTS.count && result === -errno.EADDRINUSE; tries++) {
      const port = EPHEMERAL_PORTS.first + (this.#ports++ % EPHEMERAL_PORTS.count);
      result = sys.bind(socket.fd, copyAddressWithPort(address, port), address.length);
    }
    return result;
  }

  ensurePort(socket: Descriptor): void {
    if (portOf(localAddressOf(socket)) === 0) this.bindToNextPort(socket);
  }

  /**
   * Whether a node's packets to `address` would leave the sandbox. The router refuses those, but limits the rate of its
   * refusals in real time.
   */
  isExternalAddress(address: Buffer): boolean {
    const host = hostOf(address);
    if (this.#blackholeAddress === '' || host === '' || Object.hasOwn(this.links.endpoints, host))
      return false;
    const first = parseInt(host);
    return first !== 0 && first !== LOOPBACK && first < MULTICAST && host !== this.#harnessAddress;
  }

  /** Returns the cut mode of `link` or of its reverse link, if either is cut. A TCP handshake needs both. */
  cutModeEitherWay(link: LinkState): CutMode | undefined {
    return link.cutMode ?? this.links.get({ from: link.to, to: link.from }).cutMode;
  }

  countHandshake(link: LinkState): void {
    link.offeredBytes += SEGMENT_HEADER_SIZE;
    if (link.cutMode !== undefined) return;
    link.deliveredBytes += SEGMENT_HEADER_SIZE;
    const reverse = this.links.get({ from: link.to, to: link.from });
    if (reverse.cutMode !== undefined) reverse.offeredBytes += SEGMENT_HEADER_SIZE;
  }

  /** Leaves a non-blocking socket connecting until the link heals. Returns the result of `connect`. */
  connectLater(socket: Descriptor, address: Buffer, link: LinkState): number {
    const result = sys.connect(
      socket.fd,
      copyAddressWithHost(address, this.#blackholeAddress),
      address.length,
    );
    this.#pendingConnects = this.#pendingConnects.filter((attempt) => attempt.socket.fd >= 0);
    if (result === -errno.EINPROGRESS) this.#pendingConnects.push({ socket, address, link });
    return result;
  }

  /** Sends on a TCP connection. Returns the number of bytes accepted, or a negative error number. */
  sendStream(socket: Descriptor, bytes: Buffer): number {
    const link = this.links.linkOfConnection(socket);
    if (link === undefined) return send(socket, bytes);
    if (link.cutMode === 'reset') {
      link.offeredBytes += bytes.length;
      disconnect(socket);
      return -errno.ECONNRESET;
    }
    if (this.#queueInOutbox(socket, link, bytes)) {
      link.offeredBytes += bytes.length;
      return bytes.length;
    }
    const sent = send(socket, bytes);
    link.offeredBytes += Math.max(0, sent);
    link.deliveredBytes += Math.max(0, sent);
    return sent;
  }

  /** Returns false if the kernel should send the datagram unchanged. */
  takeDatagram(socket: Descriptor, bytes: Buffer, address: Buffer, owner: string): boolean {
    const link = this.links.linkToAddress(address, socket, owner);
    if (link === undefined) return false;
    const { cutMode, shape } = link;
    link.offeredBytes += bytes.length;
    if (cutMode !== undefined) return true;
    if (shape === null) {
      link.deliveredBytes += bytes.length;
      return false;
    }
    if (this.#faultOccurs(link, shape.loss)) return true;
    for (let copies = this.#faultOccurs(link, shape.duplicate) ? 2 : 1; copies > 0; copies--) {
      const at = this.#arrivalTime(shape, this.#faultOccurs(link, shape.reorder) ? REORDER_DELAY_MS : 0);
      this.datagrams.add(socket, owner, at, (copy) => {
        if (link.cutMode === undefined) link.deliveredBytes += Math.max(0, send(copy, bytes, address));
      });
    }
    return true;
  }

  /** Returns true if the shutdown will happen later, behind the held data. */
  holdShutdown(socket: Descriptor, how: number): boolean {
    const link = this.#linkOfStream(socket);
    return link !== undefined && this.#queueInOutbox(socket, link, how);
  }

  /** Call before a descriptor is closed. Returns true if the tracer keeps the connection open for now. */
  beforeClose(socket: Descriptor): boolean {
    const link = this.#linkOfStream(socket);
    return link !== undefined && this.#queueInOutbox(socket, link, Buffer.alloc(0));
  }

  /** Whether closing or shutting down any socket could have to wait. */
  get mayDelayClose(): boolean {
    return this.#outboxes.size > 0 || this.links.hasFaults;
  }

  #linkOfStream(socket: Descriptor): LinkState | undefined {
    if (socket.kind !== 'socket' || !this.mayDelayClose) return undefined;
    const { isInternet, isStream } = socketTypeOf(socket);
    return isInternet && isStream ? this.links.linkOfConnection(socket) : undefined;
  }

  #queueInOutbox(socket: Descriptor, link: LinkState, content: Buffer | number): boolean {
    const { inode } = socket;
    let outbox = this.#outboxes.get(inode);
    if (outbox === undefined && link.cutMode !== 'stall' && link.shape === null) return false;
    outbox ??= new Outbox(socket, link, this.#clock, this.#timers, () => this.#outboxes.delete(inode));
    this.#outboxes.set(inode, outbox);
    const { shape } = link;
    // TCP hides duplicated and reordered segments, and turns a lost one into a delay.
    const isLost = this.#faultOccurs(link, shape?.loss);
    this.#faultOccurs(link, shape?.duplicate);
    const extra =
      (isLost ? RESEND_DELAY_MS : 0) + (this.#faultOccurs(link, shape?.reorder) ? REORDER_DELAY_MS : 0);
    outbox.add(content, shape === null ? this.#clock.now : this.#arrivalTime(shape, extra));
    return true;
  }

  #faultOccurs(link: LinkState, probability = 0): boolean {
    const strikes = probability > 0 && this.#random.int(RANDOM_RESOLUTION) < probability * RANDOM_RESOLUTION;
    if (strikes) link.mangledCount++;
    return strikes;
  }

  #arrivalTime({ delay, jitter }: Shape, extra: number): number {
    const ms = delay + extra + (jitter * this.#random.int(RANDOM_RESOLUTION)) / RANDOM_RESOLUTION;
    return this.#clock.now + Math.round(ms * MILLISECOND);
  }

  #onLinksChanged(): void {
    for (const outbox of [...this.#outboxes.values()]) outbox.flush();
    this.#pendingConnects = this.#pendingConnects.filter(({ socket, address, link }) => {
      if (socket.fd < 0) return false;
      if (this.cutModeEitherWay(link) !== undefined) return true;
      disconnect(socket);
      sys.connect(socket.fd, address, address.length);
      return false;
    });
  }
}
