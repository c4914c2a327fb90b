/** Tells the author of a model without `equal` that it would help, as soon as the search grows long. */
import { adviceOnEqual, type Model } from 'porcupine-ts';

/** A search that recognizes its states rarely needs more steps, including its explanation. */
const BASE_STEPS = 200_000;
const STEPS_PER_OPERATION = 200;

export class EqualAdvice {
  readonly #model: Pick<Model, 'name' | 'equal'>;
  #stepsUntilWarning = BASE_STEPS;
  #lastState: unknown;

  constructor(model: Pick<Model, 'name' | 'equal'>) {
    this.#model = model;
  }

  get text(): string | undefined {
    return this.#model.equal ? undefined : adviceOnEqual(this.#lastState);
  }

  countOperation(): void {
    this.#stepsUntilWarning += STEPS_PER_OPERATION;
  }

  observeStep(state: unknown): void {
    this.#lastState = state;
    if (--this.#stepsUntilWarning !== 0) return;
    const { text } = this;
    // The search blocks the event loop, so `process.emitWarning` would print only after the timeout.
    if (text !== undefined) console.warn(`the check of your model "${this.#model.name}" is slow; ${text}`);
  }
}
