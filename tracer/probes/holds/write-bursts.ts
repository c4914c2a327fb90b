/**
 * Recognizes writes that directly follow each other on a connection. Such a *burst* is late as a whole or not at all, because a
 * reader in the same event loop always gets it in one piece on a real machine, and many tests rely on that.
 */
import { sys } from '../../kernel/libc.ts';
import { readLong } from '../../kernel/memory.ts';
import { MILLISECOND } from '../../world/clock.ts';
import type { Descriptor } from '../../world/descriptors.ts';
import { IPPROTO_TCP } from '../../world/network/sockets.ts';
import { TCP_INFO } from './late-events.ts';

/** The offset of `tcpi_bytes_received`. */
const BYTES_RECEIVED = 128;
const MAX_GAP = MILLISECOND;

export class WriteBursts {
  readonly #lastWrites = new WeakMap<Descriptor, { readonly time: number; readonly received: number }>();
  readonly #info = Buffer.alloc(BYTES_RECEIVED + 8);

  /** Counts a write. Returns whether it is the first after a pause or a reply. */
  startsBurst(socket: Descriptor, time: number): boolean {
    sys.getsockopt(socket.fd, IPPROTO_TCP, TCP_INFO, this.#info, Int32Array.of(this.#info.length));
    const last = this.#lastWrites.get(socket);
    const received = readLong(this.#info, BYTES_RECEIVED);
    this.#lastWrites.set(socket, { time, received });
    return last?.received !== received || time - last.time > MAX_GAP;
  }
}
