/**
 * The simulated network: one link per directed pair of nodes, and one in each direction between the clients and each
 * node. Messages are copied when sent. Their latency comes from the link's random stream, whose first draw sets the
 * link's length. They arrive in order, unless loss, duplication or reordering is configured.
 *
 * Cuts apply on arrival: `stall` holds messages until the link is healed, like TCP retransmission, while the other
 * modes drop them. Only TCP (`tcp/`) has ports.
 */
import type { Branching } from '../../../../nemesis/branching.ts';
import { CLIENTS, type CutMode, type Link, type LinkCounters, type Shape } from '../../../../nemesis/host.ts';
import { linkKey, LinkTable } from '../../../../nemesis/link-table.ts';
import type { Message } from '../../../../systems/contract.ts';
import { createRandomDraw, type RandomDraw, type TraceListener } from './draws.ts';
import type { SimEvent } from './event.ts';
import type { EventQueue } from './event-queue.ts';
import { serialise, type SerialisedMessage } from './serialise.ts';
import { HEALTHY_SETTINGS, type NetworkSettings } from './settings.ts';

/** Maximum bytes held by a stalled link, and maximum messages in flight per link. The excess is dropped. */
const MAX_STALLED_BYTES = 64 * 1024 * 1024;
const MAX_MESSAGES_IN_FLIGHT = 100_000;
/** Fraction of the latency range that the shortest link uses. The longest link uses the whole range. */
const MIN_LATENCY_FRACTION = 0.2;
const INSTANT_MS = 0.01;
/** The gap between requests that arrive together. Without it, a server that makes IDs from its clock would give them the same ID. */
const ALIGNED_GAP_MS = 2 ** -9;
/** Without `reorderDelay`: the longest further delay of a reordered message, as a multiple of the maximum latency. */
const REORDER_DELAY_FACTOR = 4;
/** TCP sends a lost segment again after these times, in ms. The last attempt always succeeds. */
const RETRANSMISSION_MS = [200, 400, 800, 1600];

/** Delivers a message to its receiver. */
export type DeliverMessage<Given> = (json: Message, argument: Given) => void;

/** A message in flight. Doubles as its own arrival event, to save an allocation per message. */
export interface MessageInFlight extends SimEvent {
  readonly message: SerialisedMessage;
  readonly deliver: DeliverMessage<unknown>;
  /** Argument for `deliver`. Storing it is cheaper than allocating a closure. */
  readonly receiver: unknown;
  /** Send time in ms, set only if there is a listener. `client` names the client involved, if any. */
  readonly sent: number;
  readonly client: string | undefined;
}

/** Called with a message's fate, before the receiver gets the message. */
export type FateCallback = (fate: 'ok' | 'cut' | 'lost', link: Link, parcel: MessageInFlight) => void;

/** A class, so that all instances share one shape from the start. These fields are accessed for every message. */
export class LinkState implements Link {
  readonly from: Link['from'];
  readonly to: Link['to'];
  readonly name: string;
  readonly draw: RandomDraw;
  /** Fraction of the latency range that this link uses. */
  readonly latencyFraction: number;
  cutMode: CutMode | undefined = undefined;
  shape: Shape | undefined = undefined;
  /** Arrival time of the last in-order message. */
  lastArrivalTime = 0;
  readonly heldMessages: MessageInFlight[] = [];
  heldBytes = 0;
  inFlightCount = 0;
  offeredBytes = 0;
  deliveredBytes = 0;
  mangledCount = 0;

  /** The ports of a link share its random stream and its length. */
  constructor(link: Link, draw: RandomDraw, whole?: LinkState) {
    this.from = link.from;
    this.to = link.to;
    this.name = whole?.name ?? linkKey(link);
    this.draw = draw;
    this.latencyFraction =
      whole?.latencyFraction ?? MIN_LATENCY_FRACTION + (1 - MIN_LATENCY_FRACTION) * draw('length');
  }
}

export class Network {
  hasBackgroundFaults = true;
  /** The size of all that the nodes have sent to each other. */
  sentBytes = 0;
  readonly #queue: EventQueue;
  #settings: NetworkSettings;
  #alignment = { sentUntil: -1, due: 0 };
  readonly links: readonly Link[];
  readonly #links: LinkTable<LinkState>;
  /**
   * Hook for tests that drive a simulation manually. Intercepts each arriving message, which the test can deliver with
   * `deliverUnlessCut` immediately, later or never.
   */
  interceptArrival: ((link: LinkState, parcel: MessageInFlight) => void) | undefined;
  listener: FateCallback | undefined;
  /** Stalled messages that have not been delivered. Tracked only for the listener. */
  readonly #stalledMessages = new Map<MessageInFlight, Link>();

