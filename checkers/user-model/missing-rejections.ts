/** Watches the calls of a user's `step` for results that were meant as rejections, but that the search takes for states. */
import { inspect } from 'node:util';
import { ILLEGAL } from 'porcupine-ts';
import type { Input, Output } from '../linearizable/operations.ts';
import { describeOperation } from './user-model.ts';

export class MissingRejections {
  readonly #initialState: unknown;
  /** The functions for which `step` has returned `ILLEGAL`. */
  readonly #rejectingFunctions = new Set<string>();
  /** By function: the first doubtful result, with its operation. */
  readonly #doubtfulResults = new Map<string, string>();
  #undefinedStateExample: string | undefined;

  constructor(initial: unknown) {
    this.#initialState = initial;
  }

  readonly observe = (state: unknown, input: Input, output: Output | undefined, next: unknown): void => {
    if (next === ILLEGAL) return void this.#rejectingFunctions.add(input.f);
    if (output === undefined || next === state || (next !== undefined && next !== false && next !== null))
      return;
    const describe = (): string => `${inspect(next)} for ${describeOperation(input, output)}`;
    // A model that starts from another value has no use for the state `undefined`, so a `return` is missing.
    if (next === undefined && this.#initialState !== undefined) this.#undefinedStateExample ??= describe();
    // Otherwise the value may be a state: one that was written or read, or an emptied object.
    const isEmptied = next !== undefined && next === this.#initialState;
    const mayBeState = isEmptied || (next !== undefined && (next === input.value || next === output.value));
    if (!mayBeState && output.value !== undefined && !this.#doubtfulResults.has(input.f))
      this.#doubtfulResults.set(input.f, describe());
  };

  /** Describes a result of `step` that should have been `ILLEGAL`. */
  get description(): string | undefined {
    return (
      this.#undefinedStateExample ??
      [...this.#doubtfulResults].find(([f]) => !this.#rejectingFunctions.has(f))?.[1]
    );
  }
}
