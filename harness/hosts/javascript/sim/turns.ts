/**
 * Runs the code of asynchronous nodes. A *turn* is one call of a node's handler together with all the ticks and promise
 * continuations that follow from it. The node owns the thread for its whole turn, so everything that runs then is its own.
 *
 * Node.js drains those callbacks, and reports unhandled rejections, between any two `setImmediate` callbacks. Each such callback
 * therefore runs at most one event, and then begins at most one turn.
 */
import type { EventQueue } from './event-queue.ts';
import { leaveNode } from './guard.ts';
import type { VirtualTimeline } from './timeline.ts';

/** Immediates that are queued together run without a pass through the event loop, which would cost more than most events. */
const BATCH_SIZE = 128;

export class Turns {
  readonly #waiting: (() => void)[] = [];
  #nextWaiting = 0;
  #notifications: (() => void)[] = [];

  /** Queues a turn for the current instant. `begin` must call `enterNode` before any code of the node. */
  add(begin: () => void): void {
    this.#waiting.push(begin);
  }

  /** Calls the harness when the current turn is over, so that its promises do not continue as the node. */
  afterTurn(notify: () => void): void {
    this.#notifications.push(notify);
  }

  /** Advances virtual time. Resolves or rejects as `work` does, and throws if the time passes `limit` ms. */
  async drive<T>(queue: EventQueue, timeline: VirtualTimeline, limit: number, work: Promise<T>): Promise<T> {
    let isDone = false;
    const done = (): void => void (isDone = true);
    work.then(done, done);

    // The promises of the harness must continue before the next turn or event.
    const mustDrain = (): boolean =>
      timeline.consumeSettledFlag() ||
      timeline.hold !== undefined ||
      isDone ||
      this.#notifications.length > 0;
    const step = (): void => {
      this.#endTurn();
      if (mustDrain() || this.#beginTurn()) return;
      if (!queue.step(limit))
        throw new Error(`the simulation did not end within ${limit / 1000} s of virtual time`);
      if (!mustDrain()) this.#beginTurn();
    };
    while (!isDone) {
      while (timeline.hold !== undefined) await timeline.hold;
      await this.#runBatch(step);
    }
    return work;
  }

  /** The last callback only ends the turn, so that real input and output never run as a node. */
  #runBatch(step: () => void): Promise<void> {
    return new Promise((resolve, reject) => {
      let hasFailed = false;
      const attempt = (action: () => unknown): void => {
        try {
          if (!hasFailed) action();
        } catch (error) {
          hasFailed = true;
          reject(error);
        }
      };
      for (let count = 1; count < BATCH_SIZE; count++) setImmediate(attempt, step);
      setImmediate(attempt, () => (this.#endTurn(), resolve()));
    });
  }

  #beginTurn(): boolean {
    const begin = this.#waiting[this.#nextWaiting];
    if (begin === undefined) return false;

    if (++this.#nextWaiting === this.#waiting.length) this.#nextWaiting = this.#waiting.length = 0;
    begin();
    return true;
  }

  #endTurn(): void {
    leaveNode();
    if (this.#notifications.length === 0) return;
    const notifications = this.#notifications;
    this.#notifications = [];
    for (const notify of notifications) notify();
  }
}
