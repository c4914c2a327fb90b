/**
 * Tests the search for seeded bugs of raft-kv in simulation, with bugs that are found and bugs that are not.
 *
 * @module-tag deep
 */
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { CampaignFolder } from '../../harness/campaign/folder/campaign-folder.ts';
import { createSeedThreadPool } from '../../harness/campaign/workers/threads.ts';
import { shippedPlans } from '../../harness/plan/catalogue/bug-plans.ts';
import { loadCatalogue, loadPlan } from '../../harness/plan/index.ts';
import { simulate } from '../../harness/run/plan/run-in-memory.ts';
import { listMatrixTargets, type BugTarget } from './agenda.ts';
import { exploreCorrectSystem } from './correct.ts';
import { searchForBug, type SearchOptions } from './search.ts';

const componentCatalogue = await loadCatalogue();
const threads = createSeedThreadPool({ threads: 1, limit: 60_000, memory: 2 ** 30 });
afterAll(() => threads.close());

/** A plan whose bug is found quickly: the leader acknowledges a write before another node has it. */
const PLAN = `
name: quick
system: { name: raft-kv, nodes: 3 }
host: sim
workload: { name: kv, clients: 5, rate: 200/s, keys: 2, ops: { get: 1, put: 1 } }
nemesis: [{ fault: partition, shape: isolate-leader, every: 1500ms, for: 1s, after: 500ms }]
time: 6s
require: { okOps: 10 }
`;

function setUpSearch(options: Partial<SearchOptions> = {}): {
  target: BugTarget;
  options: SearchOptions;
  file: string;
} {
  const resultsFolder = mkdtempSync(join(tmpdir(), 'matrix-'));
  onTestFinished(() => rmSync(resultsFolder, { recursive: true }));
  const file = join(resultsFolder, 'quick.yaml');
  writeFileSync(file, PLAN);
  return {
    file,
    target: { system: 'raft-kv', bug: 'ack-before-commit', ownPlan: file, swarmPlan: file, host: 'sim' },
    options: {
      catalogue: componentCatalogue,
      threads,
      jobs: 1,
      seed: 5,
      seeds: 40,
      tries: 1,
      duration: 60_000,
      resultsFolder,
      folder: new CampaignFolder(resultsFolder, 'plans', 5, new Date(0)),
      signal: new AbortController().signal,
      onSeeds: () => undefined,
      ...options,
    },
  };
}

test.each(['plan', 'swarm'] as const)(
  '`faultline matrix` finds a seeded bug with its %s, and the saved plan reproduces it',
  async (method) => {
    const { target, options } = setUpSearch();
    const row = await searchForBug(target, method, 'sim', options);
    expect(row).toMatchObject({ bug: 'ack-before-commit', way: method, host: 'sim', found: true });
    expect(row.checkers).toEqual(['linearizable']);
    expect(row.seeds).toBeGreaterThan(0);
    const loaded = loadPlan(row.saved!, {}, componentCatalogue);
    if ('problems' in loaded) throw new Error(JSON.stringify(loaded.problems));
    expect((await simulate(loaded.plan)).verdict).toBe('invalid');
  },
);

test('the search for a bug that causes only an outage ends at the first one', async () => {
  const { targets } = listMatrixTargets(shippedPlans()!, componentCatalogue);
  const target = targets.find(({ bug }) => bug === 'leader-never-steps-down')!;
  const { options } = setUpSearch({ seeds: 100, duration: Infinity });

  const row = await searchForBug(target, 'swarm', 'sim', options);
  expect(row).toMatchObject({ found: true, checkers: ['availability'] });
  expect(row.seeds).toBeLessThan(100);
});

test('`faultline matrix` reports a bug that does not appear within the seed limit as not found', async () => {
  const { target, options } = setUpSearch({ seeds: 3 });
  const seedCounts: number[] = [];
  const row = await searchForBug({ ...target, bug: 'snapshot-loses-tail' }, 'plan', 'sim', {
    ...options,
    onSeeds: (seeds) => seedCounts.push(seeds),
  });
  expect(row).toMatchObject({ found: false, seeds: 3, checkers: [], saved: null });
  expect(seedCounts).toEqual([1, 2, 3]);
});

test('`faultline matrix` reports a bug without a plan as not found', async () => {
  const { target, options } = setUpSearch();
  expect(await searchForBug({ ...target, ownPlan: undefined }, 'plan', 'sim', options)).toMatchObject({
    found: false,
    seeds: 0,
    plan: null,
  });
});

test('`faultline matrix` reports no violation for seeds of a correct system', async () => {
  const { file, options } = setUpSearch({ seeds: 5 });
  const row = await exploreCorrectSystem({ system: 'raft-kv', file }, options);
  expect(row).toMatchObject({ seeds: 5, invalid: 0, failed: 0, summaries: [] });
  expect(row.valid).toBeGreaterThan(0);
  expect(existsSync(join(options.resultsFolder, 'plans'))).toBe(false);
});
