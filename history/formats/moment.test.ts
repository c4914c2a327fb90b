import { expect, test } from 'vitest';
import { TimestampConverter } from './moment.ts';

test.each([
  ['Unix seconds whose first is whole', 0.5, 0.5e9],
  ['nanoseconds since the start', 500, 1_799_093_500],
])('times of about 1.8 billion may be %s', (_, gap, expected) => {
  expect(new TimestampConverter(1_799_093_000, gap).sinceStart(1_799_093_000 + gap)).toBe(expected);
});
