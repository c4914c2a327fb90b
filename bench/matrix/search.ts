/**
 * Searches for a seeded bug with seeds of its own plan (simulated on threads, or sequentially on real processes) or
 * with a swarm. A search ends at the first violation, or at the seed or time limit.
 */
import { relative } from 'node:path';
import { isSimulator } from '../../harness/hosts/registry.ts';
import { formatProblems, loadPlan, type Catalogue, type Plan } from '../../harness/plan/index.ts';
import { CampaignFolder } from '../../harness/campaign/folder/campaign-folder.ts';
import { explore } from '../../harness/campaign/explore.ts';
import { hasVerdict } from '../../harness/campaign/report/failures.ts';
import { runCampaign } from '../../harness/campaign/campaign.ts';
import { replayCommandFor } from '../../harness/store/follow-up-commands.ts';
import { seedAt } from '../../harness/campaign/shards/shard.ts';
import type { Judged, Subject } from '../../harness/run/subject.ts';
import { buildSpace } from '../../harness/campaign/space/space.ts';
import type { SeedRunnerPool } from '../../harness/campaign/workers/threads.ts';
import type { Finding } from '../../harness/judge/findings/finding.ts';
import { findingsOf } from '../../harness/judge/findings.ts';
import { runPlan } from '../../harness/run/plan/run.ts';
import { subSeed } from '../../nemesis/random.ts';
import { BadPlan, type BugTarget } from './agenda.ts';
import type { Row, SearchMethod } from './rows.ts';
import { saveSeedPlan } from '../../harness/campaign/plans/seed-plan.ts';

export interface SearchOptions {
  readonly catalogue: Catalogue;
  readonly threads: SeedRunnerPool;
  readonly jobs: number;
  /** Base seed from which each search derives its first seed. */
  readonly seed: number;
  /** `seeds` limits the simulated seeds, and `tries` the runs on real processes. */
  readonly seeds: number;
  readonly tries: number;
  /** Wall time per row in ms, after which no new run starts. */
  readonly duration: number;
  readonly resultsFolder: string;
  /** Folder for the plans that found a bug. */
  readonly folder: CampaignFolder;
  readonly signal: AbortSignal;
  /** Called with the number of finished seeds. */
  readonly onSeeds: (seeds: number) => void;
}

type SearchOutcome = Pick<Row, 'found' | 'seeds' | 'virtual' | 'checkers' | 'summary' | 'saved'>;

/** Runs one search and returns its row of the matrix. */
export async function searchForBug(
  bugTarget: BugTarget,
  searchMethod: SearchMethod,
  host: Row['host'],
  options: SearchOptions,
): Promise<Row> {
  const { system, bug } = bugTarget;
  const first = subSeed(options.seed, `${system}/${bug}/${searchMethod}/${host}`) >>> 0;
  const file = searchMethod === 'plan' ? bugTarget.ownPlan : bugTarget.swarmPlan;
  const begin = performance.now();
  const found =
    file === undefined
      ? NOT_FOUND
      : await (searchMethod === 'swarm' ? searchWithSwarm : searchWithSeeds)(
          loadPlanWithBug(file, bugTarget, host, first, options.catalogue),
          first,
          options,
        );
  return {
    system,
    bug,
    way: searchMethod,
    host,
    plan: file === undefined ? null : relative(process.cwd(), file),
    first,
    wall: performance.now() - begin,
    ...found,
  };
}

const NOT_FOUND: SearchOutcome = {
  found: false,
  seeds: 0,
  virtual: 0,
  checkers: [],
  summary: null,
  saved: null,
};

/** Loads a plan with the bug, host and seed overridden, set to expect a violation and stop at the first one. */
function loadPlanWithBug(
  file: string,
  { system, bug, expectedFindings }: BugTarget,
  host: Row['host'],
  seed: number,
  catalogue: Catalogue,
): Plan {
  // With `expect: invalid`, a search stops only at a wrong result. To stop at an outage, it must expect that signature.
  const expect = JSON.stringify(expectedFindings ?? 'invalid');
  const set = [`system.bugs=[${bug}]`, `expect=${expect}`, 'onViolation=stop'];
  const loaded = loadPlan(file, { host, seed, set }, catalogue);
  if ('problems' in loaded) throw new BadPlan(formatProblems(loaded.problems));
  if (loaded.plan.system.name !== system)
    throw new BadPlan(`${file} is a plan of ${loaded.plan.system.name}`);
  return loaded.plan;
}

