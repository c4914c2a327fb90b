/** `faultline explore PLAN`: many seeds in simulation, each with a variation of its own. */
import chalk from 'chalk';
import { join, relative } from 'node:path';
import { shardName, type Shard } from '../campaigns/shard.ts';
import { ExplorationFolder } from '../explore/exploration-folder.ts';
import { explore, type Explored } from '../explore/explore.ts';
import type { FailureGroup } from '../explore/failures.ts';
import { Journal } from '../explore/journal.ts';
import { recordFailures } from '../explore/record.ts';
import { reportOf, type ExplorationReport } from '../explore/report.ts';
import { whatReaches } from '../explore/reach.ts';
import { spaceOf, Unexplorable, type ExploredHost, type Space } from '../explore/space.ts';
import { shownSystem } from '../hosts/system.ts';
import { formatProblems, loadPlan, type Catalogue, type Plan } from '../plan/index.ts';
import { threadsHere, type Crew, type ShrinkRun } from './crew.ts';
import { EXIT, type ExitCode } from './exit-codes.ts';
import { exploreExit } from './explore-exit.ts';
import { explorationLines } from './explore-lines.ts';
import { exploreProgress } from './explore-progress.ts';
import { interruption } from './interruption.ts';
import { overridesOf, type OverrideOptions } from './overrides.ts';
import { besideJson, complain, stderr, stdout } from './output.ts';
import { fileOfPlan, loadPlans, type LoadedPlan } from './plans.ts';
import { haveSeeds } from './shard-option.ts';
import { recordExploration } from './shard-records.ts';
import { recordTrend, whyNoTrend } from './trend.ts';
import { printableLine } from '../words/printable.ts';
import { shellWord } from '../words/shell-words.ts';
import { elided, plural } from '../words/text.ts';
import { verdictLines } from '../report/terminal/verdict.ts';

export interface ExploreCliOptions extends OverrideOptions {
  readonly seeds?: number;
  readonly for?: number;
  readonly jobs: number;
  readonly keepGoing?: boolean;
  readonly steer: boolean;
  readonly limit: number;
  readonly out: string;
  readonly json?: boolean;
  readonly shard?: Shard;
  /** Of the server that workers take the seeds from. */
  readonly queue?: string;
  readonly resume?: boolean;
  /** Look for what reaches marks that no seed reached. */
  readonly reach?: boolean;
  /** The file that keeps a line for each campaign. */
  readonly trend?: string;
}

const DEFAULT_SEEDS = 1000;
/** How often progress is shown and `--for` is checked even if no seed ends, ms. */
const TICK_MS = 1000;

