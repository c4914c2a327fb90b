import { setImmediate } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { findBoundary } from '../shrink/boundary.ts';
import { ddmin } from '../shrink/ddmin.ts';
import { ParallelRuns } from './parallel-runs.ts';

async function afterRuns(jobs: number, ...durations: readonly number[]): Promise<ParallelRuns> {
  let now = 0;
  const runs = new ParallelRuns(jobs, () => now);
  for (const duration of durations) await runs.measure(async () => (now += duration));
  return runs;
}

/** Returns the result of a search, and how many times it has waited for runs. */
async function searchWith<Question, Result>(
  jobs: number,
  search: (ask: (question: Question) => Promise<boolean>) => Promise<Result>,
  answerOf: (question: Question) => boolean,
): Promise<{ result: Result; waits: number; mostAtOnce: number }> {
  let running = 0;
  let waits = 0;
  let mostAtOnce = 0;
  const run = async (question: Question): Promise<boolean> => {
    if (running++ === 0) waits++;
    mostAtOnce = Math.max(mostAtOnce, running);
    await setImmediate();
    running--;
    return answerOf(question);
  };
  const result = await (await afterRuns(jobs, 2000, 2000)).search(search, run, false);
  return { result, waits, mostAtOnce };
}

test('several jobs wait less often for the same result, even if the answers are erratic', async () => {
  const items = Array.from({ length: 40 }, (_, item) => item);
  const fails = (kept: readonly number[]): boolean =>
    kept.includes(3) && kept.includes(17) && kept.length % 7 !== 0;
  const alone = await searchWith(1, (ask) => ddmin(items, ask), fails);
  const together = await searchWith(4, (ask) => ddmin(items, ask), fails);
  expect(together).toMatchObject({ result: alone.result, mostAtOnce: 4 });
  expect(together.waits).toBeLessThan(alone.waits / 2);
  for (let period = 2; period < 12; period++) {
    const bisect = async (jobs: number) =>
      (
        await searchWith(
          jobs,
          (ask) => findBoundary(0, 1000, ask),
          (at: number) => at % period === 0,
        )
      ).result;
    expect(await bisect(3)).toBe(await bisect(1));
  }
});

test('the error of a run counts only if the search needs its answer', async () => {
  const failingAt = (bad: number) =>
    searchWith(
      2,
      (ask) => findBoundary(0, 4, ask),
      (at: number) => {
        if (at === bad) throw new Error('no space left');
        return at >= 2;
      },
    );
  expect((await failingAt(3)).result).toBe(1);
  await expect(failingAt(1)).rejects.toThrow('no space left');
});

test.each([
  [[2000], 1],
  [[2000, 40], 1],
  [[2000, 400], 8],
])('after runs of %j ms, %i of eight jobs are used', async (durations, jobs) => {
  expect((await afterRuns(8, ...durations)).jobs).toBe(jobs);
});
