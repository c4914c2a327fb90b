/** Runs the campaign of a plan from its start to its report, and records and shrinks its failures. */
import { rmSync } from 'node:fs';
import { dirname, relative, resolve } from 'node:path';
import { uncheckedInvariantsOf } from '../../plan/system/chosen-invariants.ts';
import { shellWord } from '../../../platform/text/shell-words.ts';
import { MAX_UNKNOWN_FRACTION } from '../../judge/findings/gate.ts';
import { systemEntryOf } from '../../plan/catalogue/system-entry.ts';
import { formatProblems, loadPlan, type Catalogue, type Plan } from '../../plan/index.ts';
import { saveCodeCoverage } from '../../store/coverage/code-files.ts';
import { replayCommandFor } from '../../store/follow-up-commands.ts';
import { explore, type ExplorationResult, type FinishedExploration } from '../explore.ts';
import { asResumable, CampaignFolder, type FinishedCampaign } from '../folder/campaign-folder.ts';
import { saveCorpus } from '../folder/corpus-file.ts';
import type { Journal } from '../folder/journal.ts';
import { hasVerdict } from '../report/failures.ts';
import { createFailureKindListener } from '../report/new-kinds.ts';
import { relocateReport } from '../report/relocate-report.ts';
import { buildReport, type CampaignReport } from '../report/report.ts';
import { searchForMarks } from '../search/reach.ts';
import { localExecutor, steeringLagOf, type Executor, type ShrinkRun } from './executor.ts';
import type { Exploration, ExplorationListener, ExplorationSettings } from './exploration.ts';
import { recordFailures, withReproduction } from './record.ts';
import { discoverFaultMoments } from './survey.ts';
import { saveSeedPlan } from './seed-plan.ts';

/** Interval in ms for updating progress and checking `--for`, even if no seed finishes. */
const TICK_MS = 1000;

export interface ExplorationHooks {
  readonly signal: AbortSignal;
  readonly listener: ExplorationListener;
  /** Called before the failures are shrunk. */
  readonly onReport: (campaign: FinishedCampaign) => void;
  /** Undefined to leave the failures as they are. */
  readonly shrink: ShrinkRun | undefined;
  /** Runs a recorded failure again, and tells whether it has the finding. */
  readonly reproduce: (
    folder: string,
    signature: string,
    signal: AbortSignal,
  ) => Promise<boolean | undefined>;
}

interface Context extends Exploration {
  readonly settings: ExplorationSettings;
  readonly listener: ExplorationListener;
  readonly executor: Executor;
  readonly folder: CampaignFolder;
  readonly journal: Journal;
  /** Also aborts if the executor fails. */
  readonly signal: AbortSignal;
}

/** Rejects with `UnexplorableError` or `QueueUnusable`. */
export async function runExploration(
  exploration: Exploration,
  settings: ExplorationSettings,
  { signal, listener, onReport, shrink, reproduce }: ExplorationHooks,
): Promise<CampaignReport> {
  const { plan, trial, start, knownSignatures } = exploration;
  const { queue } = settings;
  const startedAt = new Date();
  const lag = steeringLagOf(trial, settings);
  const { folder, journal } = CampaignFolder.begin(start, { seed: plan.seed, lag, known: knownSignatures });
  let executor: Executor | undefined;
  let state: Parameters<CampaignFolder['end']>[1] = 'failed';
  try {
    executor =
      queue === undefined
        ? localExecutor(exploration, settings, shrink, signal)
        : await (
            await import('./queue-executor.ts')
          ).queueExecutor(exploration, {
            queue,
            out: settings.out,
            journal,
            listener,
            signal,
            shouldShrink: shrink !== undefined,
          });
    const either = AbortSignal.any([signal, executor.failureSignal]);
    const context = { ...exploration, settings, listener, executor, folder, journal, signal: either };
    const begin = performance.now();
    const explored = await exploreSeeds(context);
    // Include the time from before `--resume`, because the seeds from that time are counted too.
    const found = await reportOf(explored, journal.elapsedMs + performance.now() - begin, context);
    // A simulation has already run twice, and the programs of a queue's workers may not exist here.
    const isRerun = trial.isDeterministic && trial.cost !== 'thread' && queue === undefined;
    const report = isRerun
      ? { ...found, recorded: await withReproduction(found.recorded, reproduce, signal) }
      : found;
    const path = folder.ensureCreated();
    if (!report.interrupted) saveCorpus(path, { command: 'explore', subject: plan.name, ...explored.corpus });
    folder.saveReport(report);
    onReport({ report, folder: relative(process.cwd(), path), startedAt });
    for (const { folder: run, signature, confirmed } of report.recorded) {
      const isShrunk =
        confirmed && !signal.aborted && (await executor.shrink?.(resolve(run), signature, signal));
      if (isShrunk !== true) listener.onUnshrunk(run);
    }
    state = report.interrupted ? 'interrupted' : 'finished';
    return report;
  } catch (error) {
    if (signal.aborted) state = 'interrupted';
    throw executor === undefined ? error : asResumable(error);
  } finally {
    await executor?.close(state === 'finished');
    folder.end(journal, state, executor !== undefined && queue !== undefined);
  }
}

