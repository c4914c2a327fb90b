/** Explores a correct system with one of its exploration plans (swarms). No seed may cause a violation or stall. */
import { relative } from 'node:path';
import { explore } from '../../harness/campaign/explore.ts';
import { buildSpace } from '../../harness/campaign/space/space.ts';
import { formatProblems, loadPlan } from '../../harness/plan/index.ts';
import { subSeed } from '../../nemesis/random.ts';
import { BadPlan, type Swarm } from './agenda.ts';
import type { CorrectRow } from './rows.ts';
import type { SearchOptions } from './search.ts';
import { saveSeedPlan } from '../../harness/campaign/plans/seed-plan.ts';

export async function exploreCorrectSystem(
  { system, file }: Swarm,
  options: SearchOptions,
): Promise<CorrectRow> {
  const { jobs, seeds, duration, signal, threads, catalogue, folder, onSeeds } = options;
  const plan = relative(process.cwd(), file);
  const firstSeed = subSeed(options.seed, plan) >>> 0;
  const loaded = loadPlan(
    file,
    { host: 'sim', seed: firstSeed, set: ['system.bugs=[]', 'expect=valid'] },
    catalogue,
  );
  if ('problems' in loaded) throw new BadPlan(formatProblems(loaded.problems));
  const begin = performance.now();
  const { tally, failures } = await explore(buildSpace(loaded.plan, catalogue), {
    runner: threads,
    firstSeed,
    seeds,
    duration,
    jobs,
    signal,
    steer: true,
    keepGoing: true,
    marks: {},
    save: (found) => relative(process.cwd(), saveSeedPlan(folder, found)),
    onSeed: (explored) => onSeeds(explored.tally.seeds),
  });
  const { valid, invalid, unknown, crashed, hung, virtual } = tally;
  return {
    system,
    plan,
    first: firstSeed,
    valid,
    unknown,
    invalid,
    virtual,
    seeds: tally.seeds,
    failed: crashed + hung,
    wall: performance.now() - begin,
    summaries: failures.groups.map(({ checker, summary }) => `${checker}: ${summary}`),
  };
}
