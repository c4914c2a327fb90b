/**
 * Cuts and delays between nodes. The kernel carries all traffic without loss, because its retransmission timers run in
 * real time. The tracer holds data back before the kernel sees it.
 */
import {
  reorderDelay,
  CLIENTS,
  LATE_DELAY_MS,
  type CutMode,
  type Link,
  type LinkCounters,
  type Shape,
} from '../../../nemesis/host.ts';
import type { Random } from '../../../nemesis/random.ts';
import { MILLISECOND, type Clock } from '../clock.ts';
import { DelayedDatagrams } from './delayed-datagrams.ts';
import type { Descriptor } from '../descriptors.ts';
import { errno, sys } from '../../kernel/libc.ts';
import { awaitTimeout, connectionKey, keepHalfOpen } from './half-open.ts';
import { LateSends } from './late-sends.ts';
import { Links, type LinkState } from './links.ts';
import { NetworkMoments } from './network-moments.ts';
import { Outbox, type LateData, type ReportFate } from './outbox.ts';
import { encodeEndpoint } from './endpoints.ts';
import { LocalNames } from './local-names.ts';
import { Router, type Path } from './router.ts';
import { awaitDelivery, disconnect, send, socketTypeOf, wasReset } from './sockets.ts';
import type { Timers } from '../timers.ts';
import type { RequestLog } from './request-log.ts';

/** What TCP takes to resend a lost segment, in ms. */
const RESEND_DELAY_MS = 200;
/** The size of a segment without data. */
const SEGMENT_HEADER_SIZE = 60;
const SHUT_RD = 0;
const RANDOM_RESOLUTION = 1 << 30;

interface ConnectAttempt {
  readonly socket: Descriptor;
  readonly path: Path;
}

export class Network {
  readonly router = new Router();
  readonly localNames = new LocalNames();
  readonly links = new Links(this.router);
  readonly moments = new NetworkMoments(this.links);
  readonly datagrams: DelayedDatagrams;
  readonly lateSends: LateSends;
  /** Called for each write to a link, and without bytes for each blocked connection attempt, if a tool lists them. */
  onWrite: ((link: LinkState, bytes: Buffer) => ReportFate) | undefined;
  requests: RequestLog | undefined;
  readonly #clock: Clock;
  readonly #timers: Timers;
  readonly #random: Random;
  /** By the socket's inode. */
  readonly #outboxes = new Map<string, Outbox>();
  /** Connection attempts that wait for a link to heal. */
  #pendingConnects: ConnectAttempt[] = [];
  /** The machines that have lost power and answer no other node. */
  readonly #silentMachines = new Set<string>();
  /** The inodes of the sockets whose other end has lost power. */
  readonly #halfOpenSockets = new Set<string>();
  /** The inodes of the sockets that have given up on a forgotten connection. */
  readonly #timedOutSockets = new Set<string>();
  readonly #halfOpenWatches: (() => void)[] = [];

  constructor(clock: Clock, timers: Timers, random: Random) {
    this.#clock = clock;
    this.#timers = timers;
    this.#random = random;
    this.lateSends = new LateSends(clock, timers);
    this.datagrams = new DelayedDatagrams(timers);
  }

  cut(links: readonly Link[], mode: CutMode): void {
    if (mode === 'discard') throw new Error('a program has no messages of a known form to discard');
    this.links.change(links, { cutMode: mode === 'forget' ? 'stall' : mode });
    this.#onLinksChanged();
  }

