/** A directed link that delays, drops, duplicates or reorders packets. Queues packets by delivery time. */
import { LATE_DELAY_MS, type Endpoint, type Shape } from '../../../../nemesis/host.ts';
import { DirectedLink } from '../../tcp-proxy/directed-link.ts';
import { setTimer } from '../../../../platform/os/timer.ts';

/** The offset of the protocol in an IPv4 header, and its value for UDP. */
const IP_PROTOCOL = { offset: 9, udp: 17 } as const;

interface DelayedPacket {
  readonly packet: Uint8Array;
  dueTime: number;
}

export class PacketLink {
  readonly #link: DirectedLink;
  readonly #deliver: (packet: Uint8Array) => void;
  readonly #queue: DelayedPacket[] = [];
  #lateCount = 0;
  #cancelTimer: (() => void) | undefined;

  constructor(from: Endpoint, to: Endpoint, deliver: (packet: Uint8Array) => void) {
    this.#link = new DirectedLink(from, to, Math.random);
    this.#deliver = deliver;
    this.#link.pipes.add({
      modeChanged: () => undefined, // this link is shaped but never cut
      capDeliveryTime: (latest) => {
        for (const waiting of this.#queue) waiting.dueTime = Math.min(waiting.dueTime, latest);
        this.#release();
      },
    });
  }

  /** The number of packets that were lost, duplicated, reordered or late. */
  get mangledCount(): number {
    return this.#link.mangledCount + this.#lateCount;
  }

  shape(shape: Shape | null): void {
    this.#link.setShape(shape);
  }

  enqueue(packet: Uint8Array): void {
    if (packet[IP_PROTOCOL.offset] === IP_PROTOCOL.udp && Math.random() < (this.#link.shape?.late ?? 0)) {
      const { min, max } = LATE_DELAY_MS;
      this.#lateCount++;
      // Outside the queue, which the end of the shaping would empty.
      setTimer(min + Math.random() * (max - min), () => this.#deliver(packet));
      return;
    }
    for (const { dueTime } of this.#link.scheduleDeliveries(performance.now())) {
      const next = this.#queue.findLastIndex((waiting) => waiting.dueTime <= dueTime) + 1;
      this.#queue.splice(next, 0, { packet, dueTime });
    }
    this.#release();
  }

  #release(): void {
    const now = performance.now();
    const later = this.#queue.findIndex(({ dueTime }) => dueTime > now);
    const ready = this.#queue.splice(0, later < 0 ? this.#queue.length : later);
    for (const { packet } of ready) this.#deliver(packet);
    this.#cancelTimer?.();
    const [next] = this.#queue;
    this.#cancelTimer = next && setTimer(next.dueTime - now, () => this.#release());
  }
}
