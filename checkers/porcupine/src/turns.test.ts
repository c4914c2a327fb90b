import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { Budget } from './budget.ts';
import { decideInTimeSlices } from './turns.ts';

beforeEach(() => void vi.useFakeTimers({ toFake: ['performance'] }));
afterEach(() => void vi.useRealTimers());

/** Returns which partitions are decided within `timeout`, if each needs the given number of ms. */
function decidedPartitions(needs: readonly number[], timeout: number): number[] {
  const decided: number[] = [];
  decideInTimeSlices([...needs.keys()], new Budget({ timeout }), (part, share) => {
    const isEnough = needs[part]! <= share.remainingMs;
    vi.advanceTimersByTime(isEnough ? needs[part]! : share.remainingMs);
    if (!isEnough) return 'late';
    decided.push(part);
    return 'decided';
  });
  return decided.sort((a, b) => a - b);
}

const shortDurations = (count: number): number[] => Array.from({ length: count }, () => 0.25);

test.each<readonly [string, readonly number[], number]>([
  ['thousands of quick partitions', shortDurations(4000), 2000],
  ['one partition needs almost all the time', [...shortDurations(1000), 1200], 2000],
  ['some partitions need a hundred times their share', [...shortDurations(1000), 100, 100, 100, 100], 2000],
  ['the first partition needs more than its share', [600, ...shortDurations(100)], 1000],
])('every partition of a history is decided within the timeout: %s', (_, needs, timeout) => {
  expect(decidedPartitions(needs, timeout)).toEqual([...needs.keys()]);
});

test('history partitions that are too hard to decide do not block the verdicts of others', () => {
  const hopeless = Array.from({ length: 1500 }, () => Infinity);
  expect(decidedPartitions([...hopeless, ...shortDurations(500)], 2000)).toEqual(
    Array.from({ length: 500 }, (_, i) => 1500 + i),
  );
});

test('the linearizability check stops at the deadline, after every history partition has had some search time', () => {
  const turns = new Set<number>();
  const budget = new Budget({ timeout: 10 });
  decideInTimeSlices([0, 1, 2], budget, (part, share) => {
    turns.add(part);
    vi.advanceTimersByTime(share.remainingMs + 1);
    return 'late';
  });
  expect([...turns]).toEqual([0, 1, 2]);
  expect(budget.isPastDeadline).toBe(true);
});
