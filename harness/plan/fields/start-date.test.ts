import { expect, test } from 'vitest';
import { fixStartDate, parseStartDate } from './start-date.ts';

test('today is on the same day, at most an hour ahead, and never at a round time', () => {
  for (let minute = 0; minute < 24 * 60; minute++) {
    const now = new Date(2031, 11, 31, 0, minute);
    const start = new Date(parseStartDate('today', now)! * 1000);
    const ahead = (start.getTime() - now.getTime()) / 60_000;
    expect(start.getDate()).toBe(31);
    expect(start.getMinutes() % 5).not.toBe(0);
    expect(ahead).toBeLessThan(60);
    expect(ahead).toBeGreaterThan(minute > 23 * 60 + 53 ? -7 : 0);
  }
});

test.for([
  ['2031-03-12', '2031-03-12T10:37:19Z'],
  ['2031-03-12 08:00', '2031-03-12T08:00:00Z'],
  ['2031-03-12T08:00:01+09:00', '2031-03-11T23:00:01Z'],
] as const)('%s means %s', ([text, moment]) => expect(fixStartDate(text)).toBe(moment));

test.for(['2031-02-30', '2031-13-01', '12/03/2031', '1969-01-01', '2031-03-12T25:00', ''])(
  '%j is refused',
  (text) => expect(parseStartDate(text)).toBeUndefined(),
);