  constructor(
    queue: EventQueue,
    settings: NetworkSettings,
    links: readonly Link[],
    seed: number,
    trace: TraceListener | undefined,
    branching?: Branching,
  ) {
    this.#queue = queue;
    this.#settings = settings;
    this.links = links;
    let isComplete = false;
    this.#links = new LinkTable((link, whole) => {
      if (isComplete && whole === undefined) throw new Error(`no link ${linkKey(link)}`);
      return new LinkState(
        link,
        whole?.draw ?? createRandomDraw(seed, linkKey(link), trace, branching),
        whole,
      );
    });
    for (const link of links) this.#links.get(link);
    isComplete = true;
  }

  /** Returns a link's state, which callers may cache. Throws if the link does not exist. */
  link(from: string, to: string, port?: number): LinkState {
    return this.#links.get(port === undefined ? { from, to } : { from, to, port });
  }

  /** Sends a message and calls `deliver` per delivery. `isAtMostOnce` prevents duplicates; `client` is for the listener. */
  send<Given>(
    link: LinkState,
    message: SerialisedMessage,
    isAtMostOnce: boolean,
    deliver: DeliverMessage<Given>,
    argument?: Given,
    client?: string,
  ): void {
    link.offeredBytes += message.size;
    const { loss, duplicate, reorder } = this.#settings;
    const { shape } = link;
    const sent = this.listener === undefined ? 0 : this.#queue.now;
    const parcel = this.#createMessage(
      link,
      message,
      deliver as DeliverMessage<unknown>,
      argument,
      sent,
      client,
    );
    if (shape === undefined && loss + duplicate + reorder === 0) return this.#dispatch(link, parcel, false);
    if (this.#drawChance(link, 'loss', loss, shape?.loss)) {
      this.listener?.('lost', link, parcel);
      return;
    }
    this.#dispatch(link, parcel, this.#drawChance(link, 'reorder', reorder, shape?.reorder));
    if (!isAtMostOnce && this.#drawChance(link, 'duplicate', duplicate, shape?.duplicate)) {
      const copy = serialise(message.json);
      this.#dispatch(link, this.#createMessage(link, copy, parcel.deliver, argument, sent, client), true);
    }
  }

  /** Returns how long a segment of a connection takes. TCP turns loss and reordering into delay, and drops duplicates. */
  drawSegmentDelay(link: LinkState): number {
    const { now } = this.#queue;
    if (link.from === CLIENTS && now <= this.#alignment.sentUntil)
      return (this.#alignment.due += ALIGNED_GAP_MS) - now;

    const { loss, reorder } = this.#settings;
    const { shape } = link;
    this.#drawChance(link, 'duplicate', 0, shape?.duplicate);

    let delay = this.#drawLatency(link, this.#drawChance(link, 'reorder', reorder, shape?.reorder));
    for (const timeout of RETRANSMISSION_MS) {
      if (!this.#drawChance(link, 'loss', loss, shape?.loss)) break;
      delay += timeout;
    }
    return delay;
  }

  /** Delivers a message that has reached the end of its link, unless the link is cut. */
  deliverUnlessCut(link: LinkState, parcel: MessageInFlight): void {
    const { json, size } = parcel.message;
    if (link.cutMode !== undefined) {
      if (link.cutMode !== 'stall' || link.heldBytes + size > MAX_STALLED_BYTES) {
        this.listener?.('cut', link, parcel);
        return;
      }
      if (this.listener !== undefined) this.#stalledMessages.set(parcel, link);
      link.heldMessages.push(parcel);
      link.heldBytes += size;
      return;
    }
    link.deliveredBytes += size;
    if (this.listener !== undefined) {
      this.#stalledMessages.delete(parcel);
      this.listener('ok', link, parcel);
    }
    parcel.deliver(json, parcel.receiver);
  }

  cut(links: readonly Link[], mode: CutMode): void {
    this.#links.change(links, { cutMode: mode });
  }

  heal(links: readonly Link[]): void {
    this.#links.change(links, { cutMode: undefined });
    for (const link of links.map((one) => this.#links.get(one))) {
      const heldMessages = link.heldMessages.splice(0);
      link.heldBytes = 0;
      // Resend the held messages in order, before any new message.
      for (const parcel of heldMessages) this.#dispatch(link, parcel, false);
    }
  }

  /** Reports all messages that are still stalled as cut. */
  close(): void {
    for (const [parcel, link] of this.#stalledMessages) this.listener?.('cut', link, parcel);
  }

  shape(links: readonly Link[], shape: Shape | null): void {
    this.#links.change(links, { shape: shape ?? undefined });
  }

  get hasAlignedClients(): boolean {
    return this.#alignment.sentUntil >= 0;
  }

  /** Makes what the clients send within the next instant arrive within microseconds. */
  alignClients(): void {
    const { now } = this.#queue;
    this.#alignment = { sentUntil: now + INSTANT_MS, due: now + INSTANT_MS + this.#settings.latency.min };
  }

  /** Removes background network faults, because recovery is only checked on a healthy network. */
  stopBackgroundFaults(): void {
    this.hasBackgroundFaults = false;
    const { latency, reorderDelay } = this.#settings;
    this.#settings = {
      ...HEALTHY_SETTINGS,
      reorderDelay,
      latency: latency.max <= HEALTHY_SETTINGS.latency.max ? latency : HEALTHY_SETTINGS.latency,
    };
  }

  counters(links: readonly Link[]): readonly LinkCounters[] {
    return this.#links.counters(links);
  }

  #dispatch(link: LinkState, parcel: MessageInFlight, outOfOrder: boolean): void {
    if (link.inFlightCount >= MAX_MESSAGES_IN_FLIGHT) return;
    link.inFlightCount++;
    const time = this.#queue.now + this.#drawLatency(link, outOfOrder);
    if (!outOfOrder) link.lastArrivalTime = Math.max(link.lastArrivalTime, time);
    parcel.callback = this.#onArrival as NonNullable<SimEvent['callback']>;
    this.#queue.scheduleEvent(outOfOrder ? time : link.lastArrivalTime, parcel);
  }

  #createMessage(
    link: LinkState,
    message: SerialisedMessage,
    deliver: DeliverMessage<unknown>,
    receiver: unknown,
    sent: number,
    client: string | undefined,
  ): MessageInFlight {
    const { name: label } = link;
    const secondArg: unknown = undefined;
    const parcel = {
      label,
      callback: undefined,
      firstArg: link,
      secondArg,
      time: NaN,
      next: undefined,
      previous: undefined,
      message,
      deliver,
      receiver,
      sent,
      client,
    };
    parcel.secondArg = parcel;
    return parcel;
  }

  /** Shared by all messages, to avoid a closure for each. */
  readonly #onArrival = (link: LinkState, parcel: MessageInFlight): void => {
    link.inFlightCount--;
    if (this.interceptArrival === undefined) this.deliverUnlessCut(link, parcel);
    else this.interceptArrival(link, parcel);
  };

  /** Returns a latency near the minimum, with a tail up to the maximum (the cube of a uniform draw). */
  #drawLatency(link: LinkState, outOfOrder: boolean): number {
    const { min, max } = this.#settings.latency;
    const tail = link.draw('latency');
    let latency = min + (max - min) * link.latencyFraction * tail * tail * tail;
    if (outOfOrder) latency += this.#drawReorderDelay(link);
    const { shape } = link;
    if (shape !== undefined) {
      latency += shape.delay;
      if (shape.jitter > 0) latency += shape.jitter * link.draw('jitter');
    }
    return latency;
  }

  #drawReorderDelay(link: LinkState): number {
    const { latency, reorderDelay } = this.#settings;
    const { min, max } = reorderDelay ?? { min: 0, max: REORDER_DELAY_FACTOR * latency.max };
    return min + link.draw('held back') * (max - min);
  }

  /**
   * Decides at random whether a message is lost, duplicated or reordered, given the background probability (`baseProbability`)
   * and that of a fault (`shaped`). Draws no random number if both are 0.
   */
  #drawChance(
    link: LinkState,
    purpose: string,
    baseProbability: number,
    shaped: number | undefined,
  ): boolean {
    const chance = shaped === undefined ? baseProbability : 1 - (1 - baseProbability) * (1 - shaped);
    if (chance <= 0 || link.draw(purpose) >= chance) return false;
    // Count the message as affected by a fault only while a fault shapes the link.
    if (shaped !== undefined) link.mangledCount++;
    return true;
  }
}
