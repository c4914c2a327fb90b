/**
 * Holds back TCP data within one machine. The kernel sees the data only when it is due, so the receiver gets the same
 * events as from a slow peer, with level-triggered and with edge-triggered `epoll`.
 */
import { errno } from '../../kernel/libc.ts';
import type { Clock } from '../clock.ts';
import type { Descriptor } from '../descriptors.ts';
import type { Timers } from '../timers.ts';
import { Outbox, type LateData } from './outbox.ts';
import { send } from './sockets.ts';

/** More would not fit into a socket's buffer, so the sender would have to wait. */
export const MAX_LATE_BYTES = 64 * 1024;

export class LateSends {
  readonly #clock: Clock;
  readonly #timers: Timers;
  /** By the socket's inode. `room` is how many more bytes may queue. */
  readonly #queues = new Map<string, { readonly outbox: Outbox; room: number }>();

  constructor(clock: Clock, timers: Timers) {
    this.#clock = clock;
    this.#timers = timers;
  }

  get isEmpty(): boolean {
    return this.#queues.size === 0;
  }

  has(socket: Descriptor): boolean {
    return !this.isEmpty && this.#queues.has(socket.inode);
  }

  /** Sends `bytes` at `end`. The socket must have no late data yet. */
  start(socket: Descriptor, bytes: Buffer, end: number): LateData {
    const { inode } = socket;
    const link = { cutMode: undefined, deliveredBytes: 0 };
    const outbox = new Outbox(socket, link, this.#clock, this.#timers, () => this.#queues.delete(inode));
    this.#queues.set(inode, { outbox, room: MAX_LATE_BYTES - bytes.length });
    return outbox.addLate(bytes, end);
  }

  /** Sends behind the socket's late data, if it has any. Returns the number of bytes accepted, or a negative error number. */
  send(socket: Descriptor, bytes: Buffer): number {
    const queue = this.isEmpty ? undefined : this.#queues.get(socket.inode);
    if (queue !== undefined && (queue.room -= bytes.length) >= 0) {
      queue.outbox.add(bytes, this.#clock.now);
      return bytes.length;
    }
    queue?.outbox.hasten(this.#clock.now);
    queue?.outbox.flush();
    return this.has(socket) ? -errno.EAGAIN : send(socket, bytes);
  }

  /** Returns true if the shutdown will happen behind late data. */
  holdShutdown(socket: Descriptor, how: number): boolean {
    const queue = this.isEmpty ? undefined : this.#queues.get(socket.inode);
    if (queue === undefined) return false;
    queue.outbox.add(how, this.#clock.now);
    // A further write must get the kernel's error.
    queue.room = 0;
    return true;
  }
}
