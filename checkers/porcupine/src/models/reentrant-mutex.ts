/**
 * A lock that its holder may acquire repeatedly and must release as many times. For an acquire, `{ ok: false }` means
 * that another client held the lock or the hold count was already `most`. For a release, it means that the requester
 * did not hold the lock.
 */
import type { Model } from '../model.ts';
import { holderOf, type Holder, type LockInput } from './holder.ts';
import { describeLocking } from './mutex.ts';
import { partitionByKey, conditionalStep, keyOf, type Answer } from './observe.ts';
import { proven } from './proven.ts';

export interface ReentrantState {
  readonly holder: Holder | null;
  readonly holds: number;
}

const UNLOCKED: ReentrantState = { holder: null, holds: 0 };

/** Creates the model of a lock that its holder may acquire up to `maxHolds` times. */
export function reentrantMutex(maxHolds = Infinity): Model<ReentrantState, LockInput, Answer> {
  return proven({
    name: 'reentrant-mutex',
    init: () => UNLOCKED,
    step(state, input, output) {
      const holder = holderOf(input);
      const isHolder = state.holder === holder;
      switch (input.f) {
        case 'acquire': {
          const isAllowed = state.holder === null || (isHolder && state.holds < maxHolds);
          return conditionalStep(state, { holder, holds: state.holds + 1 }, isAllowed, output);
        }
        case 'release': {
          const left = state.holds === 1 ? UNLOCKED : { holder, holds: state.holds - 1 };
          return conditionalStep(state, left, isHolder, output);
        }
        default:
          throw new TypeError(`a reentrant mutex has no operation ${JSON.stringify(input)}`);
      }
    },
    equal: (a, b) => a.holder === b.holder && a.holds === b.holds,
    hash: ({ holder, holds }) => `${holds} ${holder}`,
    partition: partitionByKey,
    keyOf,
    describeOperation: describeLocking,
    describeState: ({ holder, holds }) =>
      holder === null ? 'free' : `held by ${holder} ${holds === 1 ? 'once' : `${holds} times`}`,
  });
}
