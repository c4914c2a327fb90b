import { expect, test } from 'vitest';
import { SlowCalls } from './slow-calls.ts';

/** Returns the total delay of many steps, each of which would be slow if the budget allowed it. */
function delayOfSteps(calls: SlowCalls): number {
  return Array.from({ length: 1000 }, () => calls.drawDelay()).reduce((sum, delay) => sum + delay);
}

test('slow file calls use up their budget, which grows with the uptime', () => {
  let uptime = 0;
  const calls = new SlowCalls({ random: () => 0.05, uptime: () => uptime });

  const atStart = delayOfSteps(calls);
  expect(atStart).toBeGreaterThan(200);
  expect(atStart).toBeLessThanOrEqual(300);
  expect(delayOfSteps(calls)).toBe(0);

  uptime = 10_000;
  expect(delayOfSteps(calls)).toBe(500);
});
