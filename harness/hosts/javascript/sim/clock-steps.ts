/** Lets the nodes' clocks advance with every reading, so that each duration that a node measures comes out longer. Timers keep their times. */
import type { EventQueue } from './event-queue.ts';

/** A handler may read the clock in a loop, and its lead must stay short enough to wait for. */
const MAX_STEPS = 256;

export class ClockSteps {
  readonly #queue: EventQueue;
  #step = 0;
  #stepsLeft = 0;
  /** The clocks stand at this virtual time until it has come. */
  #latest = 0;

  constructor(queue: EventQueue) {
    this.#queue = queue;
  }

  /** How far the clocks are ahead of virtual time, in ms. */
  get lead(): number {
    return Math.max(0, this.#latest - this.#queue.now);
  }

  /** `step` is in ms, and 0 ends the steps. */
  setStep(step: number): void {
    this.#step = step;
    this.#stepsLeft = step === 0 ? 0 : MAX_STEPS;
  }

  /** Call once for each reading. Returns the lead to add to it. */
  read(): number {
    if (this.#stepsLeft > 0) {
      this.#stepsLeft--;
      this.#latest = this.#queue.now + this.lead + this.#step;
    }
    return this.lead;
  }
}
