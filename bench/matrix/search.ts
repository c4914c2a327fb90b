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
import type { JudgedSeed } from '../../harness/campaign/outcome.ts';
import { buildSpace } from '../../harness/campaign/space/space.ts';
import type { SeedRunnerPool } from '../../harness/campaign/workers/threads.ts';
import type { Finding } from '../../harness/judge/findings/finding.ts';
import { findingsOf } from '../../harness/judge/findings.ts';
import { runPlan } from '../../harness/run/plan/run.ts';
import { subSeed } from '../../nemesis/random.ts';
import { BadPlan, type BugTarget } from './agenda.ts';
import type { Row, SearchMethod } from './rows.ts';
import { shellWord } from '../../platform/text/shell-words.ts';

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
      : await (
          searchMethod === 'swarm' ? searchWithSwarm : isSimulator(host) ? searchWithSeeds : searchOnProcesses
        )(loadPlanWithBug(file, bugTarget, host, first, options.catalogue), first, options);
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
  { system, bug }: BugTarget,
  host: Row['host'],
  seed: number,
  catalogue: Catalogue,
): Plan {
  const set = [`system.bugs=[${bug}]`, 'expect=invalid', 'onViolation=stop'];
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

/** Simulates the unchanged plan with consecutive seeds, on all threads. */
async function searchWithSeeds(plan: Plan, first: number, options: SearchOptions): Promise<SearchOutcome> {
  const { jobs, threads, signal, onSeeds } = options;
  const deadline = performance.now() + options.duration;
  const stop = new AbortController();
  const any = AbortSignal.any([signal, stop.signal]);
  let next = 0;
  let [seeds, virtual] = [0, 0];
  let violation: { readonly plan: Plan; readonly outcome: JudgedSeed } | undefined;
  const runSeedLoop = async (): Promise<void> => {
    while (!any.aborted && next < options.seeds && performance.now() < deadline) {
      const candidate = { ...plan, seed: (first + next++) % 2 ** 32 };
      const outcome = await threads.run(candidate, any);
      if (outcome.kind === 'aborted') return;
      onSeeds(++seeds);
      if (outcome.kind !== 'judged') {
        process.stderr.write(`${plan.name}, seed ${candidate.seed}: ${outcome.kind}\n`);
        continue;
      }
      virtual += outcome.virtual;
      if (outcome.verdict !== 'invalid') continue;
      violation ??= { plan: candidate, outcome };
      stop.abort();
    }
  };
  await Promise.all(Array.from({ length: jobs }, runSeedLoop));
  if (violation === undefined) return { ...NOT_FOUND, seeds, virtual };
  const saved = savePlan(violation.plan, plan, options);
  return { found: true, seeds, virtual, saved, ...summarizeFindings(violation.outcome.findings) };
}

/** Runs the plan on real processes, one run at a time so that runs do not compete for the machine. */
async function searchOnProcesses(plan: Plan, first: number, options: SearchOptions): Promise<SearchOutcome> {
  const { signal, onSeeds, resultsFolder, tries, duration } = options;
  const deadline = performance.now() + duration;
  let runs = 0;
  while (runs < tries && !signal.aborted && performance.now() < deadline) {
    const candidate = { ...plan, seed: (first + runs++) % 2 ** 32 };
    const { verdict } = await runPlan(candidate, {
      resultsFolder,
      signal,
      onEvent: () => undefined,
      reproduce: (folder) => [`faultline replay ${shellWord(relative(process.cwd(), folder))}`],
    });
    onSeeds(runs);
    if (verdict.verdict !== 'invalid') continue;
    const saved = savePlan(candidate, plan, options);
    return { found: true, seeds: runs, virtual: null, saved, ...summarizeFindings(findingsOf(verdict)) };
  }
  return { ...NOT_FOUND, seeds: runs, virtual: null };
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
  const file = folder.savePlan({ ...found, name: [name, ...bugs].join('-').slice(0, 100) });
  return relative(process.cwd(), file);
}
