/** Implements `faultline explore`: runs random variations of a plan, then records and shrinks the failures. */
import chalk from 'chalk';
import { join, relative, resolve } from 'node:path';
import { shardName, type Shard } from '../../explore/shard.ts';
import { ExplorationFolder } from '../../explore/exploration-folder.ts';
import { explore, type Explored } from '../../explore/explore.ts';
import { hasVerdict, type FailureGroup } from '../../explore/failures.ts';
import { Journal } from '../../explore/journal.ts';
import { recordFailures } from '../../explore/record.ts';
import { reportOf, type ExplorationReport } from '../../explore/report.ts';
import { whatReaches } from '../../explore/reach.ts';
import { spaceOf, Unexplorable, type ExploredHost, type Space } from '../../explore/space.ts';
import { shownSystem } from '../../hosts/system.ts';
import { formatProblems, loadPlan, type Catalogue, type Plan } from '../../plan/index.ts';
import { localExecutor, type Executor, type ShrinkRun } from './executor.ts';
import { EXIT, type ExitCode } from '../exit-codes.ts';
import { exploreExit } from './explore-exit.ts';
import { explorationLines } from './explore-lines.ts';
import { exploreProgress } from './explore-progress.ts';
import { interruption } from '../interruption.ts';
import { loadOnHost } from '../shared/load-on-host.ts';
import { overridesOf, type OverrideOptions } from '../options/overrides.ts';
import { besideJson, complain, stderr, stdout } from '../output.ts';
import { fileOfPlan, type LoadedPlan } from '../shared/plans.ts';
import { haveSeeds } from '../options/shard-option.ts';
import { recordExploration } from '../shared/shard-records.ts';
import { recordTrend, whyNoTrend } from './trend.ts';
import { printableLine } from '../../words/printable.ts';
import { shellWord } from '../../words/shell-words.ts';
import { elided, plural } from '../../words/text.ts';
import { verdictLines } from '../../report/terminal/verdict.ts';
import type { VerboseOptions } from '../options/verbose-option.ts';

export interface ExploreCliOptions extends OverrideOptions, VerboseOptions {
  readonly seeds?: number;
  readonly for?: number;
  readonly jobs: number;
  readonly keepGoing?: boolean;
  readonly steer: boolean;
  readonly limit: number;
  readonly out: string;
  readonly json?: boolean;
  readonly shard?: Shard;
  /** URL of the Redis server from which workers take seeds. */
  readonly queue?: string;
  readonly resume?: boolean;
  /** Whether to search for variations that reach the marks no seed reached. */
  readonly reach?: boolean;
  /** File to which a coverage record is appended. */
  readonly trend?: string;
}