async function exploreSeeds(context: Context): Promise<FinishedExploration> {
  const { plan, space, trial, catalogue, start, settings, listener, executor, folder, signal } = context;
  const { steer, shard, keepGoing = false, for: duration = Infinity } = settings;
  const survey = settings.moments
    ? await discoverFaultMoments(context, executor.runner, settings, { signal, write: listener.onNote })
    : undefined;
  const tellFailures = createFailureKindListener((group, failure) => {
    listener.onFinding(group, failure, false);
    if (failure.plan !== undefined && hasVerdict(group.checker))
      executor.explain?.(loadSavedPlan(failure.plan, catalogue));
  });
  const tellKnown = createFailureKindListener((group, failure) => listener.onFinding(group, failure, true));
  const begin = performance.now();
  let latest: ExplorationResult | undefined;
  const ticks = setInterval(() => {
    listener.onProgress(latest, executor.workerStatus());
    if (performance.now() - begin >= duration && (latest?.areRerunsDone ?? !start.earlier?.findings.length))
      executor.abortQueuedSeeds?.();
  }, TICK_MS);
  const runs = resolve(settings.out, plan.name);
  // The nodes of host `process` do not report their marks.
  const reportsMarks = trial.cost === 'thread' || space.isProgram;
  const explored = await explore(space, {
    ...listener,
    runner: executor.runner,
    firstSeed: plan.seed,
    seeds: context.seeds,
    ...(shard && { shard }),
    duration,
    jobs: executor.jobs,
    steer,
    keepGoing,
    signal,
    knownSignatures: context.knownSignatures,
    journal: context.journal,
    steeringLag: context.journal.head.lag,
    earlier: start.earlier && { corpus: start.earlier, catalogue },
    ...survey,
    marks: (reportsMarks ? systemEntryOf(plan, catalogue).marks : undefined) ?? {},
    save: (found) => relative(process.cwd(), saveSeedPlan(folder, found)),
    onSeed(results) {
      latest = results;
      listener.onProgress(results, executor.workerStatus());
      if (keepGoing) tellFailures(results.failures);
      tellKnown(results.knownFailures);
    },
    discard(run) {
      // Validate the path: it may come from the journal of a resumed campaign, which is untrusted input.
      if (dirname(resolve(run)) === runs) rmSync(run, { recursive: true, force: true });
    },
  }).finally(() => clearInterval(ticks));
  executor.failureSignal.throwIfAborted();
  return explored;
}

async function reportOf(
  explored: FinishedExploration,
  elapsed: number,
  context: Context,
): Promise<CampaignReport> {
  const { file, plan, catalogue, settings, listener, executor, folder, signal } = context;
  const { coverage, variationCoverage, mutators, traits, earlier, pace, situations } = explored;
  const recorded = await recordFailures(explored.failures.groups, {
    resultsFolder: settings.out,
    signal,
    onEvent: (event) => void (event.kind === 'judged' && listener.onRecorded(event)),
    planOf: (saved) => loadSavedPlan(saved, catalogue),
    run: executor.record,
    reproduce: (run, saved) => [replayCommandFor(run), `faultline run ${shellWord(saved)}`],
  });
  executor.failureSignal.throwIfAborted();
  const missing = coverage.marks.filter(({ seeds }) => seeds === 0).map(({ mark }) => mark);
  const reach =
    settings.reach && missing.length > 0
      ? await searchForMarks(missing, plan, { runner: executor.runner, signal, catalogue })
      : undefined;
  const report = buildReport(explored, {
    plan: plan.name,
    expect: plan.expect,
    ...(plan.expectedFindings && { expectedFindings: plan.expectedFindings }),
    maxUnknown: plan.explore?.maxUnknown ?? MAX_UNKNOWN_FRACTION,
    uncheckedInvariants: uncheckedInvariantsOf(plan),
    file,
    host: plan.host,
    first: plan.seed,
    steered: settings.steer,
    interrupted: signal.aborted,
    jobs: executor.threads(),
    elapsed,
    reach,
    recorded,
    code: saveCodeCoverage(explored.code, () => folder.ensureCreated()),
    marks: coverage.marks,
    met: variationCoverage.items,
    ...(mutators.length > 0 && { mutators }),
    ...(situations.length > 0 && { situations }),
    ...(pace && { pace }),
    traits: traits.report,
    earlier,
  });
  return relocateReport(report, (path) => relative(process.cwd(), path));
}

/** Loads a plan that this exploration saved. Throws if it is invalid. */
function loadSavedPlan(file: string, catalogue: Catalogue): Plan {
  const loaded = loadPlan(file, {}, catalogue);
  if ('problems' in loaded) throw new Error(formatProblems(loaded.problems));
  return loaded.plan;
}