  /**
   * Silences the connections across `links` for ever. `sockets` are the TCP sockets of all processes. The outbox of each end
   * keeps it open, so that the kernel tells the peer nothing when the process ends.
   */
  forget(links: readonly Link[], sockets: readonly Descriptor[]): void {
    this.links.forgetConnections(links);
    for (const socket of [...this.#outboxes.values().map((outbox) => outbox.socket), ...sockets]) {
      const link = this.links.linkOfConnection(socket);
      if (link?.isDead) this.#outboxOf(socket, link);
    }
  }

  heal(links: readonly Link[]): void {
    this.links.change(links, { cutMode: undefined });
    this.#onLinksChanged();
  }

  /** Call before the processes of `machine` are killed. `sockets` are the TCP sockets of all nodes. */
  silence(machine: string, sockets: readonly Descriptor[]): void {
    if (this.#silentMachines.has(machine)) return;
    this.#silentMachines.add(machine);
    const linkOf = (socket: Descriptor): LinkState | undefined => this.links.linkOfConnection(socket);
    const isDeadEnd = (socket: Descriptor): boolean =>
      linkOf(socket)?.from === machine && linkOf(socket)?.to !== CLIENTS;
    const byConnection = (ends: readonly Descriptor[]) =>
      new Map(ends.map((end) => [connectionKey(end), end]));
    const outboxes = [...this.#outboxes.values()].filter(({ socket }) => isDeadEnd(socket));
    const peers = byConnection(sockets.filter((socket) => linkOf(socket)?.to === machine));
    const deadEnds = byConnection([...sockets.filter(isDeadEnd), ...outboxes.map(({ socket }) => socket)]);
    for (const { inode } of peers.values()) this.#halfOpenSockets.add(inode);
    for (const [key, socket] of deadEnds) {
      const link = linkOf(socket)!;
      const reachesMachine = (): boolean => this.cutModeEitherWay(link) !== 'stall';
      this.#halfOpenWatches.push(
        keepHalfOpen(socket, { socket: peers.get(key), reachesMachine }, this.#clock, this.#timers),
      );
    }
    for (const outbox of outboxes) outbox.discard();
  }

  /** Call at the end of a run. A connection with two dead ends never ends, and its timer would keep the tracer busy. */
  stopWatchingHalfOpen(): void {
    for (const stop of this.#halfOpenWatches.splice(0)) stop();
    for (const outbox of [...this.#outboxes.values()]) if (outbox.link.isDead) outbox.discard();
  }

  endSilence(machine: string): void {
    if (!this.#silentMachines.delete(machine)) return;
    this.router.bindings.freeStreamPorts(machine);
    this.#onLinksChanged();
  }

  shape(links: readonly Link[], shape: Shape | null): void {
    this.links.change(links, { shape: shape ?? undefined });
  }

  counters(links: readonly Link[]): readonly LinkCounters[] {
    return this.links.counters(links);
  }

  /** Returns the cut mode of `link` or of its reverse link, if either is cut. A TCP handshake needs both. */
  cutModeEitherWay(link: LinkState): CutMode | undefined {
    if (this.#isSilent(link)) return 'stall';
    return link.cutMode ?? this.links.reverseOf(link).cutMode;
  }

  countHandshake(link: LinkState): void {
    if (this.cutModeEitherWay(link) !== undefined)
      this.onWrite?.(link, Buffer.alloc(0))(this.#isSilent(link) ? 'down' : 'cut');
    link.offeredBytes += SEGMENT_HEADER_SIZE;
    if (link.cutMode !== undefined) return;
    link.deliveredBytes += SEGMENT_HEADER_SIZE;
    const reverse = this.links.reverseOf(link);
    if (reverse.cutMode !== undefined) reverse.offeredBytes += SEGMENT_HEADER_SIZE;
  }

  /** Leaves a non-blocking socket connecting until the link heals. Returns the result of `connect`. */
  connectLater(socket: Descriptor, path: Path): number {
    const address = encodeEndpoint(
      this.router.bindings.reservedPort.blackhole(),
      socketTypeOf(socket).family,
    );
    const result = sys.connect(socket.fd, address, address.length);
    this.#pendingConnects = this.#pendingConnects.filter((attempt) => attempt.socket.fd >= 0);
    if (result === -errno.EINPROGRESS) this.#pendingConnects.push({ socket, path });
    return result;
  }

  /** Sends on a TCP connection. Returns the number of bytes accepted, or a negative error number. */
  sendStream(socket: Descriptor, bytes: Buffer): number {
    const link = this.links.linkOfConnection(socket);
    if (link === undefined) return this.lateSends.send(socket, bytes);
    if (link.isDead && this.#timedOutSockets.has(socket.inode)) return -errno.ETIMEDOUT;
    if (link.cutMode === 'reset') {
      link.offeredBytes += bytes.length;
      this.#beginWrite(socket, link, bytes)?.('cut');
      disconnect(socket);
      return -errno.ECONNRESET;
    }
    if (this.#queueInOutbox(socket, link, bytes)) {
      link.offeredBytes += bytes.length;
      return bytes.length;
    }
    const sent = send(socket, bytes);
    this.reportSent(socket, bytes, sent);
    link.offeredBytes += Math.max(0, sent);
    link.deliveredBytes += Math.max(0, sent);
    return sent;
  }

  /** Sends the first `promptBytes` now, and the rest at `end`. No data of the socket may be held back yet. */
  sendLate(socket: Descriptor, bytes: Buffer, promptBytes: number, end: number): LateData {
    const sent = promptBytes === 0 ? 0 : Math.max(0, this.sendStream(socket, bytes.subarray(0, promptBytes)));
    const link = this.links.linkOfConnection(socket);
    if (link === undefined) return this.lateSends.start(socket, bytes.subarray(sent), end);
    // A fault that begins meanwhile then treats the data as it does that of a slow link.
    const outbox = this.#outboxOf(socket, link);
    link.offeredBytes += bytes.length - sent;
    return outbox.addLate(bytes.subarray(sent), end, this.#beginWrite(socket, link, bytes.subarray(sent)));
  }

  /** Returns whether the socket is a TCP connection to another node on which no fault holds data back. */
  leadsDirectlyToNode(socket: Descriptor): boolean {
    const { isInternet, isStream } = socketTypeOf(socket);
    const link = isInternet && isStream ? this.links.linkOfConnection(socket) : undefined;
    if (link === undefined || link.to === CLIENTS) return false;
    return link.cutMode === undefined && link.shape === undefined && !this.#outboxes.has(socket.inode);
  }

  /** Call after a thread has sent on a TCP connection by itself. */
  onSentDirectly(socket: Descriptor, length: number): void {
    const link = this.links.linkOfConnection(socket);
    awaitDelivery(socket, length);
    if (link === undefined) return;
    link.offeredBytes += length;
    link.deliveredBytes += length;
  }

  /** Tells `onWrite` that the kernel has taken the first `length` bytes. */
  reportSent(socket: Descriptor, bytes: Buffer, length: number): void {
    const link =
      (this.onWrite ?? this.requests) && length > 0 ? this.links.linkOfConnection(socket) : undefined;
    if (link !== undefined)
      this.#beginWrite(socket, link, bytes.subarray(0, length))?.(wasReset(socket) ? 'closed' : 'ok');
  }

  /** Returns a negative error number on failure. Each machine of a group gets its copy over its own link. */
  sendDatagram(socket: Descriptor, bytes: Buffer, path: Path, flags: number): number {
    const results = this.router.recipients(socket, path).map((machine) => {
      const deliver = (sender: Descriptor): number =>
        this.router.deliver(sender, bytes, path, machine, flags);
      const link = this.links.linkOf(path, this.router.machineAt(path) === undefined ? machine : undefined);
      if (link === undefined) return deliver(socket);
      const report = this.#beginWrite(socket, link, bytes);
      const arrive = (sender: Descriptor): number => {
        report?.(
          link.cutMode !== undefined
            ? 'cut'
            : this.router.bindings.findAll(machine, path.peer).length > 0
              ? 'ok'
              : 'closed',
        );
        const sent = link.cutMode === undefined && !this.#isSilent(link) ? deliver(sender) : 0;
        link.deliveredBytes += Math.max(0, sent);
        return sent;
      };
      const { shape } = link;
      link.offeredBytes += bytes.length;
      if (shape === undefined || link.cutMode !== undefined) return arrive(socket);
      if (this.#faultOccurs(link, shape.loss)) {
        report?.('lost');
        return 0;
      }
      for (let copies = this.#faultOccurs(link, shape.duplicate) ? 2 : 1; copies > 0; copies--) {
        const { min, max } = LATE_DELAY_MS;
        const lateness = this.#faultOccurs(link, shape.late) ? min + this.#random.int(max - min) : 0;
        const at = this.#arrivalTime(shape, lateness + this.#drawReorderDelay(link));
        this.datagrams.add(socket, path.from, at, arrive);
      }
      return 0;
    });
    return Math.min(0, ...results);
  }

  /** Returns true if the shutdown will happen later, behind the held data. */
  holdShutdown(socket: Descriptor, how: number): boolean {
    const link = this.#linkOfStream(socket);
    return link === undefined
      ? this.lateSends.holdShutdown(socket, how)
      : this.#queueInOutbox(socket, link, how);
  }

  /** Call before a descriptor is closed. Returns true if the tracer keeps the connection open for now. */
  beforeClose(socket: Descriptor): boolean {
    const link = this.#linkOfStream(socket);
    return link === undefined
      ? this.lateSends.has(socket)
      : this.#queueInOutbox(socket, link, Buffer.alloc(0));
  }

  /** Whether closing or shutting down any socket could have to wait. */
  get mayDelayClose(): boolean {
    return this.#outboxes.size > 0 || this.links.hasFaults || !this.lateSends.isEmpty;
  }

  #beginWrite(socket: Descriptor, link: LinkState, content: Buffer | number): ReportFate | undefined {
    if (typeof content === 'number' || content.length === 0 || (this.onWrite ?? this.requests) === undefined)
      return undefined;
    const { inode } = socket;
    const reports = [this.onWrite?.(link, content), this.requests?.onWrite(socket, link, content)];
    const report: ReportFate = (fate) => reports.forEach((one) => one?.(fate));
    // The tracer keeps the sockets of a machine that has lost power, so the kernel accepts data for them.
    return (fate) =>
      report(
        fate !== 'ok'
          ? fate
          : this.#isSilent(link)
            ? 'down'
            : this.#halfOpenSockets.has(inode)
              ? 'closed'
              : 'ok',
      );
  }

  #isSilent({ from, to }: Link): boolean {
    return (
      (this.#silentMachines.has(from) || this.#silentMachines.has(to)) && from !== CLIENTS && to !== CLIENTS
    );
  }

  #linkOfStream(socket: Descriptor): LinkState | undefined {
    if (socket.kind !== 'socket' || !this.mayDelayClose) return undefined;
    const { isInternet, isStream } = socketTypeOf(socket);
    return isInternet && isStream ? this.links.linkOfConnection(socket) : undefined;
  }

  #outboxOf(socket: Descriptor, link: LinkState): Outbox {
    const { inode } = socket;
    const known = this.#outboxes.get(inode);
    const outbox =
      known ?? new Outbox(socket, link, this.#clock, this.#timers, () => this.#outboxes.delete(inode));
    this.#outboxes.set(inode, outbox);
    if (!link.isDead || known?.link.isDead) return outbox;

    outbox.link = link;
    const onTimeout = (): void => {
      this.#timedOutSockets.add(inode);
      // This wakes the program up, and unlike a reset does not reach the peer.
      sys.shutdown(outbox.socket.fd, SHUT_RD);
    };
    this.#halfOpenWatches.push(awaitTimeout(outbox, this.#clock, this.#timers, onTimeout));
    return outbox;
  }

  #queueInOutbox(socket: Descriptor, link: LinkState, content: Buffer | number): boolean {
    if (!this.#outboxes.has(socket.inode) && link.cutMode !== 'stall' && link.shape === undefined)
      return false;
    const outbox = this.#outboxOf(socket, link);
    const { shape } = link;
    // TCP hides duplicated and reordered segments, and turns a lost one into a delay.
    const isLost = this.#faultOccurs(link, shape?.loss);
    this.#faultOccurs(link, shape?.duplicate);
    const extra = (isLost ? RESEND_DELAY_MS : 0) + this.#drawReorderDelay(link);
    outbox.add(
      content,
      shape === undefined ? this.#clock.now : this.#arrivalTime(shape, extra),
      this.#beginWrite(socket, link, content),
    );
    return true;
  }

  #drawReorderDelay(link: LinkState): number {
    if (!this.#faultOccurs(link, link.shape?.reorder)) return 0;
    return Math.round(reorderDelay(this.#random.int(RANDOM_RESOLUTION) / RANDOM_RESOLUTION));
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
    this.#pendingConnects = this.#pendingConnects.filter(({ socket, path }) => {
      if (socket.fd < 0) return false;
      if (this.cutModeEitherWay(this.links.linkOf(path)!) !== undefined) return true;
      disconnect(socket);
      const address = this.router.open(socket, path);
      sys.connect(socket.fd, address, address.length);
      return false;
    });
  }
}
