/** Runs the campaign of a plan from its start to its report, and records and shrinks its failures. */
import { rmSync } from 'node:fs';
import { basename, dirname, resolve } from 'node:path';
import { cpuTimeWithDescendants } from '../../../platform/os/process-table.ts';
import { formatPath } from '../../../platform/text/paths.ts';
import { uncheckedInvariantsOf } from '../../plan/system/chosen-invariants.ts';
import { signatureOf } from '../../judge/findings/finding.ts';
import { MAX_UNKNOWN_FRACTION } from '../../judge/findings/gate.ts';
import { systemEntryOf } from '../../plan/catalogue/system-entry.ts';
import { formatProblems, loadPlan, type Catalogue, type Plan } from '../../plan/index.ts';
import { saveCodeCoverage } from '../../store/coverage/code-files.ts';
import { explore, type ExplorationResult, type FinishedExploration } from '../explore.ts';
import { CampaignFolder, type FinishedCampaign } from '../folder/campaign-folder.ts';
import { runLifeCycle, TIME_IS_UP, type CampaignStorage, type SearchContext } from '../life-cycle.ts';
import type { PlanSubject } from '../outcome.ts';
import { campaignCost } from '../report/cost.ts';
import { hasVerdict } from '../report/failures.ts';
import { createFailureKindListener } from '../report/new-kinds.ts';
import { relocateReport } from '../report/relocate-report.ts';
import { buildReport, type CampaignReport } from '../report/report.ts';
import { searchForMarks } from '../search/reach.ts';
import { withCopyTrials, withNeedOfCopy } from './copies.ts';
import { processExecutor, steeringLagOf, type PlanExecutor, type ShrinkRun } from './executor.ts';
import type { Exploration, ExplorationListener, ExplorationSettings } from './exploration.ts';
import { recordFailures, withReproduction } from './record.ts';
import { discoverFaultMoments } from './survey.ts';
import { saveSeedPlan } from './seed-plan.ts';
import { threadExecutor } from './thread-executor.ts';
import { allowsLastingFaults, lacksSpareNode } from '../space/lasting.ts';
import { bestAddition, suggestedFaults } from '../report/best-addition.ts';
import { hasUnstored, putOffFullDisk, unlessDiskFull } from '../../store/storage-error.ts';

export interface ExplorationHooks {
  readonly signal: AbortSignal;
  readonly listener: ExplorationListener;
  /** Called before the failures are shrunk. */
  readonly onReport: (campaign: FinishedCampaign) => void;
  /** Undefined to leave the failures as they are. */
  readonly shrink: ShrinkRun | undefined;
}

interface Context extends Exploration, CampaignStorage, SearchContext<PlanExecutor> {
  readonly settings: ExplorationSettings;
  readonly listener: ExplorationListener;
}

/** Rejects with `UnexplorableError` or `QueueUnusable`. */
export async function runExploration(
  exploration: Exploration,
  settings: ExplorationSettings,
  { signal, listener, onReport, shrink }: ExplorationHooks,
): Promise<CampaignReport> {
  const { plan, trial, start, knownSignatures } = exploration;
  const { queue, out } = settings;
  const lag = steeringLagOf(trial, settings);
  const storage = CampaignFolder.begin(start, { seed: plan.seed, lag, known: knownSignatures });
  return runLifeCycle({
    storage,
    signal,
    listener,
    duration: settings.for,
    examinesOnExecutor: true,
    async openExecutor(): Promise<PlanExecutor> {
      const shouldShrink = shrink !== undefined;
      if (queue === undefined && trial.cost === 'thread')
        return threadExecutor(exploration, settings, listener, shouldShrink);
      if (queue === undefined)
        return processExecutor(exploration, { ...settings, onNote: listener.onNote }, shrink, signal);
      const { queueExecutor } = await import('./queue-executor.ts');
      return queueExecutor(exploration, {
        queue,
        out,
        journal: storage.journal,
        listener,
        signal,
        shouldShrink,
      });
    },
    async search(search) {
      const context = { ...exploration, ...storage, ...search, settings, listener };
      const cpuBefore = cpuTimeWithDescendants();
      const explored = await exploreSeeds(context);
      const cost = campaignCost(
        explored.cost,
        queue === undefined ? cpuTimeWithDescendants() - cpuBefore : undefined,
      );
      const { invalid, seeds } = explored.tally;
      if (settings.keepGoing !== true && plan.expect === 'valid' && invalid > 0 && seeds < exploration.seeds)
        listener.onNote('stopped at the first finding; --keep-going searches for others');
      const report = await reportOf(explored, search.elapsedMs(), context);
      // A simulation has already run twice, and the programs of a queue's workers may not exist here.
      const isRerun = trial.isDeterministic && trial.cost !== 'thread' && queue === undefined;
      const repeated = isRerun
        ? await search.wait(
            'testing whether the failing seeds repeat',
            withReproduction(report.recorded, signal),
          )
        : report.recorded;
      // Shrinking tests that too, on a shorter plan.
      const recorded =
        exploration.space.mayCopy && shrink === undefined && repeated.length > 0
          ? await search.wait(
              'testing whether the failing seeds need the copy',
              withNeedOfCopy(repeated, search.executor, signal),
            )
          : repeated;
      return {
        report: { ...report, recorded, cost },
        corpus: { command: 'explore', subject: plan.name, ...explored.corpus },
      };
    },
    onReport,
    async examine(report, { executor, wait }) {
      // A variant may expect findings of its own.
      const tolerated =
        plan.explore?.variants === undefined ? (report.known ?? []).map(signatureOf) : undefined;
      for (const { seed, folder, signature, confirmed } of report.recorded) {
        const isShrunk =
          confirmed &&
          !signal.aborted &&
          !hasUnstored() &&
          executor.shrink !== undefined &&
          (await wait(
            `shrinking seed ${seed}`,
            executor.shrink(resolve(folder), signature, signal, tolerated).catch(putOffFullDisk),
          ));
        if (isShrunk !== true) listener.onUnshrunk(folder, signature);
        // The findings of one run often share their cause, so the user decides whether to shrink for each.
        for (const group of report.failures)
          if (group.failures[0]?.seed === seed && signatureOf(group) !== signature)
            listener.onFurtherFinding(folder, signatureOf(group));
      }
      return { report };
    },
    publish: ({ report }) => report,
  });
}

