/** Implements `faultline explore`. */
import chalk from 'chalk';
import { plural } from '../../../../platform/text/text.ts';
import type { FinishedCampaign } from '../../../campaign/folder/campaign-folder.ts';
import type { Exploration } from '../../../campaign/plans/exploration.ts';
import { variantChoices } from '../../../campaign/plans/identity.ts';
import { runExploration } from '../../../campaign/plans/run-exploration.ts';
import { hasVerdict } from '../../../campaign/report/failures.ts';
import type { CampaignReport } from '../../../campaign/report/report.ts';
import { saveCampaignShard } from '../../../campaign/shards/save-shard.ts';
import { shardPlanOf } from '../../../campaign/shards/plan-identity.ts';
import { shardName } from '../../../campaign/shards/shard.ts';
import { UnexplorableError } from '../../../campaign/space/space.ts';
import { hosts } from '../../../hosts/registry.ts';
import { addKnownFindings, narrowKnownFindings } from '../../../judge/findings/known.ts';
import { campaignCases } from '../../../views/ci/campaign-cases.ts';
import { report as writeReports } from '../../../views/ci/reporters.ts';
import { RESUME_LINE } from '../../../views/terminal/campaign/earlier-lines.ts';
import { explorationLines } from '../../../views/terminal/campaign/explore-lines.ts';
import { createExploreProgress } from '../../../views/terminal/campaign/explore-progress.ts';
import { explorationHeader, explorationListener } from '../../../views/terminal/campaign/explore-view.ts';
import { recordTrend } from '../../../views/terminal/campaign/trend-lines.ts';
import { createTestListener } from '../../../views/terminal/failed-test/listener.ts';
import type { ShownRun } from '../../../views/terminal/failed-test/message.ts';
import type { ShrinkRun } from '../../../campaign/plans/executor.ts';
import { makeCommandsRunnable } from '../../../../platform/text/own-name.ts';
import { EXIT, type ExitCode } from '../../exit-codes.ts';
import { listenForInterruption } from '../../interruption.ts';
import { humanOutput, printError, stderr, stdout } from '../../output.ts';
import { campaignExitCode, campaignErrorExitCode } from '../campaign-exit.ts';
import { loadCampaign } from './campaign.ts';
import type { ExploreCliOptions } from './options.ts';
import { simulatesOwnCode } from '../../../run/plan/source/own-code.ts';
import { UNREPEATED_SIMULATION_ADVICE, unreproducedLines } from '../../../views/terminal/run/unreproduced.ts';
import { narrowedLine } from '../../../views/terminal/known-lines.ts';

export async function exploreFile(
  planArgument: string | undefined,
  givenOptions: ExploreCliOptions,
): Promise<ExitCode> {
  const exploration = await loadCampaign(planArgument, givenOptions);
  if (exploration === undefined) return EXIT.usage;
  const { file, plan, start } = exploration;
  const options = {
    ...givenOptions,
    keepGoing: givenOptions.keepGoing ?? plan.explore?.keepGoing ?? false,
    // Seeds that share nodes would disturb each other with their faults.
    ...(hosts[plan.host].isExclusive && { jobs: 1 }),
  };
  const { out: resultsFolder, shard } = options;
  const progress = createExploreProgress(stderr, { earlierElapsedMs: start.resumed?.elapsedMs ?? 0 });
  const write = (line: string): void => {
    progress.clear();
    if (options.forTest !== true) humanOutput(options.json).line(line);
  };
  const interrupt = listenForInterruption(write);
  for (const line of explorationHeader(exploration, options)) write(line);
  try {
    const test = options.forTest === true ? createTestListener() : undefined;
    const listener = test ?? explorationListener(exploration, progress, write, options);
    const shrink: ShrinkRun = async (folder, signature, signal) => {
      const { shrinkRecordedFailure } = await import('../../diagnose/shrink/shrink-plan.ts');
      const { onShrunk } = listener;
      const settings = { signature, resultsFolder, signal, write, jobs: options.jobs, onShrunk };
      // A script of SQL is not a run, which the message of a test shows.
      return shrinkRecordedFailure(folder, { ...settings, triesScript: test === undefined });
    };
    const report = await runExploration(exploration, options, {
      signal: interrupt.signal,
      listener,
      onReport: (campaign) => test ?? printReport(campaign, exploration, options, write),
      shrink: options.shrink === false ? undefined : shrink,
    });
    if (test !== undefined) await printForTest(report, test.shownRun());
    if (report.interrupted && !options.moments) write(RESUME_LINE);
    const exit = campaignExitCode(report);
    if (shard === undefined || report.interrupted) return exit;
    if (isEmptyShard(report, exploration, options)) return EXIT.met;
    // Another shard may have found an expected violation.
    return exit === EXIT.violated && report.tally.invalid === 0 ? EXIT.unknown : exit;
  } catch (error) {
    progress.clear();
    if (!(error instanceof UnexplorableError)) return campaignErrorExitCode(error, interrupt.signal);
    printError(`${file}: ${error.message}`);
    return EXIT.usage;
  } finally {
    progress.clear();
    interrupt.dispose();
  }
}

