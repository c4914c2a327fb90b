/**
 * Tests that each seeded bug is found by its built-in plan, and that the same plan is valid without the bug. Runs in
 * simulation, starting at seed 1.
 */
import { expect, test } from 'vitest';
import { loadCatalogue, loadPlan, type Plan } from '../../harness/plan/index.ts';
import { simulate } from '../../harness/run/plan/run-in-memory.ts';
import { bugs } from './bugs.ts';

const catalogue = await loadCatalogue();
const SEEDS = 5;

function planOf(bug: string, seed: number, change: readonly string[] = []): Plan {
  const file = `plans/bugs/mapreduce/${bug}.yaml`;
  const loaded = loadPlan(file, { host: 'sim', seed, set: [...change] }, catalogue);
  if ('problems' in loaded) throw new Error(JSON.stringify(loaded.problems));
  return loaded.plan;
}

const failedCheckers = async (plan: Plan): Promise<string[]> =>
  (await simulate(plan)).checks
    .filter(({ verdict }) => verdict === 'invalid')
    .map(({ checker, summary }) => `${checker}: ${summary}`);

test.each(Object.keys(bugs))(
  'the seeded bug %s is found, and the run passes without it',
  { tags: ['deep'] },
  async (bug) => {
    expect(planOf(bug, 1).system.bugs).toEqual([bug]);
    const found: string[] = [];
    for (let seed = 1; seed <= SEEDS && found.length === 0; seed++)
      found.push(...(await failedCheckers(planOf(bug, seed))));
    expect(found, `${bug} within ${SEEDS} seeds`).not.toEqual([]);
    expect(await failedCheckers(planOf(bug, 1, ['system.bugs=[]']))).toEqual([]);
  },
);