export async function exploreFile(
  asked: string | undefined,
  options: ExploreCliOptions,
  shrinkRun: ShrinkRun | undefined,
): Promise<ExitCode> {
  const { queue } = options;
  const host = queue !== undefined && options.host === 'process' ? 'process' : 'sim';
  const wrong = wrongHost(options);
  if (wrong !== undefined) {
    complain(wrong);
    return EXIT.usage;
  }
  const file = fileOfPlan(asked, ['explore', 'faultline', 'plan']);
  const loaded = file && (await loadPlans([file], overridesOf({ ...options, host })));
  if (!file || !loaded) return EXIT.usage;
  const { catalogue } = loaded;
  const { shard } = options;
  const unread = whyNoTrend(options.trend);
  if (unread !== undefined) {
    complain(unread);
    return EXIT.usage;
  }
  if (!haveSeeds(loaded.plans, shard)) return EXIT.usage;
  const resumed = options.resume ? await unfinished(loaded.plans[0]!, options, host) : undefined;
  if (resumed !== undefined && 'problem' in resumed) {
    complain(`--resume: ${resumed.problem}`);
    return EXIT.usage;
  }
  const first = resumed?.plan ?? loaded.plans[0]!;
  const { plan } = first;
  const space = varied(file, plan, catalogue, host);
  if (space === undefined) return EXIT.usage;
  const out = besideJson(options.json);
  // Seeds from before --resume count, so their time does too.
  const earlier = resumed?.journal.elapsed ?? 0;
  const progress = exploreProgress(stderr, { earlier });
  const write = (line: string): void => {
    progress.clear();
    out.line(line);
  };
  const interrupt = interruption(write);
  const started = new Date();
  const folder =
    resumed === undefined
      ? new ExplorationFolder(options.out, plan.name, plan.seed, started)
      : ExplorationFolder.at(resumed.journal.folder);
  for (const line of header(plan, options)) write(line);
  let crew: Crew | undefined;
  let isOver = false;
  try {
    crew =
      queue === undefined
        ? threadsHere(options.jobs, options.limit, shrinkRun)
        : await (
            await import('./queue-crew.ts')
          ).workersOn(plan, {
            ...options,
            queue,
            host,
            folder,
            write,
            isShrunk: shrinkRun !== undefined,
            journal: resumed?.journal,
          });
    const { told, broken, shrink, explain } = crew;
    const signal = AbortSignal.any([interrupt.signal, broken]);
    let failures = 0;
    const kinds = new Set<string>();
    // With --keep-going the report may be hours away.
    const tellKinds = (groups: readonly FailureGroup[]): void => {
      for (const { checker, kind, summary, failures } of groups) {
        if (kinds.has(`${checker} ${kind}`)) continue;
        kinds.add(`${checker} ${kind}`);
        const { seed, plan: saved } = failures[0]!;
        write(`${chalk.red('✗')} seed ${seed}, ${printableLine(checker)}: ${printableLine(elided(summary))}`);
        if (saved !== undefined && checker !== 'harness') explain?.(reload(saved, catalogue));
      }
    };
    const { explored, elapsed, peakMemory } = await exploreWith(crew, space, options, catalogue, {
      signal,
      tell: (known) => {
        progress.tell(known, told());
        if (known === undefined) return;
        if (options.keepGoing && known.failures.count > failures) tellKinds(known.failures.groups);
        failures = known.failures.count;
      },
      save: (found) => relative(process.cwd(), folder.savePlan(found)),
    });
    progress.clear();
    broken.throwIfAborted();
    const recorded = await recordFailures(explored.failures.groups, {
      out: options.out,
      signal,
      onEvent: (event) => {
        if (event.kind !== 'judged') return;
        for (const line of ['', ...verdictLines(event.verdict, event.folder), '']) write(line);
      },
      planOf: (saved) => reload(saved, catalogue),
      run: crew.record,
      reproduce: (run, saved) => [
        `faultline replay ${shellWord(relative(process.cwd(), run) || '.')}`,
        `faultline run ${shellWord(saved)}`,
      ],
    });
    broken.throwIfAborted();
    const missing = explored.coverage.marks.filter(({ seeds }) => seeds === 0).map(({ mark }) => mark);
    const reach =
      options.reach && host === 'sim' && missing.length > 0
        ? await whatReaches(missing, plan, { runner: crew.trial, signal, catalogue })
        : undefined;
    const { steer } = options;
    const jobs = crew.threads();
    const report = reportOf(explored, {
      plan,
      file,
      host,
      first: plan.seed,
      steered: steer,
      interrupted: interrupt.signal.aborted,
      jobs,
      elapsed: earlier + elapsed,
      peakMemory,
      reach,
      recorded: recorded.map((run) => ({ ...run, folder: relative(process.cwd(), run.folder) })),
    });
    for (const { seed, confirmed } of recorded) if (!confirmed) write(chalk.red(unconfirmed(seed)));
    folder.saveReport(report);
    for (const line of explorationLines(report, relative(process.cwd(), folder.path!))) write(line);
    const scope = { started, isWhole: !report.interrupted, ...(shard && { shard: shardName(shard) }) };
    for (const line of recordTrend(options.trend, report, scope)) write(line);
    if (options.json) stdout.json(report);
    if (shard !== undefined) {
      const over = { started, interrupted: interrupt.signal.aborted };
      const bounded = { ...options, seeds: seedsOf(options) };
      write(recordExploration(shard, first, report, bounded, over));
    }
    if (shrink && !interrupt.signal.aborted) {
      for (const { folder, confirmed } of recorded)
        if (confirmed) await shrink(folder, { out: options.out, signal: interrupt.signal, write });
    }
    isOver = !interrupt.signal.aborted;
    if (!isOver && queue !== undefined) write(`to go on with it: the same command with --resume`);
    return shard === undefined ? exploreExit(report) : shardExit(report, options);
  } catch (error) {
    if (!(error instanceof Error && error.name === 'QueueUnusable')) throw error;
    progress.clear();
    if (interrupt.signal.aborted) return EXIT.interrupted;
    complain(
      crew === undefined
        ? error.message
        : `${error.message}; to go on once that is solved: the same command with --resume`,
    );
    return EXIT.harness;
  } finally {
    await crew?.close(isOver);
    progress.clear();
    interrupt.dispose();
  }
}

function wrongHost({ host, queue, resume }: ExploreCliOptions): string | undefined {
  if (queue === undefined && resume) return '--resume goes on with a campaign of --queue; name that too';
  if (host === undefined || host === 'sim' || (host === 'process' && queue !== undefined)) return undefined;
  return `--host ${host}: seeds are explored in simulation; with --queue also on process, one at a time on each worker`;
}

type Resumed = { readonly plan: LoadedPlan; readonly journal: Journal } | { readonly problem: string };