async function searchWithSwarm(
  plan: Plan,
  firstSeed: number,
  options: SearchOptions,
): Promise<SearchOutcome> {
  const { jobs, seeds, duration, signal, catalogue, threads, onSeeds } = options;
  const { tally, failures } = await explore(buildSpace(plan, catalogue), {
    runner: threads,
    firstSeed,
    seeds,
    duration,
    jobs,
    signal,
    steer: true,
    keepGoing: false,
    marks: {},
    save: (found) => savePlan(found, plan, options),
    onSeed: (explored) => onSeeds(explored.tally.seeds),
  });
  const group = failures.groups.find(({ checker }) => hasVerdict(checker));
  for (const { checker, summary } of failures.groups)
    if (!hasVerdict(checker)) process.stderr.write(`${plan.name}: ${summary}\n`);
  return {
    found: group !== undefined,
    seeds: tally.seeds,
    virtual: tally.virtual,
    checkers: group === undefined ? [] : [group.checker],
    summary: group?.summary ?? null,
    saved: group?.failures[0]?.plan ?? null,
  };
}

/** Runs the unchanged plan with consecutive seeds: simulated on all threads, or on processes one at a time. */
async function searchWithSeeds(plan: Plan, first: number, options: SearchOptions): Promise<SearchOutcome> {
  const { threads, signal, duration, onSeeds } = options;
  const isSimulated = isSimulator(plan.host);
  const seeds = isSimulated ? options.seeds : options.tries;
  let found: Pick<Row, 'found' | 'saved' | 'checkers' | 'summary'> | undefined;
  const { tally } = await runCampaign<Plan, Judged>({
    subject: isSimulated ? threads : subjectOnProcesses(options.resultsFolder),
    strategy: { caseAt: (index) => (index < seeds ? { ...plan, seed: seedAt(first, index) } : undefined) },
    jobs: isSimulated ? options.jobs : 1,
    duration,
    signal,
    knownSignatures: new Set(),
    describe: ({ testCase }) => ({ seed: testCase.seed }),
    endsAt: ({ status }) => status === 'invalid',
    onCase({ testCase, outcome, status, failures }, results) {
      onSeeds(results.tally.seeds);
      if (outcome.kind !== 'judged')
        process.stderr.write(`${plan.name}, seed ${testCase.seed}: ${outcome.kind}\n`);
      if (status === 'invalid')
        found = { found: true, saved: savePlan(testCase, plan, options), ...summarizeFindings(failures) };
    },
  });
  return { ...NOT_FOUND, ...found, seeds: tally.seeds, virtual: isSimulated ? tally.virtual : null };
}

function subjectOnProcesses(resultsFolder: string): Subject<Plan, Judged> {
  return {
    async run(plan, signal) {
      const { verdict } = await runPlan(plan, {
        resultsFolder,
        signal,
        onEvent: () => undefined,
        reproduce: (folder) => [replayCommandFor(folder)],
      });
      return {
        kind: 'judged',
        verdict: verdict.verdict,
        findings: findingsOf(verdict),
        undecided: [],
        virtual: 0,
      };
    },
  };
}

function summarizeFindings(findings: readonly Finding[]): Pick<Row, 'checkers' | 'summary'> {
  return {
    checkers: [...new Set(findings.map(({ checker }) => checker))],
    summary: findings[0]?.summary ?? null,
  };
}

/** Saves a plan with the bug in its name, since the plans of all bugs share one folder. */
function savePlan(found: Plan, { name, system }: Plan, { folder }: SearchOptions): string {
  const bugs = system.bugs.filter((bug) => !name.includes(bug));
  const file = saveSeedPlan(folder, { ...found, name: [name, ...bugs].join('-').slice(0, 100) });
  return relative(process.cwd(), file);
}
