import { expect, onTestFinished, test } from 'vitest';
import { ProcessorClaim } from './processor.ts';

test.runIf(process.platform === 'linux').each([
  { when: 'it waits for a busy processor and another is free', cpuMs: 1000, idle: [0, 1], moves: true },
  { when: 'it has its processor to itself', cpuMs: 1900, idle: [0, 1], moves: false },
  { when: 'all processors are busy', cpuMs: 1000, idle: [0, 0.25], moves: false },
  { when: 'it waits for something other than its processor', cpuMs: 1000, idle: [0.75, 1], moves: false },
])('whether a tracer moves when $when: $moves', async ({ cpuMs, idle, moves }) => {
  const claim = await ProcessorClaim.acquire();
  onTestFinished(() => claim.release());
  const first = claim.cpu;
  claim.addRun(2000, cpuMs);
  await claim.moveIfCrowded(() => Promise.resolve(new Map(idle.map((share, nth) => [first + nth, share]))));
  expect(claim.cpu).toBe(moves ? first + 1 : first);
});