const DEFAULT_SEEDS = 1000;
/** Interval in ms for updating progress and checking `--for`, even if no seed finishes. */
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
  const loaded = file && (await loadOnHost(file, overridesOf(options), host, 'explore'));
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
  // Seeds from before --resume are counted, so their time must be too.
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
  let executor: Executor | undefined;
  let isOver = false;
  try {
    executor =
      queue === undefined
        ? localExecutor(options.jobs, options.limit, shrinkRun)
        : await (
            await import('./queue-executor.ts')
          ).queueExecutor(plan, {
            ...options,
            queue,
            host,
            folder,
            write,
            signal: interrupt.signal,
            isShrunk: shrinkRun !== undefined,
            journal: resumed?.journal,
          });
    const { workerStatus, broken, shrink, explain } = executor;
    const signal = AbortSignal.any([interrupt.signal, broken]);
    let failures = 0;
    const kinds = new Set<string>();
    // Prints each new kind of failure immediately, because with --keep-going the report may be hours away.
    const tellKinds = (groups: readonly FailureGroup[]): void => {
      for (const { checker, kind, summary, failures } of groups) {
        if (kinds.has(`${checker} ${kind}`)) continue;
        kinds.add(`${checker} ${kind}`);
        const { seed, plan: saved } = failures[0]!;
        write(`${chalk.red('✗')} seed ${seed}, ${printableLine(checker)}: ${printableLine(elided(summary))}`);
        if (saved !== undefined && hasVerdict(checker)) explain?.(reload(saved, catalogue));
      }
    };
    const { explored, elapsed, peakMemory } = await exploreWith(executor, space, options, catalogue, {
      signal,
      tell: (known) => {
        progress.tell(known, workerStatus());
        if (known === undefined) return;
        if (options.keepGoing && known.failures.count > failures) tellKinds(known.failures.groups);
        failures = known.failures.count;
      },
      save: (found) => relative(process.cwd(), folder.savePlan(found)),
    });
    progress.clear();
    broken.throwIfAborted();
    const { verbose } = options;
    // Unless the output is verbose, the verdict of a failing run is printed only if shrinking does not replace it.
    const deferred = new Map<string, readonly string[]>();
    const recorded = await recordFailures(explored.failures.groups, {
      out: options.out,
      signal,
      onEvent: (event) => {
        if (event.kind !== 'judged') return;
        const lines = ['', ...verdictLines(event.verdict, event.folder, { verbose })];
        if (verbose) for (const line of [...lines, '']) write(line);
        else deferred.set(resolve(event.folder), lines);
      },
      planOf: (saved) => reload(saved, catalogue),
      run: executor.record,
      reproduce: (run, saved) => [
        `faultline replay ${shellWord(relative(process.cwd(), run) || '.')}`,
        `faultline run ${shellWord(saved)}`,
      ],
    });
    broken.throwIfAborted();
    const missing = explored.coverage.marks.filter(({ seeds }) => seeds === 0).map(({ mark }) => mark);
    const reach =
      options.reach && host === 'sim' && missing.length > 0
        ? await whatReaches(missing, plan, { runner: executor.trial, signal, catalogue })
        : undefined;
    const { steer } = options;
    const jobs = executor.threads();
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
    for (const line of explorationLines(report, relative(process.cwd(), folder.path!), options)) write(line);
    const scope = { started, isWhole: !report.interrupted, ...(shard && { shard: shardName(shard) }) };
    for (const line of recordTrend(options.trend, report, scope)) write(line);
    if (options.json) stdout.json(report);
    if (shard !== undefined) {
      const over = { started, interrupted: interrupt.signal.aborted };
      const bounded = { ...options, seeds: seedsOf(options) };
      write(recordExploration(shard, first, report, bounded, over));
    }
    for (const { folder, confirmed } of recorded) {
      const canShrink = shrink !== undefined && confirmed && !interrupt.signal.aborted;
      const isShrunk =
        canShrink && (await shrink(folder, { out: options.out, signal: interrupt.signal, write, verbose }));
      if (!isShrunk) for (const line of deferred.get(resolve(folder)) ?? []) write(line);
    }
    isOver = !interrupt.signal.aborted;
    if (!isOver && queue !== undefined) write('to continue, run the same command with --resume');
    return shard === undefined ? exploreExit(report) : shardExit(report, options);
  } catch (error) {
    if (!(error instanceof Error && error.name === 'QueueUnusable')) throw error;
    progress.clear();
    if (interrupt.signal.aborted) return EXIT.interrupted;
    complain(
      executor === undefined
        ? error.message
        : `${error.message}; once that is fixed, run the same command with --resume`,
    );
    return EXIT.harness;
  } finally {
    await executor?.close(isOver);
    progress.clear();
    interrupt.dispose();
  }
}

function wrongHost({ host, queue, resume }: ExploreCliOptions): string | undefined {
  if (queue === undefined && resume) return '--resume requires --queue';
  if (host === undefined || host === 'sim' || (host === 'process' && queue !== undefined)) return undefined;
  return `--host ${host}: explore supports only sim, or process together with --queue`;
}

type Resumed = { readonly plan: LoadedPlan; readonly journal: Journal } | { readonly problem: string };

