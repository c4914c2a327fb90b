/**
 * Verifies that a level holds by replaying an order of begins and commits on a simple database. Uses only the recording, and
 * none of the indexes or deductions that produced the order.
 */
import { FAILED, OK, type Recording } from '../recording.ts';
import type { OrderConstraint } from './constraints.ts';

/**
 * `events` has `2 * transaction` for a begin and `2 * transaction + 1` for a commit. Returns whether each transaction reads
 * its snapshot, no two writers of a key overlap, and `order` is respected. The reads of `ignoredReaders` may return anything.
 */
export function isValidExecution(
  recording: Recording,
  events: Iterable<number>,
  order: OrderConstraint,
  ignoredReaders?: ReadonlySet<number>,
): boolean {
  const {
    length,
    keys,
    outcomes,
    begins,
    ends,
    processes,
    committedTransactions,
    reads,
    firstSteps,
    stepKeys,
    stepValues,
  } = recording;
  const values = Int32Array.from(keys, ({ initial }) => initial);
  const writtenAt = new Int32Array(keys.length);
  const ownWriter = new Int32Array(keys.length).fill(-1);
  const ownValues = new Int32Array(keys.length);
  const beganAt = new Int32Array(length);
  const isCommitted = new Uint8Array(length);
  const previous = new Int32Array(length).fill(-1);
  const latest = new Map<number, number>();
  for (let one = 0; order === 'session' && one < length; one++) {
    previous[one] = latest.get(processes.at(one)) ?? -1;
    if (outcomes.at(one) === OK) latest.set(processes.at(one), one);
  }
  let now = 0;
  // The number of transactions, in the order in which they ended, that have all committed.
  let settled = 0;

  const begin = (one: number): boolean => {
    if (beganAt[one] !== 0 || outcomes.at(one) === FAILED) return false;
    beganAt[one] = now;
    if (previous[one]! >= 0 && isCommitted[previous[one]!] === 0) return false;
    if (
      order === 'time' &&
      settled < committedTransactions.length &&
      ends.at(committedTransactions.at(settled)) < begins.at(one)
    )
      return false;
    for (let step = firstSteps.at(one); stepKeys.at(step) >= 0; step++) {
      const key = stepKeys.at(step);
      const value = stepValues.at(step);
      if (value >= 0) {
        ownWriter[key] = one;
        ownValues[key] = recording.canonicalElement(value);
      } else if (
        reads.at(-1 - value) - 1 !== (ownWriter[key] === one ? ownValues : values)[key] &&
        !ignoredReaders?.has(one)
      )
        return false;
    }
    return true;
  };
  const commit = (one: number): boolean => {
    if (beganAt[one] === 0 || isCommitted[one] === 1) return false;
    isCommitted[one] = 1;
    while (settled < committedTransactions.length && isCommitted[committedTransactions.at(settled)] === 1)
      settled++;
    for (let step = firstSteps.at(one); stepKeys.at(step) >= 0; step++) {
      const key = stepKeys.at(step);
      if (stepValues.at(step) < 0) continue;
      if (writtenAt[key]! > beganAt[one]! && writtenAt[key] !== now) return false;
      writtenAt[key] = now;
      values[key] = recording.canonicalElement(stepValues.at(step));
    }
    return true;
  };

  for (const event of events) {
    now++;
    if (!((event & 1) === 0 ? begin(event >> 1) : commit(event >> 1))) return false;
  }
  return settled === committedTransactions.length;
}
