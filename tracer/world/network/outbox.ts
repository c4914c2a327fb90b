/** The data that a socket has sent over a cut or slow link, and that has not arrived yet. */
import { MILLISECOND, type Clock } from '../clock.ts';
import type { Descriptor } from '../descriptors.ts';
import { errno, sys } from '../../kernel/libc.ts';
import type { LinkState } from './links.ts';
import { disconnect, send, wasReset } from './sockets.ts';
import type { Timers } from '../timers.ts';
import type { WriteEntry } from '../../client/timeline-entry.ts';

type OutboxLink = Pick<LinkState, 'cutMode' | 'deliveredBytes' | 'isDead'>;

export type ReportFate = (fate: WriteEntry['fate']) => void;

interface OutboxItem {
  at: number;
  /** A number is the argument of `shutdown`. Empty bytes only keep the socket open, which delays its FIN. */
  content: Buffer | number;
  readonly report: ReportFate | undefined;
}

export interface LateData {
  /** Moves the delivery to an earlier time. */
  hasten(end: number): void;
  isPending(): boolean;
}

export class Outbox {
  readonly #socket: Descriptor;
  #link: OutboxLink;
  readonly #clock: Clock;
  readonly #timers: Timers;
  readonly #onEmpty: () => void;
  readonly #items: OutboxItem[] = [];
  #cancelTimer: (() => void) | undefined;

  /** Keeps its own copy of `socket`, so that the data still arrives if the sender closes it or crashes. */
  constructor(socket: Descriptor, link: OutboxLink, clock: Clock, timers: Timers, onEmpty: () => void) {
    this.#socket = socket.duplicate();
    this.#link = link;
    this.#clock = clock;
    this.#timers = timers;
    this.#onEmpty = onEmpty;
  }

  add(content: Buffer | number, at: number, report?: ReportFate): void {
    if (this.#items.push({ at, content, report }) === 1) this.#flushAt(at);
  }

  /** Adds the data of a late event to an empty outbox. */
  addLate(bytes: Buffer, at: number, report?: ReportFate): LateData {
    this.add(bytes, at, report);
    const [item] = this.#items;
    return { hasten: (end) => this.hasten(end), isPending: () => this.#items[0] === item };
  }

  /** Makes the first data due by `at`. */
  hasten(at: number): void {
    const first = this.#items[0]!;
    first.at = Math.min(first.at, at);
    this.#flushAt(at);
  }

  /** Delivers what is due, in order. Call again when the link changes. */
  flush(): void {
    const link = this.#link;
    if (link.cutMode === 'stall') return;
    if (link.cutMode === 'reset') disconnect(this.#socket);
    let delivered = 0;
    for (const item of link.cutMode === 'reset' ? [] : this.#items) {
      if (item.at > this.#clock.now || !this.#deliver(item)) {
        this.#items.splice(0, delivered);
        return this.#flushAt(item.at > this.#clock.now ? item.at : this.#clock.now + MILLISECOND);
      }
      item.report?.(wasReset(this.#socket) ? 'closed' : 'ok');
      delivered++;
    }
    this.#items.splice(0, delivered);
    this.discard();
  }

  get socket(): Descriptor {
    return this.#socket;
  }

  get link(): OutboxLink {
    return this.#link;
  }

  set link(link: OutboxLink) {
    this.#link = link;
  }

  /** Whether data or a FIN waits. */
  get hasData(): boolean {
    return this.#items.length > 0;
  }

  /** Drops the data that has not arrived, and closes the outbox. */
  discard(): void {
    for (const { report } of this.#items.splice(0))
      report?.(this.#link.cutMode === undefined ? 'lost' : 'cut');
    this.#cancelTimer?.();
    this.#socket.close();
    this.#onEmpty();
  }

  /** Returns false if the receiver's buffer is full. Data for a broken connection is dropped. */
  #deliver(item: OutboxItem): boolean {
    const { content } = item;
    if (typeof content === 'number') sys.shutdown(this.#socket.fd, content);
    if (typeof content === 'number' || content.length === 0) return true;
    const sent = send(this.#socket, content);
    if (sent < 0) return sent !== -errno.EAGAIN;
    this.#link.deliveredBytes += sent;
    item.content = content.subarray(sent);
    return sent === content.length;
  }

  #flushAt(at: number): void {
    this.#cancelTimer?.();
    this.#cancelTimer = this.#timers.set(at, () => this.flush());
  }
}
