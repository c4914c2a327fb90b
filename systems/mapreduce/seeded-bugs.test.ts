/** Tests that the plan of each seeded bug owes its violation to that bug. `shipped-plans.test.ts` tests that it has one. */
import { expect, test } from 'vitest';
import { loadCatalogue, loadPlan } from '../../harness/plan/index.ts';
import { simulate } from '../../harness/run/plan/run-in-memory.ts';
import { bugs } from './bugs.ts';

const catalogue = await loadCatalogue();

test.each(Object.keys(bugs))(
  'the plan of the seeded bug %s passes without it',
  { tags: ['deep'] },
  async (bug) => {
    const loaded = loadPlan(`plans/bugs/mapreduce/${bug}.yaml`, { host: 'sim' }, catalogue);
    if ('problems' in loaded) throw new Error(JSON.stringify(loaded.problems));
    const { plan } = loaded;
    expect(plan.system.bugs).toEqual([bug]);

    const { checks } = await simulate({ ...plan, system: { ...plan.system, bugs: [] } });
    expect(checks.filter(({ verdict }) => verdict === 'invalid')).toEqual([]);
  },
);
