/**
 * Finds system calls that may have used a descriptor after its number was closed and reused. Such a race can be lost in
 * nearly every schedule, so that neither a hold nor a decisive step is near it.
 */
import type { Operation, SharedObject } from '../../../tracer/index.ts';
import { actorKey, isBy } from './operations.ts';
import { callName, errorOf, hasFailed } from './system-calls.ts';

export interface Reuse {
  /** The first use of the new descriptor. */
  readonly opening: Operation;
  /** Another thread's first use of it. That thread has used the number before, or such calls also find it closed. */
  readonly staleUse: Operation;
  readonly object: SharedObject;
}

interface NumberState {
  /** Undefined while the number is closed. */
  opening: Operation | undefined;
  wasClosed: boolean;
  /** By thread or goroutine: the call that opened the file behind this number when that thread last used it. */
  readonly lastUsed: Map<string, Operation>;
}

const findsClosed = (operation: Operation): boolean => errorOf(operation) === 'EBADF';

/**
 * Returns the latest first, because a change at an earlier one can also remove the failure by shifting the schedule. If
 * there are more than `limit`, keeps the calls that have succeeded soonest after the opening.
 */
export function findReuses(calls: readonly Operation[], limit: number): Reuse[] {
  const states = new Map<string, NumberState>();
  const reuses: Reuse[] = [];
  const carelessCalls = new Set(calls.filter(findsClosed).map(callName));
  for (const operation of calls.filter((one) => !findsClosed(one))) {
    for (const object of operation.objects.filter(({ kind }) => kind === 'descriptor')) {
      const state: NumberState = states.get(object.key) ?? {
        opening: undefined,
        wasClosed: false,
        lastUsed: new Map(),
      };
      states.set(object.key, state);
      const opening = (state.opening ??= operation);
      const earlier = state.lastUsed.get(actorKey(operation.actor));
      const isSuspect = earlier !== undefined || (state.wasClosed && carelessCalls.has(callName(operation)));
      if (isSuspect && earlier !== opening && !isBy(opening.actor)(operation))
        reuses.push({ opening, staleUse: operation, object });
      state.lastUsed.set(actorKey(operation.actor), opening);
      if (callName(operation) === 'close') {
        state.opening = undefined;
        state.wasClosed = true;
      }
    }
  }
  const distance = ({ opening, staleUse }: Reuse): number => staleUse.step - opening.step;
  return reuses
    .sort(
      (a, b) => Number(hasFailed(a.staleUse)) - Number(hasFailed(b.staleUse)) || distance(a) - distance(b),
    )
    .slice(0, limit)
    .sort((a, b) => b.staleUse.step - a.staleUse.step);
}
