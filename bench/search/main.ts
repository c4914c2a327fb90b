/**
 * `npm run bench -- search`: the work until a plain plan finds each seeded bug, in simulation. Work is the CPU time that the
 * search estimates from a seed's events, so a result repeats on any machine. A miss counts with the work of all its seeds.
 */
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import type * as Explore from '../../harness/campaign/explore.ts';
import type { SeedOutcome } from '../../harness/campaign/outcome.ts';
import { estimateCpuCost } from '../../harness/campaign/search/feedback.ts';
import type * as Space from '../../harness/campaign/space/space.ts';
import { createSeedThreadPool, THREAD_MEMORY_BYTES } from '../../harness/campaign/workers/threads.ts';
import { loadCatalogue, type Plan } from '../../harness/plan/index.ts';
import { subSeed } from '../../nemesis/random.ts';
import { listSubjects, type Subject } from './plain-plans.ts';
import { bugLine, summaryLines, type Campaign } from './table.ts';

const USAGE = `Usage: npm run bench -- search [OPTIONS]

  --campaigns N    for each bug (10)          --seeds N       in a campaign at most (200)
  --quick          2 campaigns of 60 seeds    --seed N        the first campaign (1)
  --only PATTERN   matches SYSTEM/BUG         --common        without MapReduce, membership, lease reads and flips
  --without A,B    scenarios, mutators, pace, waste or steering
  --hide A,B       marks or invariants, which an unchanged program lacks
  --generator DIR  lets another built checkout choose the plans
  --correct        runs one campaign of each correct system instead, and exits with 1 at a finding`;

const text = { type: 'string' } as const;
const flag = { type: 'boolean' } as const;
const { values } = parseArgs({
  options: {
    campaigns: text,
    seeds: text,
    seed: text,
    only: text,
    without: text,
    hide: text,
    generator: text,
    quick: flag,
    common: flag,
    correct: flag,
    help: flag,
  },
});
if (values.help) {
  console.log(USAGE);
  process.exit(0);
}
const campaigns = Number(values.campaigns ?? (values.quick ? 2 : 10));
const seeds = Number(values.seeds ?? (values.quick ? 60 : 200));
const hidden = values.hide?.split(',') ?? [];
process.env['FAULTLINE_SEARCH_WITHOUT'] = values.without ?? '';

const generator = resolve(
  values.generator ?? resolve(import.meta.dirname, '../../..'),
  'dist/harness/campaign',
);
const { explore } = (await import(pathToFileURL(`${generator}/explore.js`).href)) as typeof Explore;
const { buildSpace } = (await import(pathToFileURL(`${generator}/space/space.js`).href)) as typeof Space;
const catalogue = await loadCatalogue();
const threads = createSeedThreadPool({ threads: 1, limit: 600_000, memory: THREAD_MEMORY_BYTES });
const nameOf = ({ system, bug = 'correct' }: Subject): string => `${system}/${bug}`;
const subjects = listSubjects(catalogue, !hidden.includes('invariants')).filter(
  (one) =>
    (one.bug === undefined) === (values.correct === true) &&
    !(values.common && one.isSpecial) &&
    new RegExp(values.only ?? '').test(nameOf(one)),
);

try {
  const rows: Campaign[][] = [];
  for (const subject of subjects) {
    const row: Campaign[] = [];
    while (row.length < (values.correct ? 1 : campaigns))
      row.push(await search(subject, Number(values.seed ?? 1) + row.length));
    rows.push(row);
    if (!values.correct) console.log(bugLine(nameOf(subject), row));
  }
  if (!values.correct) console.log(summaryLines(rows).join('\n'));
} finally {
  await threads.close();
}

async function search(subject: Subject, campaign: number): Promise<Campaign> {
  let work = 0;
  let last: Plan | undefined;
  const run = async (plan: Plan, signal: AbortSignal): Promise<SeedOutcome> => {
    const outcome = await threads.run(plan, signal);
    if (outcome.kind !== 'judged') return outcome;
    work += estimateCpuCost(outcome);
    last = plan;
    return hidden.includes('marks') ? { ...outcome, marks: {} } : outcome;
  };
  // With `valid`, a campaign also ends at a crash or a stall. The seeds themselves stop at the first violation.
  const space = buildSpace({ ...subject.plan, expect: 'valid' }, catalogue);
  const { tally, failures } = await explore(space, {
    runner: { run: (plan, signal) => run({ ...plan, expect: subject.plan.expect }, signal) },
    firstSeed: subSeed(campaign, nameOf(subject)) >>> 0,
    seeds,
    duration: Infinity,
    jobs: 1,
    signal: new AbortController().signal,
    steer: values.without?.split(',').includes('steering') !== true,
    keepGoing: subject.bug === undefined,
    marks: {},
    save: () => '',
  });
  if (subject.bug === undefined || tally.crashed > 0) {
    console.log(
      `${nameOf(subject)}: ${tally.seeds} seeds, ${tally.invalid} invalid, ${tally.unknown} unknown`,
    );
    for (const { summary } of failures.groups) console.log(`  ${summary}`);
    if (failures.count > 0) process.exitCode = 1;
  }
  return {
    work,
    seeds: tally.seeds,
    scenario: tally.invalid > 0 ? (last?.scenarios?.[0] ?? 'unnamed') : undefined,
  };
}
