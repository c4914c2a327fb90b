/**
 * `npm run bench -- steering`: how many seeds a swarm needs for the seeded bugs of the simulated systems, with steering,
 * without it, and without each mutator that simulations use. `npm run track-record -- --steering` measures programs.
 *
 * Options: `--campaigns N` for each bug and variant (3), `--seeds N` in a campaign at most (2000), `--seed N` (1), `--jobs N` (1),
 * and `--system NAME`. Steering begins after `--lag N` seeds: by default as many as in any simulation, and 2 as for a program with one job.
 * A campaign that ends sooner is the same in all variants, and is only counted.
 */
import { parseArgs } from 'node:util';
import { explore } from '../harness/campaign/explore.ts';
import { mutatorsFor } from '../harness/campaign/search/mutators/index.ts';
import { Search } from '../harness/campaign/search/search.ts';
import { MAX_SEEDS_IN_FLIGHT } from '../harness/campaign/seeds-in-flight.ts';
import { buildSpace, type SearchSpace } from '../harness/campaign/space/space.ts';
import { createSeedThreadPool, THREAD_MEMORY_BYTES } from '../harness/campaign/workers/threads.ts';
import { shippedPlans } from '../harness/plan/catalogue/bug-plans.ts';
import { loadCatalogue } from '../harness/plan/index.ts';
import { subSeed } from '../nemesis/random.ts';
import { listMatrixTargets } from './matrix/agenda.ts';
import { loadPlanWithBug } from './matrix/search.ts';

interface Variant {
  readonly name: string;
  readonly steer: boolean;
  readonly without?: string;
}

interface Cost {
  readonly isFound: boolean;
  readonly seeds: number;
  readonly cpuSeconds: number;
}

const VARIANTS: readonly Variant[] = [
  { name: 'steering', steer: true },
  { name: 'no steering', steer: false },
  ...['vary', 'at-mark'].map((without) => ({ name: `no ${without}`, steer: true, without })),
];
const SEED_LIMIT_MS = 600_000;

const { values } = parseArgs({
  options: {
    campaigns: { type: 'string', default: '3' },
    seeds: { type: 'string', default: '2000' },
    seed: { type: 'string', default: '1' },
    jobs: { type: 'string', default: '1' },
    lag: { type: 'string', default: String(MAX_SEEDS_IN_FLIGHT) },
    system: { type: 'string' },
  },
});
const jobs = Number(values.jobs);
const steeringLag = Number(values.lag);
const catalogue = await loadCatalogue();
const threads = createSeedThreadPool({ threads: jobs, limit: SEED_LIMIT_MS, memory: THREAD_MEMORY_BYTES });
const rows: (readonly Cost[])[] = [];
let earlyCount = 0;
try {
  console.log(['bug', ...VARIANTS.map(({ name }) => name)].join(' | '));
  for (let campaign = 0; campaign < Number(values.campaigns); campaign++)
    for (const target of listMatrixTargets(shippedPlans()!, catalogue).targets) {
      const { system, bug, swarmPlan } = target;
      if (swarmPlan === undefined || system !== (values.system ?? system)) continue;
      const firstSeed = subSeed(Number(values.seed) + campaign, `${system}/${bug}`) >>> 0;
      const space = buildSpace(loadPlanWithBug(swarmPlan, target, 'sim', firstSeed, catalogue), catalogue);
      const costs = [await search(space, firstSeed, VARIANTS[0]!)];
      if (costs[0]!.seeds <= steeringLag) {
        earlyCount++;
        continue;
      }
      for (const variant of VARIANTS.slice(1)) costs.push(await search(space, firstSeed, variant));
      rows.push(costs);
      console.log([`${system} ${bug}`, ...costs.map(formatCost)].join(' | '));
    }
} finally {
  await threads.close();
}
console.log(`${earlyCount} campaigns ended before steering began`);
for (const [column, { name }] of rows.length === 0 ? [] : VARIANTS.entries()) {
  const found = rows.filter((costs) => costs[column]!.isFound).length;
  const ratio = (measure: 'seeds' | 'cpuSeconds'): string =>
    geometricMean(rows.map((costs) => costs[column]![measure] / costs[0]![measure])).toFixed(2);
  console.log(
    `${name}: ${found} of ${rows.length} found, with ${ratio('seeds')} times the seeds and ${ratio('cpuSeconds')} times the CPU time`,
  );
}

async function search(space: SearchSpace, firstSeed: number, { steer, without }: Variant): Promise<Cost> {
  const mutators = mutatorsFor(space).filter(({ name }) => name !== without);
  const before = process.cpuUsage();
  const { tally } = await explore(space, {
    runner: threads,
    firstSeed,
    seeds: Number(values.seeds),
    duration: Infinity,
    jobs,
    signal: new AbortController().signal,
    steer,
    steeringLag,
    strategy: new Search(space, new Set(), mutators),
    keepGoing: false,
    marks: {},
    save: () => '',
  });
  const { user, system } = process.cpuUsage(before);
  return { isFound: tally.invalid > 0, seeds: tally.seeds, cpuSeconds: (user + system) / 1e6 };
}

function formatCost({ isFound, seeds, cpuSeconds }: Cost): string {
  return `${isFound ? '' : '> '}${seeds} seeds, ${cpuSeconds.toFixed(1)} s`;
}

function geometricMean(ratios: readonly number[]): number {
  return Math.exp(ratios.reduce((sum, ratio) => sum + Math.log(ratio), 0) / ratios.length);
}