async function printForTest(report: CampaignReport, run: ShownRun | undefined): Promise<void> {
  if (campaignExitCode(report) === EXIT.met) return stdout.json({ report, message: '' });
  const { failureMessage } = await import('../../../views/terminal/failed-test/message.ts');
  stdout.json({ report, message: (await failureMessage(report, run)).map(makeCommandsRunnable).join('\n') });
}

function isEmptyShard(
  { tally }: CampaignReport,
  { seeds }: Exploration,
  { shard }: ExploreCliOptions,
): boolean {
  return shard !== undefined && seeds < shard.index && tally.seeds === 0;
}

function printReport(
  campaign: FinishedCampaign,
  exploration: Exploration,
  options: ExploreCliOptions,
  write: (line: string) => void,
): void {
  const { report, folder, startedAt } = campaign;
  const { shard, out, steer, keepGoing = false, variant } = options;
  const { seeds, knownSignatures } = exploration;
  for (const { seed } of report.recorded.filter(({ confirmed }) => !confirmed))
    write(
      chalk.red(
        simulatesOwnCode(exploration.plan)
          ? `seed ${seed} did not fail again when it was recorded. ${UNREPEATED_SIMULATION_ADVICE}`
          : `seed ${seed} did not fail again when it was recorded; this is a bug in Faultline, please report it`,
      ),
    );
  for (const { seed } of report.recorded.filter(({ reproduced }) => reproduced === false))
    for (const line of unreproducedLines(`seed ${seed}`)) write(line);
  for (const line of explorationLines(report, folder, options)) write(line);
  const findings = report.failures.filter(({ checker }) => hasVerdict(checker));
  const { system } = exploration.plan;
  if (options.updateKnown && !report.interrupted)
    for (const entry of narrowKnownFindings(options.known!, report.known ?? [], system))
      write(narrowedLine(entry));
  if (options.updateKnown)
    write(`${options.known}: ${plural(addKnownFindings(options.known!, findings, system), 'finding')} added`);
  const cases = isEmptyShard(report, exploration, options) ? [] : campaignCases(report, folder);
  writeReports(options.reporter, cases, startedAt, humanOutput(options.json));
  const scope = { startedAt, isComplete: !report.interrupted, ...(shard && { shard: shardName(shard) }) };
  for (const line of recordTrend(options.trend, report, scope)) write(line);
  if (options.json) stdout.json(report);
  if (shard === undefined) return;
  const shared = {
    steer,
    'keep-going': keepGoing,
    ...(Number.isFinite(seeds) && { seeds }),
    ...(options.for !== undefined && { for: options.for }),
    ...(variant && { variant: variantChoices(variant) }),
  };
  const plans = [shardPlanOf(exploration)];
  write(
    saveCampaignShard({ command: 'explore', plans, options: shared, shard, out, knownSignatures }, campaign),
  );
}
