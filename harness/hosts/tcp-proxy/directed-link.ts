/** One directed link of the proxy: its cut mode, traffic shape, counters and connections. */
import { reorderDelay, CLIENTS, type CutMode, type Endpoint, type Shape } from '../../../nemesis/host.ts';
import type { DeliveryOutcome } from '../host.ts';
import type { MessageRecorder } from './kept-messages.ts';

/** One direction of a connection, notified when its link changes. */
interface LinkListener {
  modeChanged(): void;
  /** Caps the delivery time of all queued data at `latest`. */
  capDeliveryTime(latest: number): void;
}

/** How long TCP takes to send a lost segment again, ms. */
const RETRANSMISSION_MS = 200;

/** One scheduled delivery of a message. A lost message has no copies; a duplicated one has two. */
export interface ScheduledDelivery {
  readonly dueTime: number;
  /** Whether later messages may overtake this copy. */
  readonly mayBeOvertaken: boolean;
}

export class DirectedLink {
  readonly from: Endpoint;
  readonly to: Endpoint;
  /** One pipe per connection between the two endpoints, regardless of which side connected. */
  readonly pipes = new Set<LinkListener>();
  mode: 'open' | CutMode = 'open';
  shape: Shape | null = null;
  offeredBytes = 0;
  deliveredBytes = 0;
  /** Messages that were lost, duplicated or held back. */
  mangledCount = 0;
  readonly #random: () => number;
  /** Delivery time of the last message. Later messages are never due earlier. */
  #lastDeliveryTime = 0;
  readonly #messageRecorder: MessageRecorder | undefined;
  readonly #linkId: number;

  /** `messageRecorder` records the messages that the link carries. */
  constructor(from: Endpoint, to: Endpoint, random: () => number, messageRecorder?: MessageRecorder) {
    this.from = from;
    this.to = to;
    this.#random = random;
    this.#messageRecorder = messageRecorder;
    this.#linkId = messageRecorder?.registerLink(this) ?? 0;
  }

  /** Records whether complete frames that entered the link at the time `sent` were delivered, cut or lost. */
  recordOutcome(fate: DeliveryOutcome, sent: number, at: number, frames: readonly Buffer[]): void {
    this.#messageRecorder?.record(this.#linkId, fate, sent, at, frames);
  }

  /** Returns the delivery time of a message sent now. */
  deliveryTime(now: number): number {
    if (this.shape !== null) {
      this.#lastDeliveryTime = Math.max(
        this.#lastDeliveryTime,
        now + this.shape.delay + this.#random() * this.shape.jitter,
      );
    }
    return Math.max(this.#lastDeliveryTime, now);
  }

  /** Returns the deliveries of a complete message sent now; empty if the message is lost. */
  scheduleDeliveries(now: number): readonly ScheduledDelivery[] {
    const { loss = 0, duplicate = 0, reorder = 0 } = this.shape ?? {};
    const lost = this.#drawChance(loss);
    // Never duplicate a client request: requests must be delivered at most once.
    const isDuplicated = this.from !== CLIENTS && this.#drawChance(duplicate);
    const isReordered = this.#drawChance(reorder);
    if (lost || isDuplicated || isReordered) this.mangledCount++;
    if (lost) return [];
    const dueTime = this.deliveryTime(now);
    const copy = isReordered
      ? { dueTime: dueTime + reorderDelay(this.#random()), mayBeOvertaken: true }
      : { dueTime, mayBeOvertaken: false };
    return isDuplicated ? [copy, copy] : [copy];
  }

  /** Returns the delivery time of a part of a stream, which loss only delays. */
  segmentDeliveryTime(now: number): number {
    return this.scheduleDeliveries(now)[0]?.dueTime ?? this.deliveryTime(now) + RETRANSMISSION_MS;
  }

  #drawChance(probability: number): boolean {
    return probability > 0 && this.#random() < probability;
  }

  setMode(mode: 'open' | CutMode): void {
    this.mode = mode;
    for (const pipe of [...this.pipes]) pipe.modeChanged();
  }

  /** Sets the traffic shape, and caps the remaining delay of queued data at the new shape's maximum delay. */
  setShape(shape: Shape | null): void {
    this.shape = shape;
    const latest = performance.now() + (shape === null ? 0 : shape.delay + shape.jitter);
    this.#lastDeliveryTime = Math.min(this.#lastDeliveryTime, latest);
    for (const pipe of this.pipes) pipe.capDeliveryTime(latest);
  }
}
