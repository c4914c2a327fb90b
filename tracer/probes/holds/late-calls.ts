/**
 * Makes a file call or the data of a TCP write late, when `LateEvents` chooses it.
 *
 * A program with an event loop runs all its own code on one thread, so holding threads changes nothing. Its races are between
 * callbacks: it starts two reads of files, or sends two requests, and assumes that the first finishes first. For a file call,
 * the pool thread that makes it is held. For a write, the thread continues, and the data reaches the socket later.
 */
import type { Hold, LateEvent } from '../../client/settings/holds.ts';
import type { Clock } from '../../world/clock.ts';
import type { Descriptor } from '../../world/descriptors.ts';
import type { Network } from '../../world/network/network.ts';
import type { LateData } from '../../world/network/outbox.ts';
import type { Thread } from '../../world/thread.ts';
import { acceptsData, nameOfFileCall, nameOfSend, UNSPLIT_BYTES, type LateEvents } from './late-events.ts';
import { WriteBursts } from './write-bursts.ts';

/** Late events share the scope, the limits and the log of the holds of threads. */
export interface HoldControl {
  includes(thread: Thread): boolean;
  mayHold(thread: Thread): boolean;
  /** Returns whether the hold has begun. With `holdData`, the data waits instead of the thread. */
  start(thread: Thread, hold: Hold, holdData?: (end: number) => LateData): boolean;
}

interface LateCallsWorld {
  readonly clock: Clock;
  readonly network: Network;
}

export class LateCalls {
  readonly #world: LateCallsWorld;
  readonly #events: LateEvents;
  readonly #control: HoldControl;
  readonly #tracesNodes: boolean;
  readonly #writeBursts = new WriteBursts();

  constructor(world: LateCallsWorld, events: LateEvents, control: HoldControl, isForNodes: boolean) {
    this.#world = world;
    this.#events = events;
    this.#control = control;
    this.#tracesNodes = isForNodes;
  }

  /** Call when a thread has reached a system call. Returns whether it was parked. */
  holdBeforeCall(thread: Thread): boolean {
    const name = this.#events.includes('file') ? nameOfFileCall(thread) : undefined;
    const hold = name === undefined ? undefined : this.#onEvent(thread, 'file', name);
    return hold !== undefined && this.#control.start(thread, hold);
  }

  /** Whether a write may be late, or may have to queue behind late data. */
  get delaysSends(): boolean {
    return (
      this.#events.includes('send') ||
      this.#events.includes('split') ||
      !this.#world.network.lateSends.isEmpty
    );
  }

  /** Call before a write to a stream. Returns true if the bytes were taken, to be delivered late. */
  sendLate(thread: Thread, socket: Descriptor, bytes: Buffer): boolean {
    const { network, clock } = this.#world;
    const name =
      this.delaysSends && !thread.isDriver ? nameOfSend(network, thread, socket, bytes) : undefined;
    if (name === undefined) return false;
    this.#events.countSend();
    const mayBeLate = this.#tracesNodes || this.#writeBursts.startsBurst(socket, clock.now);
    const whole = mayBeLate ? this.#onEvent(thread, 'send', name) : undefined;
    const split = bytes.length > UNSPLIT_BYTES ? this.#onEvent(thread, 'split', name) : undefined;
    const [hold, promptBytes] =
      split === undefined ? [whole, 0] : [split, Math.max(UNSPLIT_BYTES, bytes.length >> 1)];
    return (
      hold !== undefined &&
      acceptsData(socket) &&
      this.#control.start(thread, hold, (end) => network.sendLate(socket, bytes, promptBytes, end))
    );
  }

  #onEvent(thread: Thread, at: LateEvent, name: string): Hold | undefined {
    if (!this.#control.includes(thread)) return undefined;
    const hold = this.#events.onEvent(at, name, this.#tracesNodes ? thread.process.group.name : undefined);
    return this.#control.mayHold(thread) ? hold : undefined;
  }
}
