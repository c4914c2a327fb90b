import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { Budget, OutOfBudget } from './budget.ts';
import { checkOperations } from './check.ts';
import { kv } from './models/kv.ts';
import { decideInTimeSlices, type TimeSliceOutcome } from './turns.ts';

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

test.each<[outcomes: TimeSliceOutcome[], order: string]>([
  [['late', 'late', 'enough'], 'aba'],
  [['late', 'late', 'late'], 'ababa'],
  [['decided', 'late'], 'abb'],
])('after the outcomes %j, two partitions have had the turns %s', (outcomes, order) => {
  const turns: string[] = [];
  decideInTimeSlices(
    ['a', 'b'],
    new Budget({ timeout: 100 }),
    (part) => outcomes[turns.push(part) - 1] ?? 'decided',
  );
  expect(turns.join('')).toBe(order);
});

test('a budget allows exactly its work, memory and time, until its limits are disabled', () => {
  const budget = new Budget({ timeout: 10, memory: 100 });
  const part = budget.subBudgetByWork(512);
  part.spend(512);
  // Work is charged in batches of 512 units.
  part.spend(511);
  expect(() => part.tick()).toThrow(OutOfBudget);
  expect(() => part.spend(512)).toThrow(OutOfBudget);
  budget.checkMemory(100);
  expect(() => budget.checkMemory(101)).toThrow(OutOfBudget);
  vi.advanceTimersByTime(10);
  expect(budget.isPastDeadline).toBe(true);
  budget.checkLimits();
  vi.advanceTimersByTime(1);
  expect(() => budget.checkLimits()).toThrow(OutOfBudget);
  budget.disableLimits();
  budget.checkLimits();
});

test.each([
  ['a', 'valid'],
  ['b', 'invalid'],
])('a partition that reads %s and outlasts its first turn is found %s in a later one', (value, verdict) => {
  const operations = [
    ...Array.from({ length: 600 }, () => ({ input: { f: 'put', value: 'a' } as const, output: {} })),
    { input: { f: 'get' } as const, output: { value } },
  ].flatMap((one, at) =>
    ['x', 'y'].map((key, process) => ({
      ...one,
      id: 2 * at + process,
      process,
      input: { ...one.input, key },
      call: 2 * at,
      return: 2 * at + 1,
    })),
  );
  const model = kv();
  let isFirst = true;
  const step: typeof model.step = (...values) => {
    if (isFirst) vi.advanceTimersByTime(30);
    isFirst = false;
    return model.step(...values);
  };
  const { partitions } = checkOperations({ ...model, step }, operations, {
    algorithm: 'general',
    timeout: 100,
    longest: false,
  });
  expect(partitions).toMatchObject([{ verdict }, { verdict }]);
});
