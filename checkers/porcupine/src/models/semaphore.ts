/**
 * A semaphore. `acquire` and `release` take `value` permits, by default 1. Holders are not tracked, but no more permits
 * can be released than are currently acquired. For an acquire, `{ ok: false }` means that too few permits were
 * available. For a release, it means that too few were acquired.
 */
import type { Model } from '../model.ts';
import { partitionByKey, conditionalStep, describeStep, keyOf, type Answer } from './observe.ts';
import { proven } from './proven.ts';

export interface SemaphoreInput {
  readonly f: 'acquire' | 'release';
  readonly key?: string;
  readonly value?: number | null;
}

/** Creates the model of a semaphore with `acquire` and `release`. The state is the number of available permits. */
export function semaphore(permits: number): Model<number, SemaphoreInput, Answer> {
  if (!isCount(permits)) throw new TypeError(`a semaphore requires a number of permits, not ${permits}`);
  return proven({
    name: 'semaphore',
    init: () => permits,
    step(state, input, output) {
      const count = input.value ?? 1;
      if (!isCount(count)) throw new TypeError(`a semaphore has no operation ${JSON.stringify(input)}`);
      switch (input.f) {
        case 'acquire':
          return conditionalStep(state, state - count, state >= count, output);
        case 'release':
          return conditionalStep(state, state + count, state + count <= permits, output);
        default:
          throw new TypeError(`a semaphore has no operation ${JSON.stringify(input)}`);
      }
    },
    equal: (a, b) => a === b,
    hash: (state) => state,
    partition: partitionByKey,
    keyOf,
    describeOperation: ({ value, ...input }, output) =>
      describeStep(typeof value === 'number' ? { ...input, value } : input, output, 'refused'),
    describeState: (state) => `${state} left`,
  });
}

function isCount(value: number): boolean {
  return Number.isSafeInteger(value) && value > 0;
}
