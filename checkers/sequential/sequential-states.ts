/** Numbers the states of a model. Two states share a number exactly if the model considers them equal. */
import { hashOfContent, sameContent, type Model } from 'porcupine-ts';

export class StateInterner {
  readonly #states: unknown[] = [];
  readonly #numbersByHash = new Map<unknown, number[]>();
  readonly #model: Model;

  constructor(model: Model) {
    this.#model = model;
  }

  intern(state: unknown): number {
    const { hash, equal } = this.#model;
    const areEqual = equal ?? sameContent;
    // A model with `equal` but no `hash` uses a single bucket.
    const place = hash ? hash(state) : equal ? 0 : hashOfContent(state);
    const bucket = this.#numbersByHash.getOrInsert(place, []);
    const existing = bucket.find((number) => areEqual(this.#states[number], state));
    if (existing !== undefined) return existing;
    const number = this.#states.push(state) - 1;
    bucket.push(number);
    return number;
  }

  getState(number: number): unknown {
    return this.#states[number];
  }
}
