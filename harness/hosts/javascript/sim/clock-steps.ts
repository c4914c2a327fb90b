/** Lets the nodes' clocks advance with every reading, so that each duration that a node measures comes out longer. Timers keep their times. */
import type { EventQueue } from './event-queue.ts';

/** In ms. A longer lead could expire a lease before its timer renews it. One step must leave room for several more. */
const MAX_LEAD = 1000;
const MAX_STEP = 100;

export class ClockSteps {
  readonly #queue: EventQueue;
  #step = 0;
  #gained = 0;
  /** After the steps, the clocks stand at this virtual time until it has come. */
  #latest = 0;

  constructor(queue: EventQueue) {
    this.#queue = queue;
  }

  /** How far the clocks are ahead of virtual time, in ms. */
  get lead(): number {
    return Math.max(this.#gained, this.#latest - this.#queue.now);
  }

  /** `step` is in ms, and 0 ends the steps. */
  setStep(step: number): void {
    this.#latest = this.#queue.now + this.lead;
    this.#gained = 0;
    this.#step = Math.min(step, MAX_STEP);
  }

  /** Call once for each reading. Returns the lead to add to it. */
  read(): number {
    this.#gained = Math.min(this.#gained + this.#step, MAX_LEAD);
    return this.lead;
  }
}
