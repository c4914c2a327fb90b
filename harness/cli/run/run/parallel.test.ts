import { expect, test } from 'vitest';
import { planFrom, SMALL_PLAN } from '../../../campaign/workers/fixtures/plans.ts';
import { runInParallel } from './parallel.ts';
import { scheduleRuns } from '../../../campaign/runs/turns.ts';

const scheduledRuns = scheduleRuns([{ file: 'p.yaml', plan: planFrom(SMALL_PLAN) }], 4);
const nameOf = ({ round }: { round: number }): string => `run ${round}`;

test('parallel runs respect the job limit, and their outcomes are returned in input order', async () => {
  const ends: (() => void)[] = [];
  let running = 0;
  const done = runInParallel(scheduledRuns, {
    jobs: 2,
    skipReason: () => undefined,
    run: async (turn) => {
      expect(++running).toBeLessThanOrEqual(2);
      await new Promise<void>((end) => ends.push(end));
      running--;
      return nameOf(turn);
    },
    skippedOutcome: (turn) => `not ${nameOf(turn)}`,
  });
  // Finish the runs in reverse order of their start.
  for (let finishedCount = 0; finishedCount < scheduledRuns.length; finishedCount++) {
    await expect.poll(() => ends.length).toBeGreaterThan(0);
    ends.pop()!();
  }
  expect(await done).toEqual(['run 0', 'run 1', 'run 2', 'run 3']);
});

test('whether a queued run starts is decided only when a job becomes free', async () => {
  let finishedCount = 0;
  const outcomes = await runInParallel(scheduledRuns, {
    jobs: 1,
    skipReason: () => (finishedCount >= 2 ? 'no time' : undefined),
    run: async (turn) => {
      finishedCount++;
      return nameOf(turn);
    },
    skippedOutcome: (turn, reason) => `${nameOf(turn)}: ${reason}`,
  });
  expect(outcomes).toEqual(['run 0', 'run 1', 'run 2: no time', 'run 3: no time']);
});
