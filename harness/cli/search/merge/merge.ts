/** Implements `faultline merge`: combines the shards of a campaign as if it had run on one machine. */
import chalk from 'chalk';
import { cpSync, existsSync, lstatSync, realpathSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { mergeShards, type MergedCampaign } from '../../../campaign/shards/merge.ts';
import { findShards, type FoundRecord } from '../../../campaign/shards/shard-record.ts';
import { CampaignFolder } from '../../../campaign/folder/campaign-folder.ts';
import { saveMergedCodeCoverage } from '../../../store/coverage/code-files.ts';
import { mergedReport } from '../../../campaign/report/merged-report.ts';
import { relocateReport } from '../../../campaign/report/relocate-report.ts';
import type { CampaignReport } from '../../../campaign/report/report.ts';
import { campaignCases } from '../../../views/ci/campaign-cases.ts';
import { testCaseForRun, runStatusOf, type ReportedRun } from '../../../views/ci/outcome.ts';
import type { RunStatus, TestCase } from '../../../views/ci/test-case.ts';
import { makeFolder } from '../../../store/make-folder.ts';
import { isInside } from '../../../store/run-files.ts';
import { RunFolder } from '../../../store/run-folder.ts';
import { safeCommands, followUpCommands } from '../../../store/follow-up-commands.ts';
import { shrunkRunsOf } from '../../../store/shrunk-runs.ts';
import { plural } from '../../../../platform/text/text.ts';
import { EXIT, worstExit, type ExitCode } from '../../exit-codes.ts';
import { campaignExitCode } from '../campaign-exit.ts';
import { explorationLines } from '../../../views/terminal/explore-lines.ts';
import { humanOutput, printError, stdout } from '../../output.ts';
import type { Reporter } from '../../options/reporter-option.ts';
import { report, whyUnwritable } from '../../../views/ci/reporters.ts';
import { outcomeLines, summaryLines } from '../../run/run/summary.ts';
import { recordTrend, whyNoTrend } from '../../../views/terminal/campaign/trend-lines.ts';
import type { VerboseOptions } from '../../../views/terminal/verbose.ts';

export interface MergeCliOptions extends VerboseOptions {
  readonly out: string;
  readonly reporter: readonly Reporter[];
  readonly json?: boolean;
  /** File to which a coverage record is appended for each exploration. */
  readonly trend?: string;
}

/** The merged result of a campaign. */
interface CampaignResult {
  readonly runs: readonly ReportedRun[];
  readonly exploration: CampaignReport | undefined;
  readonly cases: readonly TestCase[];
  readonly exit: ExitCode;
}

export function merge(folders: readonly string[], options: MergeCliOptions): ExitCode {
  const absent = folders.find((folder) => !existsSync(folder));
  const problem =
    absent === undefined
      ? (whyUnwritable(options.reporter) ?? whyNoTrend(options.trend))
      : `there is no folder ${absent}`;
  if (problem !== undefined) {
    printError(problem);
    return EXIT.usage;
  }
  const found = folders.map((folder) => ({ folder, shards: findShards(folder) }));
  const unread = found.flatMap(({ shards }) => shards.filter((one) => 'problem' in one));
  for (const { file, problem } of unread) printError(`${file}: ${problem}`);
  if (unread.length > 0) return EXIT.usage;
  // Key by absolute path, so that a directory given twice does not count as a duplicate shard.
  const records = new Map(
    found.flatMap(({ shards }) =>
      shards.flatMap((one) => ('record' in one ? [[resolve(one.file), one] as const] : [])),
    ),
  );
  if (records.size === 0) {
    printError(
      `no shard in ${folders.join(', ')}: run and explore write one to shards/ in their --out directory when given --shard 3/8`,
    );
    return EXIT.usage;
  }
  const merging = mergeShards([...records.values()]);
  if ('problem' in merging) {
    printError(merging.problem);
    return EXIT.usage;
  }
  if (options.trend !== undefined && merging.campaigns.every(({ campaign }) => campaign.command === 'run')) {
    printError('--trend: these shards come from "run", which records no coverage; remove --trend');
    return EXIT.usage;
  }
  const output = humanOutput(options.json);
  for (const { folder, shards } of found)
    if (shards.length === 0) output.line(chalk.yellow(`${folder} has no shard: its job did not finish`));
  const wholes = merging.campaigns.map((campaign) => {
    const campaignResult =
      campaign.campaign.command === 'run'
        ? mergedRuns(campaign, options)
        : mergedExploration(campaign, options);
    output.lines([mergeHeadline(campaign), ...campaignResult.lines, ...missingShardLines(campaign), '']);
    return { ...campaign, ...campaignResult };
  });
  if (options.json)
    stdout.json(
      wholes.map(({ campaign, missing, runs, exploration, exit }) => ({
        command: campaign.command,
        shards: campaign.of,
        missing,
        exit,
        ...(exploration === undefined ? { runs } : { exploration }),
      })),
    );
  const started = wholes.flatMap(({ records }) => records.map(({ record }) => record.started)).sort()[0]!;
  report(
    options.reporter,
    wholes.flatMap((campaignResult) => [
      ...campaignResult.cases,
      ...campaignResult.missing.map((shard) =>
        testCaseForRun(placeholderForMissingShard(shard, campaignResult)),
      ),
    ]),
    new Date(started),
    output,
  );
  return worstExit(wholes.map(({ exit }) => exit));
}

function mergeHeadline({ campaign: { command, of, plans }, missing }: MergedCampaign): string {
  const names = plans.length === 1 ? plans[0]!.name : plural(plans.length, 'plan');
  return chalk.bold(`${command} of ${names}: ${of - missing.length} of ${plural(of, 'shard')}`);
}

function missingShardLines({
  campaign: { of },
  missing,
  records,
  differenceFromLargest,
}: MergedCampaign): readonly string[] {
  const interrupted = records.filter(({ record }) => record.interrupted).map(({ record }) => record.shard);
  const formatShards = (shards: readonly number[]): string =>
    shards.map((shard) => `${shard}/${of}`).join(', ');
  return [
    ...(interrupted.length > 0 ? [chalk.red(`✗ interrupted: ${formatShards(interrupted)}`)] : []),
    ...(missing.length > 0
      ? [chalk.red(`✗ missing: ${formatShards(missing)}; their results are unknown`)]
      : []),
    ...(differenceFromLargest === undefined
      ? []
      : [
          chalk.red(
            `✗ ${records.map(({ file }) => file).join(', ')}: from a different campaign than the others: ${differenceFromLargest}`,
          ),
        ]),
  ];
}

type ResultWithLines = CampaignResult & { readonly lines: readonly string[] };

function mergedRuns(mergedCampaign: MergedCampaign, { out, verbose }: MergeCliOptions): ResultWithLines {
  const runs = mergedCampaign.records
    .flatMap((found) => (found.record.runs ?? []).map((run) => copyShardRun(run, found, out)))
    .sort((a, b) => a.round - b.round);
  const outcomes = runs.map((run) => ({ ...run, exit: EXIT_BY_STATUS[runStatusOf(run)] }));
  const lines = [
    ...outcomes.flatMap((run) => (run.exit === EXIT.met ? [] : outcomeLines(run, { verbose }))),
    ...summaryLines(outcomes, true),
  ];
  return {
    runs,
    cases: runs.map(testCaseForRun),
    exploration: undefined,
    lines,
    exit: downgradeExitIfIncomplete(worstExit(outcomes.map(({ exit }) => exit)), mergedCampaign),
  };
}

const EXIT_BY_STATUS: { readonly [standing in RunStatus]: ExitCode } = {
  met: EXIT.met,
  allowed: EXIT.met,
  'left out': EXIT.met,
  violated: EXIT.violated,
  unknown: EXIT.unknown,
  'not run': EXIT.unknown,
  failed: EXIT.harness,
};

/** Copies a shard's run folder to `resultsFolder` and updates the run's path and reproduction commands. */
function copyShardRun(
  run: NonNullable<FoundRecord['record']['runs']>[number],
  from: FoundRecord,
  resultsFolder: string,
): ReportedRun {
  const { folder, verdict, failure } = run;
  const localFolder = folder === undefined ? undefined : copyShardFile(resultsFolder, folder, from);
  const commands = (written: readonly string[]): readonly string[] =>
    localFolder !== undefined && existsSync(localFolder)
      ? followUpCommands(new RunFolder(localFolder), written)
      : safeCommands(written);
  const relocatedVerdict = verdict && { ...verdict, reproduce: [...commands(verdict.reproduce)] };
  return { ...run, folder: localFolder, verdict: relocatedVerdict, failure };
}

/** Copies a file or folder of a shard into `resultsFolder`, if the shard uploaded it, and returns its path. */
function copyShardFile(resultsFolder: string, path: string, foundRecord: FoundRecord): string {
  const { out: from } = foundRecord;
  const [source, target] = [resolve(from, path), resolve(resultsFolder, path)];
  // A shard record is untrusted input: copy nothing from outside the shard's folder, and nothing to outside `resultsFolder`.
  const isCopied =
    existsSync(source) &&
    isInside(realpathSync(from), realpathSync(source)) &&
    isInside(resultsFolder, target);
  if (!isCopied) return relative(process.cwd(), source);
  if (lstatSync(target, { throwIfNoEntry: false }) === undefined) {
    makeFolder(join(target, '..'));
    const filter = (file: string): boolean => lstatSync(file).isFile() || lstatSync(file).isDirectory();
    cpSync(realpathSync(source), target, { recursive: true, filter });
    for (const shrunk of shrunkRunsOf(source))
      copyShardFile(resultsFolder, relative(from, shrunk), foundRecord);
  }
  return relative(process.cwd(), target);
}

function mergedExploration(
  mergedCampaign: MergedCampaign,
  { out, trend, verbose }: MergeCliOptions,
): ResultWithLines {
  const reports = mergedCampaign.records.flatMap((found) => {
    const { exploration } = found.record;
    return exploration === undefined
      ? []
      : [relocateReport(exploration, (path) => copyShardFile(out, path, found))];
  });
  const { plan, first } = reports[0]!;
  const folder = new CampaignFolder(out, plan, first, new Date());
  const shards = reports.flatMap(({ code }) => code ?? []);
  const code = saveMergedCodeCoverage(shards, () => relative(process.cwd(), folder.ensureCreated()));
  const exploration = { ...mergedReport(reports), code };
  const missingShards = mergedCampaign.missing.map((shard) => `${shard}/${mergedCampaign.campaign.of}`);
  folder.saveReport({ ...exploration, ...(missingShards.length > 0 && { missingShards }) });
  const { started } = mergedCampaign.records[0]!.record;
  const lines = [
    ...explorationLines(exploration, relative(process.cwd(), folder.path!), { verbose }),
    ...recordTrend(trend, exploration, {
      startedAt: new Date(started),
      isComplete: isComplete(mergedCampaign),
    }),
  ];
  const exit = downgradeExitIfIncomplete(
    campaignExitCode({ ...exploration, interrupted: false }),
    mergedCampaign,
  );
  return {
    runs: [],
    cases: campaignCases(exploration, relative(process.cwd(), folder.path!)),
    exploration,
    lines,
    exit,
  };
}

/** Downgrades the result to unknown if a shard is missing or interrupted. Violations and internal errors are kept. */
function downgradeExitIfIncomplete(exit: ExitCode, mergedCampaign: MergedCampaign): ExitCode {
  if (isComplete(mergedCampaign) || exit === EXIT.harness) return exit;
  const expectsViolation = mergedCampaign.records.some(
    ({ record }) => record.exploration?.expect === 'invalid',
  );
  // Do not report an expected violation as missed: the missing shard might have found it.
  return exit === EXIT.violated && !expectsViolation ? exit : EXIT.unknown;
}

function isComplete({ missing, records }: MergedCampaign): boolean {
  return missing.length === 0 && records.every(({ record }) => !record.interrupted);
}

function placeholderForMissingShard(shard: number, { campaign }: MergedCampaign): ReportedRun {
  const name = `shard ${shard}/${campaign.of}`;
  return {
    file: name,
    plan: name,
    seed: campaign.plans[0]!.seed,
    round: 0,
    wasRun: false,
    seconds: 0,
    folder: undefined,
    verdict: undefined,
    failure: `${name} is missing`,
  };
}
