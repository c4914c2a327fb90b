import { expect, test } from 'vitest';
import { isRepeated, suspectTimers } from './suspect-timers.ts';

const timerOf = (number: number, thread: number, time: number) => ({
  number,
  actor: { pid: 1, thread },
  time,
  duration: 1,
});

test('a timeout that one thread sets twice is a suspect both times, beside a thread that wakes all the time', () => {
  const ticks = Array.from({ length: 50 }, (_, index) => timerOf(100 + index, 2, index / 10));
  const suspects = suspectTimers([timerOf(1, 1, 0.5), timerOf(2, 1, 4), ...ticks], [2]);
  expect(suspects.filter(({ actor }) => actor.thread === 1).map(({ number }) => number)).toEqual([1, 2]);
  expect(suspects.slice(0, 2).map(({ number }) => number)).toEqual([110, 1]);
});

test.each([
  ['the same thread and duration', timerOf(3, 1, 2), true],
  ['another thread', timerOf(3, 2, 2), false],
  ['another duration', { ...timerOf(3, 1, 2), duration: 2 }, false],
])('whether a timer counts as repeated if a third has %s', (_, third, expected) => {
  const first = timerOf(1, 1, 0);
  expect(isRepeated(first, [first, timerOf(2, 1, 1), third])).toBe(expected);
});
