import { expect, test } from 'vitest';
import { TimeLeft } from './time-left.ts';

test('the estimate falls during a long run, and is withheld instead of rising', () => {
  const timeLeft = new TimeLeft();
  const readings = [
    [0, 0, 10],
    [0.25, 20, 20],
    [0.25, 20, 30],
    [0.5, 55, 55],
    [0.5, 55, 120],
    [0.75, 300, 300],
  ] as const;
  expect(readings.map(([share, at, now]) => timeLeft.estimate(share, at, now))).toEqual([
    Infinity,
    60,
    50,
    50,
    Infinity,
    Infinity,
  ]);
});
