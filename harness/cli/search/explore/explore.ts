/** Implements `faultline explore`: runs random variations of a plan, then records and shrinks the failures. */
import chalk from 'chalk';
import { rmSync } from 'node:fs';
import { dirname, relative, resolve } from 'node:path';
import { saveCodeCoverage } from '../../../store/coverage/code-files.ts';
import { shardName } from '../../../campaign/shards/shard.ts';
import { CampaignFolder } from '../../../campaign/folder/campaign-folder.ts';
import { explore, type ExplorationResult, type ExploreOptions } from '../../../campaign/explore.ts';
import { hasVerdict } from '../../../campaign/report/failures.ts';
import { addKnownFindings } from '../../../judge/findings/known.ts';
import { campaignCases } from '../../../views/ci/campaign-cases.ts';
import { relocateReport } from '../../../campaign/report/relocate-report.ts';
import { recordFailures } from '../../../campaign/record.ts';
import { buildExplorationReport, type CampaignReport } from '../../../campaign/report/report.ts';
import { searchForMarks } from '../../../campaign/search/reach.ts';
import { UnexplorableError } from '../../../campaign/space/space.ts';
import { systemEntryOf } from '../../../plan/catalogue/system-entry.ts';
import { hosts } from '../../../hosts/registry.ts';
import { systemDisplayPath } from '../../../hosts/system-path.ts';
import { formatProblems, loadPlan, type Catalogue, type Plan } from '../../../plan/index.ts';
import { loadCampaign, type Campaign } from './campaign.ts';
import { localExecutor, type Executor, type ShrinkRun } from './executor.ts';
import { EXIT, type ExitCode } from '../../exit-codes.ts';
import { campaignExitCode } from '../campaign-exit.ts';
import { explorationLines } from '../../../views/terminal/explore-lines.ts';
import { createExploreProgress } from '../../../views/terminal/campaign/explore-progress.ts';
import { listenForInterruption } from '../../interruption.ts';
import { createFailureKindListener } from './new-kinds.ts';
import type { ExploreCliOptions } from './options.ts';
import { humanOutput, printError, stderr, stdout } from '../../output.ts';
import { recordExploration } from '../../shared/shard-records.ts';
import { report as writeReports } from '../../../views/ci/reporters.ts';
import { discoverFaultMoments, type MomentSurveyResult } from './survey.ts';
import { recordTrend } from '../../../views/terminal/campaign/trend-lines.ts';
import { printableLine } from '../../../../platform/text/printable.ts';
import { shellWord } from '../../../../platform/text/shell-words.ts';
import { elidedSummary, plural } from '../../../../platform/text/text.ts';
import { verdictLines } from '../../../views/terminal/verdict.ts';

/** Interval in ms for updating progress and checking `--for`, even if no seed finishes. */
const TICK_MS = 1000;

