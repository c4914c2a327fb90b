import { expect, test } from 'vitest';
import type { Thread } from '../../world/thread.ts';
import type { World } from '../../world/world.ts';
import { canAnotherRun } from './other-threads.ts';

test.each([
  ["a server's second thread", { isDriver: false, number: 2 }, true],
  ["the driver's main thread, which has the clients", { isDriver: true, number: 1 }, true],
  ["a thread of the driver's runtime, which a replay would not repeat", { isDriver: true, number: 2 }, false],
])('a timer of %s', (_, fields, isCounted) => {
  const held = { process: {} } as Thread;
  const other = { ...fields, process: {}, wait: {}, deadline: 5 };
  const world = { threads: { allThreads: [held, other] }, timers: { nextDeadline: Infinity } };

  expect(canAnotherRun(world as unknown as World, held, 10)).toBe(isCounted);
  expect(canAnotherRun(world as unknown as World, held, 4)).toBe(false);
});
