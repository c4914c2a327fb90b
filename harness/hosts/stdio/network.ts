/**
 * Delivers each message to its `dest`, subject to the state of the link. Messages to and from clients have no latency and are
 * lost only through a fault.
 */
import {
  CLIENTS,
  type CutMode,
  type Endpoint,
  type LinkCounters,
  type Link as Ends,
  type Shape,
} from '../../../nemesis/host.ts';
import { jsonText } from '../../../history/numbers.ts';
import type { Branching } from '../../../nemesis/branching.ts';
import { subSeed } from '../../../nemesis/random.ts';
import type { NodeId } from '../../../systems/contract.ts';
import type { DeliveryOutcome } from '../host.ts';
import { uniformRandom } from '../../../platform/os/random.ts';
import { EventQueue } from '../javascript/sim/event-queue.ts';
import { CLERKS_PROCESS } from './labrpc.ts';
import { Link } from './link.ts';
import type { Message } from './message.ts';
import { PERFECT_NETWORK, type NetworkSettings } from './settings.ts';

/** Receives a message and its text. Returns false if the receiver is down. */
export type DeliverMessage = (message: Message, line: string) => boolean;

/** The client that sends `init` and `topology`. */
export const INIT_CLIENT = 'c0';

export interface NetworkOptions {
  readonly nodes: readonly NodeId[];
  readonly settings: NetworkSettings;
  readonly seed: number;
  readonly branching?: Branching | undefined;
  /** Returns the current time in ms. */
  readonly now: () => number;
  /** Schedules a delivery at `time`, ms. By default the network uses real timers. */
  readonly schedule?: ((time: number, arrive: () => void) => void) | undefined;
  /** Returns whether messages from or to `name` bypass `schedule`. */
  readonly isDeliveredAtOnce?: ((name: string) => boolean) | undefined;
  /** Returns the time in ms beyond which the fault `delay` does not delay a message. Defaults to no limit. */
  readonly longestDelay?: ((message: Message) => number) | undefined;
  /** Called for each message that is sent. */
  readonly onSend?: ((line: string) => void) | undefined;
  /** Called when a message is delivered or finally lost. Times are in ms. */
  readonly onFate?:
    | ((fate: DeliveryOutcome, sent: number, at: number, message: Message, line: string) => void)
    | undefined;
}

export interface MessageCounts {
  /** The number of messages between nodes and services, including lost ones. */
  readonly messages: number;
  readonly types: { readonly [type: string]: number };
}

export class Network {
  readonly #options: NetworkOptions;
  readonly #nodes: ReadonlySet<string>;
  readonly #inboxes = new Map<string, DeliverMessage>();
  readonly #links = new Map<Endpoint, Map<Endpoint, Link>>();
  readonly #countsByType = new Map<string, number>();
  readonly #inFlight = new EventQueue();
  #settings: NetworkSettings;
  #timer: NodeJS.Timeout | undefined;
  #timerDeadline = Infinity;

  constructor(options: NetworkOptions) {
    this.#options = options;
    this.#settings = options.settings;
    this.#nodes = new Set(options.nodes);
  }

  /** Routes messages for `name` to `inbox`. */
  attach(name: string, inbox: DeliverMessage): void {
    this.#inboxes.set(name, inbox);
  }

  detach(name: string): void {
    this.#inboxes.delete(name);
  }

  /** Returns whether a node, service or client has this name. */
  hasEndpoint(name: string): boolean {
    return this.#nodes.has(name) || this.#inboxes.has(name);
  }

