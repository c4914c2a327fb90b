/**
 * Datagrams on their way over a slow link. Each holds a copy of its sender's socket, so that it arrives from the right
 * address. That copy also keeps the port in use after the program has closed the socket or has ended.
 */
import type { Descriptor } from '../descriptors.ts';
import type { Binding } from './bindings.ts';
import type { Timers } from '../timers.ts';

interface DelayedDatagram {
  readonly owner: string;
  readonly port: number;
  /** Sends the datagram, and cancels its timer. */
  deliver(): void;
}

export class DelayedDatagrams {
  readonly #timers: Timers;
  readonly #pendingDatagrams = new Set<DelayedDatagram>();

  constructor(timers: Timers) {
    this.#timers = timers;
  }

  /** Calls `send` with a copy of `socket` at the virtual time `at`. */
  add(
    socket: Descriptor,
    { machine: owner, port }: Binding,
    at: number,
    send: (copy: Descriptor) => void,
  ): void {
    const copy = socket.duplicate();
    const deliver = (): void => {
      cancel();
      this.#pendingDatagrams.delete(datagram);
      send(copy);
      copy.close();
    };
    const datagram = { owner, port, deliver };
    const cancel = this.#timers.set(at, deliver);
    this.#pendingDatagrams.add(datagram);
  }

  /** Call before `owner` binds a socket to `port`. The datagrams from that port arrive early, which frees it. */
  freePort(owner: string, port: number): void {
    for (const datagram of this.#pendingDatagrams)
      if (datagram.owner === owner && datagram.port === port) datagram.deliver();
  }
}
