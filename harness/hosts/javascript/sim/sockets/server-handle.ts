/** Takes the place of libuv's TCP handle below a `net.Server`. */
import { AsyncResource } from 'node:async_hooks';
import { errorNumber } from '../../net-internals.ts';
import type { RunningNode } from '../guard.ts';
import { Reference } from '../references.ts';
import type { Endpoint } from '../tcp/endpoint.ts';
import type { Listener } from '../tcp/connection.ts';
import { SocketHandle, writeAddress } from './socket-handle.ts';

export class ServerHandle {
  /** Set by Node.js. */
  onconnection!: (status: number, handle: SocketHandle) => void;
  readonly #node: RunningNode;
  readonly #listener: Listener;
  readonly #reference: Reference;

  constructor(node: RunningNode, address: string, port: number) {
    const handOver = AsyncResource.bind((endpoint: Endpoint): void => {
      if (!node.tcp?.listeners.has(this.#listener)) endpoint.close(true);
      else this.onconnection(0, new SocketHandle(node, endpoint, address.includes(':')));
    });

    this.#node = node;
    this.#reference = new Reference(node);
    this.#listener = {
      node: node.id,
      address,
      port: port || (node.tcp?.freePort(node.id) ?? 1),
      accept: (endpoint) => void node.schedule(0, () => handOver(endpoint)),
    };
  }

  listen(): number {
    const { id, tcp } = this.#node;
    if (tcp === undefined) return 0;
    const { address } = this.#listener;
    if (tcp.nodeAt(address, id) !== id || tcp.isVacated(address)) return errorNumber('EADDRNOTAVAIL');
    if (tcp.listenerAt(this.#listener) !== undefined) return errorNumber('EADDRINUSE');

    tcp.listeners.add(this.#listener);
    this.#reference.isActive = true;
    return 0;
  }

  getsockname(out: object): number {
    return writeAddress(out, this.#listener);
  }

  close(): void {
    this.#node.tcp?.listeners.delete(this.#listener);
    this.#reference.isActive = false;
  }

  ref(): void {
    this.#reference.hasRef = true;
  }

  unref(): void {
    this.#reference.hasRef = false;
  }
}