export async function exploreFile(
  planArgument: string | undefined,
  givenOptions: ExploreCliOptions,
  shrinkRun: ShrinkRun | undefined,
): Promise<ExitCode> {
  const campaign = await loadCampaign(planArgument, givenOptions);
  if (campaign === undefined) return EXIT.usage;
  const options = {
    ...givenOptions,
    keepGoing: givenOptions.keepGoing ?? campaign.plan.explore?.keepGoing ?? false,
    // Seeds that share nodes would disturb each other with their faults.
    ...(hosts[campaign.plan.host].isExclusive && { jobs: 1 }),
  };
  const { queue, shard } = options;
  const { file, plan, catalogue, journal } = campaign;
  const output = humanOutput(options.json);
  // Include the time from before `--resume`, because the seeds from that time are counted too.
  const earlierElapsedMs = journal?.elapsedMs ?? 0;
  const progress = createExploreProgress(stderr, { earlierElapsedMs });
  const write = (line: string): void => {
    progress.clear();
    output.line(line);
  };
  const interrupt = listenForInterruption(write);
  const startedAt = new Date();
  const folder =
    journal === undefined
      ? new CampaignFolder(options.out, plan.name, plan.seed, startedAt)
      : CampaignFolder.open(journal.folder);
  for (const line of campaignHeader(campaign, options)) write(line);
  let executor: Executor | undefined;
  let isOver = false;
  try {
    executor =
      queue === undefined
        ? localExecutor(campaign, options, shrinkRun, interrupt.signal)
        : await (
            await import('./queue-executor.ts')
          ).queueExecutor(campaign, {
            ...options,
            queue,
            folder,
            write,
            signal: interrupt.signal,
            shouldShrink: shrinkRun !== undefined,
          });
    const { workerStatus, failureSignal, shrink, explain } = executor;
    const signal = AbortSignal.any([interrupt.signal, failureSignal]);
    // Print each new kind of failure immediately, because the report may be hours away.
    const tellFailures = createFailureKindListener(
      ({ checker, summary }, { seed, plan: saved, withoutRestart }) => {
        const restartSuffix = withoutRestart === undefined ? '' : ', without a restart';
        write(
          `${chalk.red('✗')} seed ${seed}${restartSuffix}, ${printableLine(checker)}: ${printableLine(elidedSummary(withoutRestart ?? summary))}`,
        );
        if (saved !== undefined && hasVerdict(checker)) explain?.(loadSavedPlan(saved, catalogue));
      },
    );
    const tellKnown = createFailureKindListener(({ checker, summary }, { seed }) =>
      write(chalk.dim(printableLine(`· seed ${seed}, known, ${checker}: ${elidedSummary(summary)}`))),
    );
    let hasFallenBack = false;
    const surveyResult = options.moments
      ? await discoverFaultMoments(campaign, executor.trial, options, { signal, write })
      : undefined;
    const {
      exploration: explored,
      elapsedMs,
      peakMemory,
    } = await exploreWithExecutor(executor, campaign, options, {
      signal,
      surveyResult,
      onFallback: ({ host, why }) => {
        const fallbackText =
          host === plan.host ? 'without holds and coverage' : `on ${host} where ${plan.host} cannot`;
        if (!hasFallenBack) write(chalk.yellow(`running seeds ${fallbackText}: ${printableLine(why)}`));
        hasFallenBack = true;
      },
      onFailedStart: (seed, reason) =>
        write(
          chalk.dim(
            printableLine(
              `· seed ${seed} ran without its startup faults, with which ${elidedSummary(reason)}`,
            ),
          ),
        ),
      reportProgress: (exploration) => {
        progress.update(exploration, workerStatus());
        if (exploration === undefined) return;
        if (options.keepGoing) tellFailures(exploration.failures);
        tellKnown(exploration.knownFailures);
      },
      save: (found) => relative(process.cwd(), folder.savePlan(found)),
    });
    progress.clear();
    failureSignal.throwIfAborted();
    const { verbose } = options;
    // Unless the output is verbose, the verdict of a failing run is printed only if shrinking does not replace it.
    const deferred = new Map<string, readonly string[]>();
    const recorded = await recordFailures(explored.failures.groups, {
      resultsFolder: options.out,
      signal,
      onEvent: (event) => {
        if (event.kind !== 'judged') return;
        const lines = ['', ...verdictLines(event.verdict, event.folder, { verbose })];
        if (verbose) for (const line of [...lines, '']) write(line);
        else deferred.set(resolve(event.folder), lines);
      },
      planOf: (saved) => loadSavedPlan(saved, catalogue),
      run: executor.record,
      reproduce: (run, saved) => [
        `faultline replay ${shellWord(relative(process.cwd(), run) || '.')}`,
        `faultline run ${shellWord(saved)}`,
      ],
    });
    failureSignal.throwIfAborted();
    const missing = explored.coverage.marks.filter(({ seeds }) => seeds === 0).map(({ mark }) => mark);
    const reach =
      options.reach && missing.length > 0
        ? await searchForMarks(missing, plan, { runner: executor.trial, signal, catalogue })
        : undefined;
    const { steer } = options;
    const jobs = executor.threads();
    const results = buildExplorationReport(explored, {
      plan,
      file,
      host: plan.host,
      first: plan.seed,
      steered: steer,
      interrupted: interrupt.signal.aborted,
      jobs,
      elapsed: earlierElapsedMs + elapsedMs,
      peakMemory,
      reach,
      recorded,
      code: saveCodeCoverage(explored.code, () => folder.ensureCreated()),
    });
    const report = relocateReport(results, (path) => relative(process.cwd(), path));
    for (const { seed, confirmed } of recorded) if (!confirmed) write(chalk.red(notReproducedText(seed)));
    folder.saveReport(report);
    const reportFolder = relative(process.cwd(), folder.path!);
    for (const line of explorationLines(report, reportFolder, options)) write(line);
    const findings = report.failures.filter(({ checker }) => hasVerdict(checker));
    if (options.updateKnown)
      write(`${options.known}: ${plural(addKnownFindings(options.known!, findings), 'finding')} added`);
    const isEmptyShard = shard !== undefined && campaign.seeds < shard.index;
    writeReports(
      options.reporter,
      isEmptyShard ? [] : campaignCases(report, reportFolder),
      startedAt,
      output,
    );
    const scope = { startedAt, isComplete: !report.interrupted, ...(shard && { shard: shardName(shard) }) };
    for (const line of recordTrend(options.trend, report, scope)) write(line);
    if (options.json) stdout.json(report);
    if (shard !== undefined) {
      const completion = { startedAt, interrupted: interrupt.signal.aborted };
      const bounded = { ...options, seeds: campaign.seeds };
      write(recordExploration(shard, campaign, report, bounded, completion));
    }
    for (const { folder, signature, confirmed } of recorded) {
      const canShrink = shrink !== undefined && confirmed && !interrupt.signal.aborted;
      const isShrunk =
        canShrink &&
        (await shrink(folder, {
          signature,
          resultsFolder: options.out,
          signal: interrupt.signal,
          write,
          verbose,
        }));
      if (!isShrunk) for (const line of deferred.get(resolve(folder)) ?? []) write(line);
    }
    isOver = !interrupt.signal.aborted;
    if (!isOver && queue !== undefined) write('to continue, run the same command with --resume');
    return shard === undefined ? campaignExitCode(report) : shardExitCode(report, isEmptyShard);
  } catch (error) {
    if (error instanceof UnexplorableError) {
      progress.clear();
      printError(`${file}: ${error.message}`);
      return EXIT.usage;
    }
    if (!(error instanceof Error && error.name === 'QueueUnusable')) throw error;
    progress.clear();
    if (interrupt.signal.aborted) return EXIT.interrupted;
    printError(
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

interface ExploreCallbacks extends Required<
  Pick<ExploreOptions, 'signal' | 'save' | 'onFallback' | 'onFailedStart'>
> {
  readonly surveyResult: MomentSurveyResult | undefined;
  readonly reportProgress: (explorationResult: ExplorationResult | undefined) => void;
}

async function exploreWithExecutor(
  { runner, jobs, maxSeedsInFlight, abortQueuedSeeds }: Executor,
  { plan, space, trial, catalogue, seeds, knownSignatures }: Campaign,
  options: ExploreCliOptions,
  { reportProgress, surveyResult, ...callbacks }: ExploreCallbacks,
): Promise<{ exploration: ExplorationResult; elapsedMs: number; peakMemory: number }> {
  const { steer, keepGoing = false, for: duration = Infinity } = options;
  const begin = performance.now();
  let latest: ExplorationResult | undefined;
  const ticks = setInterval(() => {
    reportProgress(latest);
    if (performance.now() - begin >= duration) abortQueuedSeeds?.();
  }, TICK_MS);
  const runs = resolve(options.out, plan.name);
  // The nodes of host `process` do not report their marks.
  const reportsMarks = trial.cost === 'thread' || space.isProgram;
  const exploration = await explore(space, {
    ...callbacks,
    runner,
    firstSeed: plan.seed,
    seeds,
    ...(options.shard && { shard: options.shard }),
    duration,
    jobs,
    steeringLag: maxSeedsInFlight,
    steer,
    keepGoing,
    knownSignatures,
    ...surveyResult,
    marks: (reportsMarks ? systemEntryOf(plan, catalogue).marks : undefined) ?? {},
    onSeed: (progress) => {
      latest = progress;
      reportProgress(progress);
    },
    discard: (folder) => {
      // Validate the path: it may come from the journal of a resumed campaign, which is untrusted input.
      if (dirname(resolve(folder)) === runs) rmSync(folder, { recursive: true, force: true });
    },
  }).finally(() => clearInterval(ticks));
  // maxRSS is in KiB and includes all threads.
  return {
    exploration,
    elapsedMs: performance.now() - begin,
    peakMemory: process.resourceUsage().maxRSS * 1024,
  };
}

/**
 * Returns the exit code of one shard. An empty shard passes. A shard that misses an expected violation is unknown,
 * because another shard may have found it.
 */
function shardExitCode(report: CampaignReport, isEmpty: boolean): ExitCode {
  if (report.interrupted) return EXIT.interrupted;
  if (isEmpty) return EXIT.met;
  const exit = campaignExitCode(report);
  return exit === EXIT.violated && report.tally.invalid === 0 ? EXIT.unknown : exit;
}

/** Loads a plan that this exploration saved. Throws if it is invalid. */
function loadSavedPlan(file: string, catalogue: Catalogue): Plan {
  const loaded = loadPlan(file, {}, catalogue);
  if ('problems' in loaded) throw new Error(formatProblems(loaded.problems));
  return loaded.plan;
}

function campaignHeader(
  { plan, trial, seeds, whyRealTime }: Campaign,
  { jobs, steer, shard, queue, verbose }: ExploreCliOptions,
): readonly string[] {
  const { system, seed } = plan;
  const bugs = system.bugs.length > 0 ? chalk.yellow(` · seeded: ${system.bugs.join(', ')}`) : '';
  const local = trial.cost === 'thread' ? ` on ${plural(jobs, 'thread')}` : `, ${jobs} at a time`;
  return [
    `${chalk.bold(plan.name)} · ${systemDisplayPath(system.name)} on host ${plan.host}${bugs} · ${seeds === Infinity ? 'seeds' : plural(seeds, 'seed')} from ${chalk.bold(String(seed))}${shard === undefined ? '' : `, shard ${shardName(shard)}`}${queue === undefined ? local : ' on the workers of a queue'}`,
    ...(whyRealTime === undefined ? [] : [chalk.yellow(`running in real time, because ${whyRealTime}`)]),
    ...(plan.explore?.faults?.length === 0 && plan.nemesis.length > 0
      ? [
          chalk.yellow(
            '`explore.faults: []` turns off the faults in `nemesis` too; to keep them, list them in `explore.nemesis` or remove `explore.faults`',
          ),
        ]
      : []),
    ...(verbose
      ? [
          chalk.dim(
            steer
              ? 'about half of the seeds build on earlier seeds that reached something rare; --no-steer turns this off'
              : 'each variation is generated from its seed alone',
          ),
        ]
      : []),
  ];
}

function notReproducedText(seed: number): string {
  return `seed ${seed} did not fail again when it was recorded; this is a bug in Faultline, please report it`;
}