/** The campaign of this plan that was begun and not ended. */
async function unfinished(
  loaded: LoadedPlan,
  options: ExploreCliOptions,
  host: ExploredHost,
): Promise<Resumed> {
  const parent = join(options.out, loaded.plan.name);
  const journal = Journal.unfinished(parent);
  if (journal === undefined) return { problem: `${parent} has no campaign that was begun and not ended` };
  // Where no seed was given, it was drawn for the campaign.
  const plan = loaded.isSeedDrawn ? { ...loaded.plan, seed: journal.head.seed } : loaded.plan;
  const { whyOther } = await import('./queue-crew.ts');
  const other = whyOther(journal, plan, { host, steer: options.steer, shard: options.shard });
  if (other === undefined) return { plan: { ...loaded, plan }, journal };
  return { problem: `${journal.folder} is of another campaign: ${other}. Without --resume a new one begins` };
}

/** What the plan varies; undefined after saying why it can't be explored. */
function varied(file: string, plan: Plan, catalogue: Catalogue, host: ExploredHost): Space | undefined {
  try {
    return spaceOf(plan, catalogue, host);
  } catch (error) {
    if (!(error instanceof Unexplorable)) throw error;
    complain(`${file}: ${error.message}`);
    return undefined;
  }
}

interface Ears {
  readonly signal: AbortSignal;
  readonly tell: (known: Explored | undefined) => void;
  readonly save: (plan: Plan) => string;
}

async function exploreWith(
  { runner, jobs, withdraw }: Crew,
  space: Space,
  options: ExploreCliOptions,
  catalogue: Catalogue,
  { signal, tell, save }: Ears,
): Promise<{ explored: Explored; elapsed: number; peakMemory: number }> {
  const { steer, keepGoing = false, for: duration = Infinity } = options;
  const begin = performance.now();
  let latest: Explored | undefined;
  const ticks = setInterval(() => {
    tell(latest);
    if (performance.now() - begin >= duration) withdraw?.();
  }, TICK_MS);
  const explored = await explore(space, {
    runner,
    first: space.base.seed,
    seeds: seedsOf(options),
    ...(options.shard && { shard: options.shard }),
    duration,
    jobs,
    steer,
    keepGoing,
    signal,
    marks: catalogue.systems[space.base.system.name]!.marks ?? {},
    onSeed: (known) => {
      latest = known;
      tell(known);
    },
    save,
  }).finally(() => clearInterval(ticks));
  // In KiB, of the process with all its threads.
  return {
    explored,
    elapsed: performance.now() - begin,
    peakMemory: process.resourceUsage().maxRSS * 1024,
  };
}

/** How many at most, of all shards. */
function seedsOf(options: Pick<ExploreCliOptions, 'seeds' | 'for'>): number {
  return options.seeds ?? (options.for === undefined ? DEFAULT_SEEDS : Infinity);
}

/**
 * A shard that has no seeds has nothing to answer for; and where a violation is expected, another one may have found
 * it: that is for `merge` to say.
 */
function shardExit(report: ExplorationReport, options: ExploreCliOptions): ExitCode {
  if (report.interrupted) return EXIT.interrupted;
  if (seedsOf(options) < options.shard!.index) return EXIT.met;
  const exit = exploreExit(report);
  return report.expect === 'invalid' && exit === EXIT.violated ? EXIT.unknown : exit;
}

/** A plan that we saved ourselves. */
function reload(file: string, catalogue: Catalogue): Plan {
  const loaded = loadPlan(file, {}, catalogue);
  if ('problems' in loaded) throw new Error(formatProblems(loaded.problems));
  return loaded.plan;
}

function header(
  plan: Plan,
  { seeds, for: time, jobs, steer, shard, queue }: ExploreCliOptions,
): readonly string[] {
  const { system, seed } = plan;
  const bugs = system.bugs.length > 0 ? chalk.yellow(` · seeded: ${system.bugs.join(', ')}`) : '';
  const many = seeds ?? (time === undefined ? DEFAULT_SEEDS : undefined);
  return [
    `${chalk.bold(plan.name)} · ${shownSystem(system.name)} on host ${plan.host}${bugs} · ${many === undefined ? 'seeds' : plural(many, 'seed')} from ${chalk.bold(String(seed))}${shard === undefined ? '' : `, of them shard ${shardName(shard)}`} on ${queue === undefined ? plural(jobs, 'thread') : 'the workers of a queue'}`,
    chalk.dim(
      steer
        ? 'half of the seeds follow those that reached rare marks; --no-steer draws each by its number alone'
        : 'each seed is drawn by its number alone',
    ),
  ];
}

function unconfirmed(seed: number): string {
  return `seed ${seed} did not fail again when it was recorded: a fault of Faultline's, please report it`;
}
