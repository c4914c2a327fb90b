/** Paces the wait for nodes to converge. A node that still makes progress gets more time. */
import type { Timeline } from '../../../hosts/timeline.ts';

const FIRST_PAUSE_MS = 100;
const MAX_PAUSE_MS = 1000;
/** Progress extends the wait to at most this many times the limit. */
export const MAX_LIMITS = 5;

export class Patience {
  readonly #timeline: Timeline;
  readonly #limit: number;
  readonly #start: number;
  readonly #changes = new Map<string, { readonly state: string; readonly time: number }>();
  #pause = FIRST_PAUSE_MS;

  /** `limit` is how long a subject may stand still, in ms. */
  constructor(timeline: Timeline, limit: number) {
    this.#timeline = timeline;
    this.#limit = limit;
    this.#start = timeline.now();
  }

  get isExhausted(): boolean {
    return this.#timeline.now() - this.#start >= MAX_LIMITS * this.#limit;
  }

  /** Notes the subject's state, and returns whether it has been the same for the whole limit. */
  isStalled(subject: string, state: unknown): boolean {
    const now = this.#timeline.now();
    const text = JSON.stringify(state);
    if (this.#changes.get(subject)?.state !== text) this.#changes.set(subject, { state: text, time: now });
    return now - this.#changes.get(subject)!.time >= this.#limit;
  }

  async pause(signal: AbortSignal): Promise<void> {
    await this.#timeline.sleepUntil(this.#timeline.now() + this.#pause, signal);
    this.#pause = Math.min(MAX_PAUSE_MS, 2 * this.#pause);
  }
}