  send(message: Message, line = jsonText(message)): void {
    const { src, dest, body } = message;
    const isNear =
      (src !== CLERKS_PROCESS && this.#isClient(src)) || (dest !== CLERKS_PROCESS && this.#isClient(dest));
    if (!isNear) {
      const type = typeof body['type'] === 'string' ? body['type'] : '';
      this.#countsByType.set(type, (this.#countsByType.get(type) ?? 0) + 1);
    }
    this.#options.onSend?.(line);
    const link = this.#linkBetween(src, dest);
    link.offeredBytes += line.length;
    const sent = this.#options.now();
    const { schedule, isDeliveredAtOnce } = this.#options;
    if (schedule !== undefined && (isDeliveredAtOnce?.(src) === true || isDeliveredAtOnce?.(dest) === true))
      return this.#onArrival(link, sent, message, line);
    const delays = link.drawDeliveryDelays(
      isNear ? PERFECT_NETWORK : this.#settings,
      this.#options.longestDelay?.(message),
    );
    if (delays.length === 0) this.#options.onFate?.('lost', sent, sent, message, line);
    for (const delay of delays) {
      const arrive = (): void => this.#onArrival(link, sent, message, line);
      if (schedule !== undefined) schedule(sent + delay, arrive);
      else if (delay === 0) arrive();
      else this.#scheduleArrival(sent + delay, arrive);
    }
  }

  /** Delivers a message from the host after `delay` ms. It crosses no link and is not recorded. */
  notify(message: Message, delay: number): void {
    const { now, schedule = this.#scheduleArrival.bind(this) } = this.#options;
    schedule(now() + delay, () => this.#inboxes.get(message.dest)?.(message, jsonText(message)));
  }

  cut(links: readonly Ends[], mode: CutMode): void {
    for (const { from, to } of links) this.#linkBetween(from, to).mode = mode;
  }

  heal(links: readonly Ends[]): void {
    for (const { from, to } of links) {
      const link = this.#linkBetween(from, to);
      link.mode = 'open';
      for (const arrive of link.heldDeliveries.splice(0)) arrive();
    }
  }

  shape(links: readonly Ends[], shape: Shape | null): void {
    for (const { from, to } of links) this.#linkBetween(from, to).shape = shape;
  }

  counters(links: readonly Ends[]): readonly LinkCounters[] {
    return links.map(({ from, to }) => {
      const { offeredBytes, deliveredBytes, mangledCount } = this.#linkBetween(from, to);
      return { offered: offeredBytes, delivered: deliveredBytes, mangled: mangledCount };
    });
  }

  /** Stops random loss, duplication and reordering. */
  stopBackgroundFaults(): void {
    const { latency, spread } = this.#settings;
    this.#settings = { ...PERFECT_NETWORK, latency, spread };
  }

  get traffic(): MessageCounts {
    const types = Object.fromEntries(this.#countsByType);
    return { messages: [...this.#countsByType.values()].reduce((sum, count) => sum + count, 0), types };
  }

  close(): void {
    clearTimeout(this.#timer);
    this.#inboxes.clear();
  }

  #onArrival(link: Link, sent: number, message: Message, line: string): void {
    if (link.mode === 'stall') {
      link.heldDeliveries.push(() => this.#onArrival(link, sent, message, line));
      return;
    }
    const isCut = link.mode !== 'open';
    // Read the time before delivering, because a built-in service responds during the delivery.
    const at = this.#options.now();
    const isTaken = !isCut && this.#inboxes.get(message.dest)?.(message, line) === true;
    if (isTaken) link.deliveredBytes += line.length;
    this.#options.onFate?.(isCut ? 'cut' : isTaken ? 'ok' : 'down', sent, at, message, line);
  }

  #scheduleArrival(time: number, arrive: () => void): void {
    this.#inFlight.scheduleAt(time, '', arrive);
    if (time < this.#timerDeadline) this.#wakeAt(time);
  }

  #wakeAt(time: number): void {
    const { now } = this.#options;
    this.#timerDeadline = time;
    clearTimeout(this.#timer);
    this.#timer = setTimeout(
      () => {
        this.#timerDeadline = Infinity;
        while (this.#inFlight.step(now()));
        const { nextDueTime } = this.#inFlight;
        if (nextDueTime !== undefined) this.#wakeAt(nextDueTime);
      },
      Math.max(0, Math.ceil(time - now())),
    );
  }

  #isClient(name: string): boolean {
    return name.startsWith('c') && !this.#nodes.has(name);
  }

  #linkBetween(src: string, dest: string): Link {
    const from = this.#isClient(src) ? CLIENTS : src;
    const to = this.#isClient(dest) ? CLIENTS : dest;
    const row = this.#links.getOrInsertComputed(from, () => new Map());
    const link = row.getOrInsertComputed(
      to,
      () =>
        new Link(uniformRandom(subSeed(this.#options.seed, `link/${from}/${to}`), this.#options.branching)),
    );
    return link;
  }
}
