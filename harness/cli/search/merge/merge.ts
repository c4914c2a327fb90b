/** Implements `faultline merge`: combines the shards of a campaign as if it had run on one machine. */
import chalk from 'chalk';
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import type { CampaignReport } from '../../../campaign/report/report.ts';
import { isComplete, mergeReports, mergeRuns } from '../../../campaign/shards/merge-reports.ts';
import { mergeShards, type MergedCampaign } from '../../../campaign/shards/merge.ts';
import { findShards } from '../../../campaign/shards/shard-record.ts';
import { campaignCases } from '../../../views/ci/campaign-cases.ts';
import { runStatusOf, testCaseForRun, type ReportedRun } from '../../../views/ci/outcome.ts';
import { report, whyUnwritable, type Reporter } from '../../../views/ci/reporters.ts';
import { testCaseForError, type RunStatus, type TestCase } from '../../../views/ci/test-case.ts';
import { pageLine } from '../../../views/terminal/campaign/earlier-lines.ts';
import { crashSearchLines } from '../../../views/terminal/campaign/crash-search-lines.ts';
import { explorationLines } from '../../../views/terminal/campaign/explore-lines.ts';
import {
  inputLines,
  mergeHeadline,
  missingShardLines,
  NO_CORPUS_LINE,
} from '../../../views/terminal/campaign/merge-lines.ts';
import { mergedTestLines } from '../../../views/terminal/campaign/test-lines.ts';
import { recordTrend, whyNoTrend } from '../../../views/terminal/campaign/trend-lines.ts';
import { outcomeLines, summaryLines } from '../../../views/terminal/run/run-summary.ts';
import type { VerboseOptions } from '../../../views/terminal/verbose.ts';
import { EXIT, worstExit, type ExitCode } from '../../exit-codes.ts';
import { humanOutput, printError, stdout } from '../../output.ts';
import { campaignExitCode } from '../campaign-exit.ts';
import { whyMixed } from '../../../campaign/shards/shard-inputs.ts';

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
      `no shard in ${folders.join(', ')}: run, explore, exec and go-test write one to shards/ in their --out directory when given --shard 3/8`,
    );
    return EXIT.usage;
  }
  const merging = mergeShards([...records.values()]);
  if ('problem' in merging) {
    printError(merging.problem);
    return EXIT.usage;
  }
  if (
    options.trend !== undefined &&
    merging.campaigns.every(({ campaign }) => campaign.command !== 'explore')
  ) {
    const { command } = merging.campaigns[0]!.campaign;
    printError(`--trend: these shards come from "${command}", which records no coverage; remove --trend`);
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
    output.lines([
      mergeHeadline(campaign),
      ...campaignResult.lines,
      ...inputLines(campaign),
      ...missingShardLines(campaign),
      '',
    ]);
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

type ResultWithLines = CampaignResult & { readonly lines: readonly string[] };

function mergedRuns(mergedCampaign: MergedCampaign, { out, verbose }: MergeCliOptions): ResultWithLines {
  const runs = mergeRuns(mergedCampaign, out).map(({ folder, verdict, failure, ...run }) => ({
    ...run,
    folder,
    verdict,
    failure,
  }));
  const mixed = whyMixed(mergedCampaign.inputDifferences);
  const outcomes = runs.map((run) => ({ ...run, exit: EXIT_BY_STATUS[runStatusOf(run)] }));
  const lines = [
    ...outcomes.flatMap((run) => (run.exit === EXIT.met ? [] : outcomeLines(run, { verbose }))),
    ...summaryLines(outcomes, true),
  ];
  return {
    runs,
    cases: [...runs.map(testCaseForRun), ...(mixed === undefined ? [] : [testCaseForError('merge', mixed)])],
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

function mergedExploration(
  mergedCampaign: MergedCampaign,
  { out, trend, verbose }: MergeCliOptions,
): ResultWithLines {
  const { report: exploration, folder, startedAt, hasCorpus } = mergeReports(mergedCampaign, out);
  const { tests } = exploration;
  const lines =
    tests === undefined
      ? [
          ...explorationLines(exploration, folder, { verbose }),
          ...recordTrend(trend, exploration, { startedAt, isComplete: isComplete(mergedCampaign) }),
        ]
      : [
          ...(tests.states === undefined ? mergedTestLines(exploration) : crashSearchLines(exploration)),
          ...(tests.optionError === undefined ? [] : [tests.optionError]),
          pageLine(folder),
        ];
  if (!hasCorpus && isComplete(mergedCampaign)) lines.push(chalk.yellow(NO_CORPUS_LINE));
  const exit = downgradeExitIfIncomplete(
    campaignExitCode({ ...exploration, interrupted: false }),
    mergedCampaign,
  );
  return { runs: [], cases: campaignCases(exploration, folder), exploration, lines, exit };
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
