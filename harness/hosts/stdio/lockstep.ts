/**
 * Runs nodes in lockstep, so that the same seed gives the same run. Messages are delivered one at a time, in virtual
 * time. Before the next event, the receiving node must be idle, and its output is sent in a deterministic order.
 *
 * Nodes' own timers use real time, which virtual time ignores until the final heal. After that, virtual time runs no
 * faster than real time, so that nodes can retransmit lost messages before the final check.
 */
import { setImmediate as turn, setTimeout as sleep } from 'node:timers/promises';
import { formatMilliseconds } from '../../../platform/text/text.ts';
import { SetupError } from '../../../platform/node/setup-error.ts';
import { EventQueue } from '../javascript/sim/event-queue.ts';
import { VirtualTimeline } from '../javascript/sim/timeline.ts';
import type { Message } from './message.ts';

/** A process that computes after receiving a line. */
export interface Worker {
  /** Returns whether the worker is idle or has ended. */
  isIdle(): Promise<boolean>;
}

interface ReceivedMessage {
  readonly from: string;
  readonly message: Message;
  readonly line: string;
}

/** Maximum time to wait for busy workers, in ms. */
const TIMEOUT_MS = 10_000;
/** Real-time limit of a run: `least` ms plus `times` the elapsed virtual time. */
const REAL_TIME_LIMIT = { least: 60_000, times: 20 } as const;
/**
 * Maximum lag behind real time, in ms, before all due events run in one batch. Nodes with timers can send messages
 * faster than they can be delivered one by one.
 */
const MAX_LAG_MS = 1000;

export class Lockstep {
  readonly queue = new EventQueue();
  readonly timeline = new VirtualTimeline(this.queue);
  /** Returns virtual time as ms since 1970. */
  readonly wallTime = (): number => this.#startTime + this.queue.now;
  readonly #startTime = Date.now();
  readonly #pendingWork = new Set<Promise<unknown>>();
  readonly #wokenWorkers = new Set<Worker>();
  #receivedMessages: ReceivedMessage[] = [];
  #wakeMessageWaiter = (): void => undefined;
  /** Real and virtual time at which pacing began, in ms. */
  #pacingStart: { readonly realTime: number; readonly virtualTime: number } | undefined;
  #routeMessage: (receivedMessage: ReceivedMessage) => void = () => undefined;

  /** Sets the callback that routes the nodes' messages. */
  setRouter(carry: (receivedMessage: ReceivedMessage) => void): void {
    this.#routeMessage = carry;
  }

  /** Marks a worker as busy. No event runs until it is idle. */
  markBusy(worker: Worker): void {
    this.#wokenWorkers.add(worker);
  }

  receive(from: string, message: Message, line: string): void {
    this.#receivedMessages.push({ from, message, line });
    this.#wakeMessageWaiter();
  }

  /** Suspends events until `work`, which takes real time, has settled. */
  suspendDuring<T>(work: Promise<T>): Promise<T> {
    this.#pendingWork.add(work);
    const onSettled = (): void => void this.#pendingWork.delete(work);
    work.then(onSettled, onSettled);
    return work;
  }

  /** From now on virtual time is no faster than real time. */
  limitToRealTime(): void {
    this.#pacingStart ??= { realTime: performance.now(), virtualTime: this.queue.now };
  }

  /** Advances virtual time until `work` settles, up to `limit` ms. */
  async runUntilSettled<T>(limit: number, work: Promise<T>): Promise<T> {
    const end = { reached: false };
    const done = (): void => void (end.reached = true);
    work.then(done, done);
    const start = performance.now();
    for (;;) {
      await this.#waitUntilIdle();
      if (end.reached) return work;
      const elapsedMs = performance.now() - start;
      if (elapsedMs > REAL_TIME_LIMIT.least + REAL_TIME_LIMIT.times * this.queue.now)
        throw new SetupError(slowRunError(this.queue.now, elapsedMs));
      const timeUntilDue = this.#timeUntilDue;
      if (timeUntilDue > 0) {
        await this.#waitForMessage(timeUntilDue);
        continue;
      }
      if (!this.queue.step(limit))
        throw new Error(`the run did not end within ${limit / 1000} s of virtual time`);
      if (timeUntilDue < -MAX_LAG_MS)
        while (!this.timeline.consumeSettledFlag() && this.#timeUntilDue < 0 && this.queue.step(limit));
    }
  }

  async #waitUntilIdle(): Promise<void> {
    // Wait one event loop turn, so that input for nodes is written and promises have settled.
    await turn();
    while (this.#pendingWork.size > 0) {
      await Promise.allSettled(this.#pendingWork);
      await turn();
    }
    if (this.#wokenWorkers.size === 0 && this.#receivedMessages.length === 0) return;
    const deadline = performance.now() + TIMEOUT_MS;
    for (const worker of this.#wokenWorkers) while (!(await worker.isIdle()) && performance.now() < deadline);
    this.#wokenWorkers.clear();
    for (let known = -1; known < this.#receivedMessages.length;) {
      known = this.#receivedMessages.length;
      await turn();
      await turn();
    }
    // Sort, because nodes and their threads may have written in any order.
    const receivedMessages = this.#receivedMessages.sort(
      (a, b) => compareStrings(a.from, b.from) || compareStrings(a.message.dest, b.message.dest),
    );
    this.#receivedMessages = [];
    for (const one of receivedMessages) this.#routeMessage(one);
  }

  /** Real time until the next event is due, in ms; negative if late. 0 if not pacing or there is no event. */
  get #timeUntilDue(): number {
    const { nextDueTime } = this.queue;
    if (this.#pacingStart === undefined || nextDueTime === undefined) return 0;
    const { realTime, virtualTime } = this.#pacingStart;
    return nextDueTime - virtualTime - (performance.now() - realTime);
  }

  /** Waits for `timeoutMs` ms, or until a node sends a message. */
  async #waitForMessage(timeoutMs: number): Promise<void> {
    const waiting = new AbortController();
    this.#wakeMessageWaiter = () => waiting.abort();
    await sleep(timeoutMs, undefined, { signal: waiting.signal }).catch(() => undefined);
    this.#wakeMessageWaiter = () => undefined;
  }
}

/** Returns the error for a slow run. Timers that fire before a reply can arrive cause retries, slowing it further. */
function slowRunError(virtual: number, real: number): string {
  return `${formatMilliseconds(virtual)} of the run took ${formatMilliseconds(real)} in lockstep; at that speed, nodes with their own timers send more and more retries. Lower the rate, or run it without lockstep`;
}

function compareStrings(one: string, other: string): number {
  return one < other ? -1 : one > other ? 1 : 0;
}