async function exploreSeeds(context: Context): Promise<FinishedExploration> {
  const { plan, space, trial, catalogue, start, settings, listener, executor, folder, signal } = context;
  const { steer, shard, keepGoing = false, for: duration = Infinity } = settings;
  const running = new Set<Plan>();
  const runner: PlanSubject = {
    run(seedPlan, seedSignal) {
      running.add(seedPlan);
      return executor.run(seedPlan, seedSignal).finally(() => running.delete(seedPlan));
    },
  };
  const survey = settings.moments
    ? await context.wait(
        'looking for moments in a first run',
        discoverFaultMoments(context, runner, settings, { signal, write: listener.onNote }),
      )
    : undefined;
  const tellFailures = createFailureKindListener((group, failure) => {
    listener.onFinding(group, failure, false);
    if (failure.plan !== undefined && hasVerdict(group.checker))
      executor.explain?.(loadSavedPlan(failure.plan, catalogue));
  });
  const tellKnown = createFailureKindListener((group, failure) => listener.onFinding(group, failure, true));
  let latest: ExplorationResult | undefined;
  const showProgress = (): void => {
    const remarks = [
      ...(context.isTimeUp() && running.size > 0 ? [TIME_IS_UP, awaitedSeedsText([...running])] : []),
      executor.queue?.workerStatus() ?? executor.status?.() ?? [],
    ].flat();
    listener.onProgress(latest, remarks.length > 0 ? remarks.join(' · ') : undefined);
  };
  const runs = resolve(settings.out, plan.name);
  // The nodes of host `process` do not report their marks.
  const reportsMarks = trial.cost === 'thread' || space.isProgram;
  const exploring = explore(space, {
    ...listener,
    runner: space.mayCopy
      ? withCopyTrials(runner, (reason) => listener.onNote(`each seed sets up its own cluster: ${reason}`))
      : runner,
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
    save: (found) => formatPath(saveSeedPlan(folder, found)),
    onSeed(results) {
      latest = results;
      showProgress();
      if (keepGoing) tellFailures(results.failures);
      tellKnown(results.knownFailures);
    },
    discard(run) {
      // Validate the path: it may come from the journal of a resumed campaign, which is untrusted input.
      if (dirname(resolve(run)) === runs) rmSync(run, { recursive: true, force: true });
    },
  });
  return context.watch(exploring, {
    showProgress,
    hasRequiredCases: () => !(latest?.areRerunsDone ?? !start.earlier?.findings.length),
  });
}

function awaitedSeedsText([first, ...others]: readonly Plan[]): string {
  return `waiting for seed ${first!.seed}${others.length > 0 ? ` and ${others.length} more` : ''}`;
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
    onRecorded: listener.onRecorded,
    planOf: (saved) => loadSavedPlan(saved, catalogue),
    run: (failing, ...rest) =>
      context.wait(`recording seed ${failing.seed}`, executor.record(failing, ...rest)),
  });
  executor.queue?.failureSignal.throwIfAborted();
  const missing = coverage.marks.filter(({ seeds }) => seeds === 0).map(({ mark }) => mark);
  const reach =
    settings.reach && missing.length > 0
      ? await context.wait(
          'searching for the marks that no seed reached',
          searchForMarks(missing, plan, { runner: executor, signal, catalogue }),
        )
      : undefined;
  const report = buildReport(explored, {
    plan: plan.name,
    expect: plan.expect,
    ...(plan.expectedFindings && { expectedFindings: plan.expectedFindings }),
    maxUnknown: plan.explore?.maxUnknown ?? MAX_UNKNOWN_FRACTION,
    uncheckedInvariants: uncheckedInvariantsOf(plan) ?? explored.uncheckedInvariants,
    file,
    system: basename(plan.system.name),
    host: plan.host,
    first: plan.seed,
    steered: settings.steer,
    interrupted: signal.aborted,
    jobs: executor.threads(),
    elapsed,
    reach,
    recorded,
    code: unlessDiskFull(() => saveCodeCoverage(explored.code, () => folder.ensureCreated())),
    marks: coverage.marks,
    met: variationCoverage.items,
    ...(mutators.length > 0 && { mutators }),
    ...(situations.length > 0 && { situations }),
    ...(pace && { pace }),
    exposure: explored.exposure,
    bestAddition: bestAddition(context.space, situations),
    ...(plan.require.outage === undefined && allowsLastingFaults(context.space) && { mayLimitOutages: true }),
    ...(lacksSpareNode(context.space)
      ? { lacksSpareNode: true }
      : plan.require.outage !== undefined &&
        allowsLastingFaults(context.space) && { drawsLastingFaults: true }),
    suggestedFaults: suggestedFaults(context.space),
    traits: traits.report,
    earlier,
  });
  return relocateReport(report, (path) => formatPath(path));
}

/** Loads a plan that this exploration saved. Throws if it is invalid. */
function loadSavedPlan(file: string, catalogue: Catalogue): Plan {
  const loaded = loadPlan(file, {}, catalogue);
  if ('problems' in loaded) throw new Error(formatProblems(loaded.problems));
  return loaded.plan;
}
