/** Chooses the operations that a reader needs besides the two of a swap: what each side did before and after. */
import type { Operation, SharedObject } from '../../../tracer/index.ts';
import { conflictOf, isBy, uses } from './operations.ts';
import type { Pair } from './refusals.ts';

/** How many operations of one thread count as near the swap. */
const NEARBY = 400;
const MAX_REVERSED_CALLS = 8;

export interface Related {
  /** The data that the race is about, if the swapped operations only take its lock. */
  readonly data?: SharedObject | undefined;
  readonly operations: readonly Operation[];
}

const isPlain = ({ kind }: Operation): boolean => kind === 'read' || kind === 'write';
const changes =
  (object: SharedObject) =>
  (operation: Operation): boolean =>
    !operation.isReadOnly && uses(object)(operation);

/** `log` has the failing order. It lacks `late` if the run ended first. `isLock` says whether both operations take a lock. */
export function relatedOperations(
  log: readonly Operation[],
  early: Operation,
  late: Operation,
  isLock: boolean,
): Related {
  const earlyAt = log.indexOf(early);
  const lateAt = log.includes(late) ? log.indexOf(late) : log.length;
  const isEarlySide = isBy(early.actor);
  const isLateSide = isBy(late.actor);
  const lateBefore = log.slice(0, earlyAt).filter(isLateSide);
  const earlyAfter = log.slice(earlyAt + 1, lateAt).filter(isEarlySide);
  const earlySince = (operation: Operation): Operation[] =>
    log.slice(log.indexOf(operation), lateAt).filter(isEarlySide);
  const shared = conflictOf(early, late);

  /** The late side's last use, and what the early side made of the object since. */
  const historyOf = (object: SharedObject, use: Operation): (Operation | undefined)[] => {
    const last = lateBefore.findLast(uses(object));
    const opening = last && object.kind === 'descriptor' ? earlySince(last).find(uses(object)) : undefined;
    return [last, opening, use.isReadOnly ? earlyAfter.find(changes(object)) : undefined];
  };
  /** The late side's last operation on another object that the early side then used. */
  const lastConflict = (isWanted: (operation: Operation, other: Operation) => boolean): Operation[] => {
    const others = [
      ...log.slice(0, earlyAt).filter(isEarlySide).slice(-NEARBY),
      early,
      ...earlyAfter.slice(0, NEARBY),
    ];
    for (const operation of lateBefore.slice(-NEARBY).reverse()) {
      if (shared !== undefined && uses(shared)(operation)) continue;
      const other = others.find(
        (one) => one.step > operation.step && conflictOf(operation, one) && isWanted(operation, one),
      );
      if (other !== undefined) return [operation, other];
    }
    return [];
  };
  const found = (operations: readonly (Operation | undefined)[], data?: SharedObject): Related => ({
    data,
    operations: operations.filter((operation) => operation !== undefined),
  });

  if (isLock && shared !== undefined) {
    const sides = [earlyAfter, log.slice(lateAt + 1).filter(isLateSide)] as const;
    const guarded = guardedConflict(criticalSection(sides[0], shared), criticalSection(sides[1], shared));
    if (guarded !== undefined)
      return found([...guarded.pair, ...historyOf(guarded.data, guarded.pair[0])], guarded.data);
    // The late side's previous critical section, from its lock to its unlock.
    if (earlyAfter.some(changes(shared)))
      return found(lateBefore.slice(-NEARBY).filter(changes(shared)).slice(-2));
    // A deadlock: the early side has not released the lock, and waits for another.
    const takenBefore = (operation: Operation): Operation | undefined =>
      isPlain(operation)
        ? undefined
        : lateBefore.slice(-NEARBY).findLast((other) => !isPlain(other) && conflictOf(other, operation));
    const waiting = earlyAfter.slice(0, NEARBY).findLast(takenBefore);
    return found(waiting === undefined ? [] : [takenBefore(waiting), waiting]);
  }
  // The end of a process only cuts a failure short. What matters is the state that was torn down before it.
  if (late.call?.startsWith('exit_group') === true) {
    const isTornDown = (write: Operation, read: Operation): boolean =>
      write.kind === 'write' && read.kind === 'read' && write.step === lateBefore.at(-1)!.step;
    const teardown = lastConflict(isTornDown);
    if (teardown.length > 0) return found(teardown, conflictOf(teardown[0]!, teardown[1]!));
  }
  const history = shared === undefined ? [] : historyOf(shared, early);
  if (history[0] !== undefined) return found(history);
  // What both sides write is more often a counter or a lock than the state that one of them relied on.
  const isWrittenByOne = (one: Operation, other: Operation): boolean => {
    const isChange = changes(conflictOf(one, other)!);
    return other === early || !(lateBefore.slice(-NEARBY).some(isChange) && earlySince(one).some(isChange));
  };
  // Anything older may be ordinary set-up.
  const [first, other] = lastConflict(isWrittenByOne);
  const isRecent =
    first !== undefined &&
    lateBefore.slice(lateBefore.indexOf(first) + 1).filter(({ objects }) => objects.length > 0).length <= 3;
  return found([...history, ...(isRecent || other === early ? [first, other] : [])]);
}

/**
 * Returns the calls after the swap in which the late side uses an object before the early side does. A thread that reads a
 * flag before another sets it is usually harmless. It loses a wakeup only if the other also signals before it waits.
 */
export function callsInReverse(
  log: readonly Operation[],
  early: Operation,
  late: Operation,
): readonly Pair[] {
  const after = log.includes(late)
    ? log.slice(log.indexOf(late) + 1).filter(({ kind }) => kind === 'call')
    : [];
  return after
    .filter(isBy(late.actor))
    .slice(0, MAX_REVERSED_CALLS)
    .flatMap((first): Pair[] => {
      const second = after
        .slice(after.indexOf(first))
        .find((other) => isBy(early.actor)(other) && conflictOf(first, other));
      return second === undefined ? [] : [[first, second]];
    });
}

/** `operations` follow the one that takes `lock`. */
function criticalSection(operations: readonly Operation[], lock: SharedObject): Operation[] {
  const end = operations.findIndex(changes(lock));
  return operations
    .slice(0, end < 0 ? NEARBY : Math.min(end, NEARBY))
    .filter((one) => isPlain(one) && !uses(lock)(one));
}

/** Prefers data that one section only reads, because the order of two increments does not matter. */
function guardedConflict(
  one: readonly Operation[],
  other: readonly Operation[],
): { readonly data: SharedObject; readonly pair: readonly [Operation, Operation] } | undefined {
  const conflicts = one.flatMap((first) => {
    const second = other.find((operation) => conflictOf(first, operation));
    return second === undefined ? [] : [{ data: conflictOf(first, second)!, pair: [first, second] as const }];
  });
  const isOnlyData = new Set(conflicts.map(({ data }) => data.key)).size === 1;
  return conflicts.find(({ data }) => isOnlyData || !one.some(changes(data)) || !other.some(changes(data)));
}
