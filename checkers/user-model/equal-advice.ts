/** Tells the author of a model without `equal` that it would help, as soon as the search grows long. */
import { adviceOnEqual, type Model } from 'porcupine-ts';

/** A search that recognizes its states rarely needs more steps, including its explanation. */
const BASE_STEPS = 200_000;
const STEPS_PER_OPERATION = 200;

export class EqualAdvice {
  readonly #model: Pick<Model, 'name' | 'equal'>;
  #stepsUntilWarning: number;
  #lastState: unknown;

  constructor(model: Pick<Model, 'name' | 'equal'>, operations: number) {
    this.#model = model;
    this.#stepsUntilWarning = BASE_STEPS + STEPS_PER_OPERATION * Math.ceil(operations);
  }

  get text(): string | undefined {
    return this.#model.equal ? undefined : adviceOnEqual(this.#lastState);
  }

  observeStep(state: unknown): void {
    this.#lastState = state;
    if (--this.#stepsUntilWarning !== 0) return;
    const { text } = this;
    // The search blocks the event loop, so `process.emitWarning` would print only after the timeout.
    if (text !== undefined) console.warn(`the check of your model "${this.#model.name}" is slow; ${text}`);
  }
}