/** Finds this plan's unfinished campaign for `--resume`. */
async function unfinished(
  loaded: LoadedPlan,
  options: ExploreCliOptions,
  host: ExploredHost,
): Promise<Resumed> {
  const parent = join(options.out, loaded.plan.name);
  const journal = Journal.unfinished(parent);
  if (journal === undefined) return { problem: `${parent} has no unfinished campaign` };
  // If no seed was given, reuse the random one that the campaign started with.
  const plan = loaded.isSeedDrawn ? { ...loaded.plan, seed: journal.head.seed } : loaded.plan;
  const { campaignMismatch } = await import('./queue-executor.ts');
  const other = campaignMismatch(journal, plan, { host, steer: options.steer, shard: options.shard });
  if (other === undefined) return { plan: { ...loaded, plan }, journal };
  return {
    problem: `${journal.folder} belongs to a different campaign: ${other}. Omit --resume to start a new one`,
  };
}

/** Returns the plan's search space, or prints an error and returns undefined if it cannot be explored. */
function varied(file: string, plan: Plan, catalogue: Catalogue, host: ExploredHost): Space | undefined {
  try {
    return spaceOf(plan, catalogue, host);
  } catch (error) {
    if (!(error instanceof Unexplorable)) throw error;
    complain(`${file}: ${error.message}`);
    return undefined;
  }
}

interface Callbacks {
  readonly signal: AbortSignal;
  readonly tell: (known: Explored | undefined) => void;
  readonly save: (plan: Plan) => string;
}

async function exploreWith(
  { runner, jobs, withdraw }: Executor,
  space: Space,
  options: ExploreCliOptions,
  catalogue: Catalogue,
  { signal, tell, save }: Callbacks,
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
  // maxRSS is in KiB and includes all threads.
  return {
    explored,
    elapsed: performance.now() - begin,
    peakMemory: process.resourceUsage().maxRSS * 1024,
  };
}

/** Returns the maximum number of seeds across all shards. */
function seedsOf(options: Pick<ExploreCliOptions, 'seeds' | 'for'>): number {
  return options.seeds ?? (options.for === undefined ? DEFAULT_SEEDS : Infinity);
}

/**
 * Returns the exit code of one shard. An empty shard passes. A shard that misses an expected violation is unknown,
 * because another shard may have found it.
 */
function shardExit(report: ExplorationReport, options: ExploreCliOptions): ExitCode {
  if (report.interrupted) return EXIT.interrupted;
  if (seedsOf(options) < options.shard!.index) return EXIT.met;
  const exit = exploreExit(report);
  return report.expect === 'invalid' && exit === EXIT.violated ? EXIT.unknown : exit;
}

/** Loads a plan that this exploration saved. Throws if it is invalid. */
function reload(file: string, catalogue: Catalogue): Plan {
  const loaded = loadPlan(file, {}, catalogue);
  if ('problems' in loaded) throw new Error(formatProblems(loaded.problems));
  return loaded.plan;
}

function header(
  plan: Plan,
  { seeds, for: time, jobs, steer, shard, queue, verbose }: ExploreCliOptions,
): readonly string[] {
  const { system, seed } = plan;
  const bugs = system.bugs.length > 0 ? chalk.yellow(` · seeded: ${system.bugs.join(', ')}`) : '';
  const steering = steer
    ? 'half of the seeds are mutations of seeds that reached rare marks; --no-steer turns this off'
    : 'each variation is generated from its seed alone';
  const many = seeds ?? (time === undefined ? DEFAULT_SEEDS : undefined);
  return [
    `${chalk.bold(plan.name)} · ${shownSystem(system.name)} on host ${plan.host}${bugs} · ${many === undefined ? 'seeds' : plural(many, 'seed')} from ${chalk.bold(String(seed))}${shard === undefined ? '' : `, of them shard ${shardName(shard)}`} on ${queue === undefined ? plural(jobs, 'thread') : 'the workers of a queue'}`,
    ...(verbose ? [chalk.dim(steering)] : []),
  ];
}

function unconfirmed(seed: number): string {
  return `seed ${seed} did not fail again when it was recorded; this is a bug in Faultline, please report it`;
}
