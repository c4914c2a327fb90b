/** @module-tag deep */
import { expect, test } from 'vitest';
import { explore, type ExploreOptions } from '../../explore.ts';
import { catalogue, planFrom, SMALL_PLAN } from '../../workers/fixtures/plans.ts';
import { buildSpace } from '../../space/space.ts';
import { mergedTraits, type TraitReport } from './trait-report.ts';

const FINDING = { checker: 'set', kind: 'lost element', summary: '' };

/** Explores a system that fails exactly if it has four nodes, and reaches a rare mark in every tenth seed. */
async function traitsOf(options: Partial<ExploreOptions>): Promise<TraitReport> {
  const { traits } = await explore(
    buildSpace(planFrom(`${SMALL_PLAN}\nexplore: { nodes: [3, 4, 5] }`), catalogue),
    {
      runner: {
        run: async ({ system: { nodes }, seed }) => ({
          kind: 'judged',
          verdict: nodes === 4 ? 'invalid' : 'valid',
          findings: nodes === 4 ? [FINDING] : [],
          undecided: [],
          marks: { rare: Number(seed % 10 === 0) },
          faults: ['crash', 'crash+pause', 'pause'],
          ...{ ops: 1, virtual: 1, events: 1 },
        }),
      },
      ...{
        firstSeed: 1,
        seeds: 60,
        duration: Infinity,
        jobs: 1,
        steeringLag: 1,
        steer: false,
        keepGoing: true,
        marks: {},
      },
      signal: new AbortController().signal,
      save: () => '',
      ...options,
    },
  );
  return traits.report;
}

test('unguided exploration counts every seed in the statistics that relate plan features to failures', async () => {
  const { passing, failing, findings, firstSeen } = await traitsOf({});
  expect(passing.seeds + failing.seeds).toBe(60);
  expect(findings).toEqual({ 'set: lost element': failing });
  expect([failing.with['setting: nodes 4'], passing.with['setting: nodes 4']]).toEqual([
    failing.seeds,
    undefined,
  ]);
  expect(firstSeen).toMatchObject({ 'mark: rare': 10, 'fault: crash': 1, 'overlap: crash with pause': 1 });
});

test('guided exploration omits mutated plans from the statistics that relate plan features to failures', async () => {
  const { passing, failing } = await traitsOf({ steer: true });
  expect(passing.seeds + failing.seeds).toBeGreaterThanOrEqual(20);
  expect(passing.seeds + failing.seeds).toBeLessThan(60);
});

test('the plan-feature statistics of three merged shards equal those of the whole campaign', async () => {
  const shards = await Promise.all([1, 2, 3].map((index) => traitsOf({ shard: { index, of: 3 } })));
  const { firstSeen: _, ...samples } = await traitsOf({});
  expect(mergedTraits(shards)).toMatchObject({ ...samples, firstSeen: { 'mark: rare': 12 } });
  expect(mergedTraits([shards[0], undefined])).toBeUndefined();
});
