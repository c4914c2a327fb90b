/** The waits of trials. Each of them throws `TrialsEnded` once the run has been ended, which unwinds the trial in progress. */
import type { Timeline } from '../../../hosts/timeline.ts';
import { untilAborted } from '../load/final-context.ts';

const SIMULATED_INSTANT_MS = 0.001;

export class TrialsEnded extends Error {}

export class Pacer {
  readonly #timeline: Timeline;
  readonly #signal: AbortSignal;
  readonly #isVirtual: boolean;
  readonly #align: () => void;
  /** The ms between two requests. */
  readonly #interval: number;
  #nextTurn = 0;
  #pause: { readonly over: Promise<void>; readonly end: () => void } | undefined;

  /** `rate` is in requests per second. `align` is called before racers that start together. */
  constructor(
    timeline: Timeline,
    signal: AbortSignal,
    {
      rate,
      isVirtual,
      align,
    }: { readonly rate: number; readonly isVirtual: boolean; readonly align: () => void },
  ) {
    this.#timeline = timeline;
    this.#signal = signal;
    this.#isVirtual = isVirtual;
    this.#align = align;
    this.#interval = 1000 / rate;
  }

  async sleep(ms: number): Promise<void> {
    if (ms > 0) await this.#timeline.sleepUntil(this.#timeline.now() + ms, this.#signal);
    if (this.#signal.aborted) throw new TrialsEnded();
  }

  /** Sends racer 1 `offset` ms after racer 0, or before it if that is negative. */
  async race(offset: number, send: (racer: number) => Promise<void>): Promise<void> {
    await this.awaitTurn(2);
    if (offset === 0) this.#align();

    const [first, second] = offset < 0 ? [1, 0] : [0, 1];
    const later = this.#delayRacer(Math.abs(offset));
    await Promise.all([send(first), later?.then(() => send(second)) ?? send(second)]);
  }

  /** Returns undefined if there is nothing to wait for. A simulation can tell two requests apart only by their times. */
  #delayRacer(ms: number): Promise<void> | undefined {
    if (this.#timeline.isVirtual) return this.sleep(Math.max(ms, SIMULATED_INSTANT_MS));

    // The timers of lockstep have steps of a millisecond, and rounding up would keep short requests from overlapping.
    if (this.#isVirtual) return ms < 1 ? undefined : this.sleep(Math.floor(ms));
    return ms === 0 ? undefined : this.#sleepExactly(ms);
  }

  /** Polls for the last 2 ms, because a real timer has steps of a millisecond and some requests take less than that. */
  async #sleepExactly(ms: number): Promise<void> {
    const end = this.#timeline.now() + ms;
    await this.sleep(ms - 2);
    while (this.#timeline.now() < end)
      await new Promise<void>((resolve) => this.#timeline.setImmediate(resolve));
  }

  /** Waits until the plan's rate allows so many requests. */
  async awaitTurn(count: number): Promise<void> {
    await this.sleep(this.#nextTurn + (count - 1) * this.#interval - this.#timeline.now());
    this.#nextTurn = this.#timeline.now() + this.#interval;
  }

  async unlessEnded<T>(work: Promise<T>): Promise<T> {
    const result = await untilAborted(work, this.#signal, this.#timeline);
    if (this.#signal.aborted) throw new TrialsEnded();
    return result!;
  }

  /** Holds back the next trial. Returns false if nothing has changed. */
  setPaused(isPaused: boolean): boolean {
    if (isPaused === (this.#pause !== undefined)) return false;

    this.#pause?.end();
    let end = (): void => {};
    const over = new Promise<void>((resolve) => (end = resolve));
    this.#pause = isPaused ? { over, end } : undefined;
    return true;
  }

  async awaitResumption(): Promise<void> {
    await (this.#pause === undefined ? this.sleep(0) : this.unlessEnded(this.#pause.over));
  }
}
