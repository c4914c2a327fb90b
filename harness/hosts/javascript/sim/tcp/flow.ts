/**
 * One direction of a connection. Segments arrive in order, and none is lost while the connection lasts: loss delays them, and a
 * silent partition holds them until it heals, as retransmission would.
 */
import type { Message } from '../../../../../systems/contract.ts';
import type { EventQueue } from '../event-queue.ts';
import type { LinkState, Network } from '../network.ts';

export type Payload = Buffer | 'connect' | 'accept' | 'refuse' | 'end' | 'reset';

export interface Segment {
  readonly payload: Payload;
  readonly sent: number;
  readonly due: number;
  /** What the cluster view shows when the segment arrives or is dropped. */
  readonly messages: readonly Message[] | undefined;
}

export interface FlowOptions {
  readonly queue: EventQueue;
  readonly network: Network;
  /** Undefined within one node, where no fault applies. */
  readonly link: LinkState | undefined;
  readonly onArrival: (segment: Segment) => void;
}

const LOOPBACK_MS = 0.05;
/** What a segment adds to the counters of its link besides its data. */
const HEADER_BYTES = 40;

const sizeOf = (payload: Payload): number =>
  HEADER_BYTES + (typeof payload === 'string' ? 0 : payload.length);

export class Flow {
  readonly link: LinkState | undefined;
  readonly #options: FlowOptions;
  readonly #segments: Segment[] = [];
  /** What has been sent since a fault was aimed at a write, and waits for that fault. */
  #held: Pick<Segment, 'payload' | 'messages'>[] | undefined;
  /** How many bytes of the next write still pass while the flow is held. */
  #passingBytes = 0;
  #isScheduled = false;
  /** Set once nothing arrives any more. Called when a segment begins to wait. */
  #onStuck: (() => void) | undefined;

  constructor(options: FlowOptions) {
    this.link = options.link;
    this.#options = options;
  }

  get isEmpty(): boolean {
    return this.#segments.length === 0;
  }

  get isHeld(): boolean {
    return this.#held !== undefined;
  }

  send(payload: Payload, messages: Segment['messages']): void {
    if (this.#held === undefined) return this.#transmit(payload, messages);
    if (typeof payload === 'string' || this.#passingBytes === 0)
      return void this.#held.push({ payload, messages });

    const passing = payload.subarray(0, this.#passingBytes);
    const rest = payload.subarray(passing.length);
    this.#passingBytes -= passing.length;
    this.#transmit(passing, rest.length === 0 ? messages : undefined);
    if (rest.length > 0) this.#held.push({ payload: rest, messages });
  }

  /** Keeps back what is sent from now on, apart from its first `passingBytes`. */
  hold(passingBytes = 0): void {
    this.#held ??= [];
    this.#passingBytes = passingBytes;
  }

  release(): void {
    const held = this.#held ?? [];
    this.discardHeld();
    for (const { payload, messages } of held) this.send(payload, messages);
  }

  discardHeld(): void {
    this.#held = undefined;
  }

  /** Delivers nothing from now on. Calls `onStuck` as soon as a segment waits. */
  silence(onStuck: () => void): void {
    this.#onStuck = onStuck;
    if (!this.isEmpty) onStuck();
  }

  /** Continues after the link has healed. */
  resume(): void {
    if (!this.isEmpty) this.#scheduleAt(this.#options.queue.now + this.#drawDelay());
  }

  /** Removes and returns the segments that have not arrived. */
  drop(): readonly Segment[] {
    this.release();
    return this.#segments.splice(0);
  }

  #transmit(payload: Payload, messages: Segment['messages']): void {
    const { queue, link } = this.#options;
    if (link !== undefined) link.offeredBytes += sizeOf(payload);

    const due = queue.now + this.#drawDelay();
    if (this.#segments.push({ payload, sent: queue.now, due, messages }) === 1) this.#onStuck?.();
    this.#scheduleAt(due);
  }

  #drawDelay(): number {
    return this.link === undefined ? LOOPBACK_MS : this.#options.network.drawSegmentDelay(this.link);
  }

  #scheduleAt(time: number): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.#options.queue.scheduleAt(time, this.link?.name ?? 'loopback', this.#deliver);
  }

  readonly #deliver = (): void => {
    const { queue, link, onArrival } = this.#options;
    this.#isScheduled = false;
    if (link?.cutMode !== undefined || this.#onStuck !== undefined) return;

    while (!this.isEmpty && this.#segments[0]!.due <= queue.now) {
      const segment = this.#segments.shift()!;
      if (link !== undefined) link.deliveredBytes += sizeOf(segment.payload);
      onArrival(segment);
    }
    if (!this.isEmpty) this.#scheduleAt(this.#segments[0]!.due);
  };
}
