import { expect, test } from 'vitest';
import type { Hold } from '../../../tracer/index.ts';
import { fewestHolds } from './fewest-holds.ts';

const holds = Array.from({ length: 40 }, (_, at): Hold => ({ binary: 'b', at, from: 0, pass: 1, for: 8 }));
const shrink = (fails: (list: readonly Hold[]) => boolean) =>
  fewestHolds(holds, async (list) => (fails(list) ? list : undefined));

test('shrinking keeps only the holds that a failure needs, each at about the shortest duration that works', async () => {
  const has = (list: readonly Hold[], at: number, minDuration: number): boolean =>
    list.some((hold) => hold.at === at && hold.for >= minDuration);
  expect(await shrink((list) => has(list, 3, 0) && has(list, 17, 1))).toMatchObject([
    { at: 3, for: 0.05 },
    { at: 17, for: 1.6 },
  ]);
});

test('shrinking removes all holds if the failure needs none', async () =>
  expect(await shrink(() => true)).toEqual([]));

test('shrinking replaces holds that only shift the timing by one delay at another execution of the racy instruction', async () => {
  const fails = (list: readonly Hold[]): boolean =>
    list.some(({ at, pass }) => at === 30 && (pass === 9 || (pass === 1 && list.length >= 12)));
  expect(await shrink(fails)).toMatchObject([{ at: 30, pass: 9 }]);
});
