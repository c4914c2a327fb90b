/** The final reads that are still to be invoked, and when a failed or incomplete one is repeated. */
import type { Invocation } from '../../../../systems/contract.ts';
import type { Timeline } from '../../../hosts/timeline.ts';

/** The pause after a failed read, which avoids a busy loop against a system that fails immediately. */
const RETRY_PAUSE_MS = 20;
const FIRST_BACKOFF_MS = 25;
const MAX_PAUSE_MS = 1000;

export class FinalReadQueue {
  readonly #timeline: Timeline;
  readonly #onDue: () => void;
  #dueReads: Invocation[] = [];
  /** The deadline for repeating an incomplete read. */
  #deadline = 0;
  /** The deadline for retrying a failed read, which may be later. */
  #retryDeadline = 0;
  readonly #incompleteCounts = new Map<Invocation, number>();
  #delayedCount = 0;

  /** `onDue` is called when a delayed read becomes due. */
  constructor(timeline: Timeline, onDue: () => void) {
    this.#timeline = timeline;
    this.#onDue = onDue;
  }

  /** Starts a round of reads. Failed reads are retried for at most `limit` ms, and slowly after `timeout` ms. */
  begin(reads: Invocation[], timeout: number, limit: number): void {
    this.#dueReads = reads;
    this.#deadline = this.#timeline.now() + timeout;
    this.#retryDeadline = this.#deadline - timeout + limit;
  }

  /** The reads that wait for a client. After the round, these are the reads that never succeeded. */
  get pendingReads(): readonly Invocation[] {
    return this.#dueReads;
  }

  get hasDelayedReads(): boolean {
    return this.#delayedCount > 0;
  }

  get isExpired(): boolean {
    return this.#timeline.now() >= this.#retryDeadline;
  }

  takeDueRead(): Invocation | undefined {
    return this.#dueReads.shift();
  }

  retryFailed(read: Invocation): void {
    this.#dueReads.push(read);
  }

  /** Returns how long a client waits after a failed read, ms. It need not wait long if no retry follows. */
  pauseAfterFailure(willRetry: boolean): number {
    return willRetry && this.#timeline.now() >= this.#deadline ? MAX_PAUSE_MS : RETRY_PAUSE_MS;
  }

  /** Repeats an incomplete read with exponential backoff, until the deadline. */
  repeatIncomplete(read: Invocation): void {
    const count = this.#incompleteCounts.get(read) ?? 0;
    const wait = Math.min(MAX_PAUSE_MS, FIRST_BACKOFF_MS * 2 ** count);
    if (this.#timeline.now() + wait >= this.#deadline) return;
    this.#incompleteCounts.set(read, count + 1);
    this.#delayedCount++;
    this.#timeline.setTimer(wait, () => {
      this.#delayedCount--;
      this.#dueReads.push(read);
      this.#onDue();
    });
  }
}
