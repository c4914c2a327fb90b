/**
 * A lock that is free or held. For an acquire, `{ ok: false }` means that the lock was held. For a release, it means
 * that the lock was not held (or not held by the requester).
 *
 * `mutex`, like the Knossos model, does not track the holder, so any process may release the lock. In `ownedMutex` only
 * the holder may. In both, an acquire can only change the lock from free to held, so an acquire of unknown outcome
 * either did that or found the lock held.
 */
import type { Model } from '../model.ts';
import { holderOf, type Holder, type LockInput } from './holder.ts';
import {
  partitionByKey,
  conditionalStep,
  describeStep,
  effectOfChange,
  keyOf,
  type Answer,
} from './observe.ts';
import { describeValue } from './value.ts';
import { proven } from './proven.ts';

const UNLOCKED = null;

/** Null if the lock is free. Otherwise the holder, or true if the holder is not tracked. */
export type MutexState = Holder | true | null;

/** Creates the model of a lock with `acquire` and `release`, which any process may release. */
export function mutex(): Model<MutexState, LockInput, Answer> {
  return createLockModel('mutex', () => true);
}

/** Creates the model of a lock that only its holder may release. */
export function ownedMutex(): Model<MutexState, LockInput, Answer> {
  return createLockModel('owned-mutex', holderOf);
}

function createLockModel(
  name: string,
  owner: (input: LockInput) => Holder | true,
): Model<MutexState, LockInput, Answer> {
  const ends = (input: LockInput): readonly [from: MutexState, to: MutexState] => {
    if (input.f === 'acquire') return [UNLOCKED, owner(input)];
    if (input.f === 'release') return [owner(input), UNLOCKED];
    throw new TypeError(`a mutex has no operation ${JSON.stringify(input)}`);
  };
  return proven({
    name,
    init: () => UNLOCKED,
    step(state, input, output) {
      const [from, to] = ends(input);
      return conditionalStep(state, to, state === from, output);
    },
    equal: (a, b) => a === b,
    hash: describeValue,
    partition: partitionByKey,
    keyOf,
    effect: (input, output) => effectOfChange(...ends(input), output),
    describeOperation: (input, output) => describeLocking(input, output),
    describeState: (state) => (state === UNLOCKED ? 'free' : state === true ? 'held' : `held by ${state}`),
  });
}

/** Formats a lock operation, e.g. `acquire by 3 → ok`. */
export function describeLocking(input: LockInput, answer: Answer | undefined): string {
  const { f, key, client, process, value } = input;
  const holder = client ?? process;
  const describedInput = {
    f: holder === undefined ? f : `${f} by ${holder}`,
    ...(key !== undefined && { key }),
  };
  return describeStep(
    { ...describedInput, ...(value !== undefined && value !== null && { value }) },
    answer,
    'refused',
  );
}
