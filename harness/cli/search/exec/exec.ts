/** Implements `faultline exec`. */
import { UnevenCrashes } from '../../../run/command/unnoticed-crashes.ts';
import { dirname } from 'node:path';
import { formatPath } from '../../../../platform/text/paths.ts';
import { verdictOf } from '../../../campaign/report/campaign-result.ts';
import type { CampaignReport } from '../../../campaign/report/report.ts';
import { runTestCampaign } from '../../../campaign/tests/test-campaign.ts';
import type { TestCampaignSettings } from '../../../campaign/tests/test-settings.ts';
import { examineCommand, runName, type SeedResult } from '../../../campaign/tests/examine-command.ts';
import { whileWaiting } from '../../../campaign/waiting.ts';
import type { ExplainedSeed } from '../../../diagnose/cause/explain-seed.ts';
import { withSelection, commandFolder } from '../../../run/command/command-engine.ts';
import type { Selection } from '../../../run/runners/suite/suite.ts';
import { openCommand, whyCannotRun, type CommandSubject } from '../../../run/command/subject.ts';
import { createTestProgress } from '../../../views/terminal/campaign/test-progress.ts';
import { testNotes } from '../../../run/command/command-findings.ts';
import { HoldSettingsError } from '../../../run/command/hold-settings.ts';
import { BuildError } from '../../../run/runners/build/build-tests.ts';
import { elideMiddle } from '../../../../platform/text/text.ts';
import { EXIT, type ExitCode } from '../../exit-codes.ts';
import { listenForInterruption } from '../../interruption.ts';
import { humanOutput, printError, stderr, stdout } from '../../output.ts';
import { runSettingsOf, type SeedOptions } from '../../options/seed-options.ts';
import { campaignErrorExitCode } from '../campaign-exit.ts';
import { campaignSettingsOf, finishTestCampaign } from '../test-campaign.ts';
import { runOnRealFiles, hasRedirectedInput, knownFailureNotes, type FileOptions } from './final-run.ts';
import { faultOptionsProblem, type FaultOptions } from './fault-options.ts';
import { formatExecCommand } from './rerun-command.ts';
import { execJson } from '../../../views/terminal/campaign/exec-json.ts';
import { failedSeedLines } from '../../../views/terminal/seed-lines.ts';
import { causeListLines } from '../../../views/terminal/campaign/exec-finding-lines.ts';
import {
  campaignLines,
  crashNotes,
  MAX_LISTED_SEEDS,
  perSeedLines,
  skipNotes,
} from '../../../views/terminal/campaign/exec-lines.ts';
import { fixStartDate, TODAY } from '../../../plan/fields/start-date.ts';
import { dateOfUnfinished } from '../../../campaign/folder/start.ts';
import { wordsWithReferences } from '../../../secrets/arguments.ts';

export interface ExecOptions extends SeedOptions, FileOptions, FaultOptions, Selection {
  readonly date?: string;
  readonly keepWritten?: boolean;
  readonly split?: boolean;
  readonly failOnCrash?: boolean;
}

export async function exec([program, ...words]: readonly string[], given: ExecOptions): Promise<ExitCode> {
  const argv = [program!, ...wordsWithReferences(words)];
  const resumedDate = given.resume === true ? dateOfUnfinished(commandFolder(argv, given.out)) : undefined;
  const isToday = (given.date ?? TODAY) === TODAY;
  const options = {
    ...given,
    ...(given.check !== undefined && { check: wordsWithReferences([given.check])[0]! }),
    date: (isToday ? resumedDate : undefined) ?? fixStartDate(given.date ?? TODAY),
  };
  const problem = faultOptionsProblem(options) ?? (await whyCannotRun(argv[0]!));
  const settings = problem === undefined ? campaignSettingsOf(options, options.faults && 1) : { problem };
  if ('problem' in settings) {
    printError(settings.problem);
    return EXIT.usage;
  }
  const interrupt = listenForInterruption((line) => stderr.line(line));
  const { signal } = interrupt;
  const output = humanOutput(options.json);
  if (hasRedirectedInput())
    stderr.line("The command gets no standard input. To give it a file, run sh -c 'COMMAND < FILE'.");
  let subject: CommandSubject | undefined;
  try {
    const { failOnCrash, shareFiles, only, skip, faults, check } = options;
    const spec = {
      command: 'exec',
      argv,
      settings: {
        ...runSettingsOf(options),
        date: options.date,
        ...(options.keepWritten && { keepWritten: true }),
        ...(failOnCrash && { failOnCrash }),
        ...(shareFiles && { shareFiles }),
        ...(only !== undefined && { only }),
        ...(skip && { skip }),
        ...(faults && { faults }),
        ...(check !== undefined && { check }),
      },
    } as const;
    if (faults !== undefined)
      return await (await import('./search-crashes.ts')).searchCrashes(spec, settings, options, signal);
    const opening = createTestProgress(stderr, output.line, {
      unit: 'seed',
      isSingleSeed: settings.isSingleSeed,
    });
    subject = await whileWaiting(
      'preparing the command',
      opening,
      openCommand(spec, {
        ...settings,
        signal,
        splits: isSplit(options, settings),
        onNote: opening.onNote,
        onOutput: settings.isSingleSeed ? output.printProgramOutput : undefined,
      }),
    );
    const code = await runAndReport({ subject, argv, settings, signal }, options);
    return signal.aborted && code !== EXIT.violated ? EXIT.interrupted : code;
  } catch (error) {
    if (signal.aborted) return EXIT.interrupted;
    if (!(error instanceof BuildError || error instanceof HoldSettingsError))
      return campaignErrorExitCode(error, signal);
    stderr.printProgramOutput(`faultline: ${error.message}`);
    return EXIT.usage;
  } finally {
    await subject?.close();
    interrupt.dispose();
  }
}

/** Seeds that share files or repeat a list of holds depend on all that the command does. */
function isSplit(
  { split, only, shareFiles, holdsFrom }: ExecOptions,
  { seeds }: TestCampaignSettings,
): boolean {
  return split !== false && seeds > 1 && only === undefined && shareFiles !== true && holdsFrom === undefined;
}

interface Context {
  readonly subject: CommandSubject;
  /** The command as the user gave it. */
  readonly argv: readonly string[];
  readonly settings: TestCampaignSettings;
  readonly signal: AbortSignal;
}

async function runAndReport(
  { subject, argv, settings, signal }: Context,
  options: ExecOptions,
): Promise<ExitCode> {
  const output = humanOutput(options.json);
  const progress = createTestProgress(stderr, output.line, {
    unit: 'seed',
    duration: settings.for,
    isSingleSeed: settings.isSingleSeed,
  });
  const results: SeedResult[] = [];
  const seeds = new Set<number>();
  const rerunCommand = ({
    seed,
    selection,
    holdsFrom,
  }: Pick<SeedResult, 'seed' | 'selection' | 'holdsFrom'>): string =>
    formatExecCommand(argv, seed, {
      ...withSelection(options, selection),
      ...(holdsFrom !== undefined && { holdsFrom: formatPath(holdsFrom) }),
    });
  const crashes = new UnevenCrashes();
  let isSummarized = false;
  const summarize = (report: CampaignReport): void => {
    if (!isSummarized)
      output.lines(
        settings.isSingleSeed ? perSeedLines(results, report) : campaignLines(results, report, seeds.size),
      );
    isSummarized = true;
  };
  return runTestCampaign(subject, settings, {
    signal,
    listener: progress,
    rerunCommand,
    notes: () => [
      ...crashNotes(results),
      ...skipNotes(results),
      ...testNotes(argv, results),
      ...knownFailureNotes(results, options),
      ...new Set(results.flatMap(({ missingDetails = [] }) => missingDetails)),
    ],
    doubt: () => crashes.doubt,
    onRun({ outcome: { details: run }, status }, { tally }) {
      // A night has millions of runs of single tests, and the report has counted them.
      if (run.selection === undefined || run.output !== undefined || run.ignoredCrashes !== undefined)
        results.push({ ...run, result: status });
      seeds.add(run.seed);
      if (run.status === 'passed')
        crashes.add(JSON.stringify(run.selection ?? null), {
          seed: run.seed,
          crashes: run.ignoredCrashes ?? [],
        });
      const isListed =
        (status === 'invalid' || status === 'unknown') && tally.invalid + tally.unknown <= MAX_LISTED_SEEDS;
      if (isListed && !settings.isSingleSeed) progress.onNote(`${runName(run)}: ${elideMiddle(run.reason)}`);
    },
    onReport({ report }) {
      results.sort((a, b) => a.seed - b.seed);
      // A pass is not certain until the final run has ended.
      if (verdictOf(report) !== 'valid') summarize(report);
    },
    async examine(report) {
      const context = { ...settings, subject, signal, listener: progress, rerunCommand };
      const examined = await examineCommand(report, results, context);
      const finalRunProblem = report.interrupted
        ? undefined
        : await runOnRealFiles(subject, results, options, { ...context, lacksInput: hasRedirectedInput() });
      if (finalRunProblem === undefined) return examined;
      return { ...examined, report: { ...examined.report, tests: { ...report.tests!, finalRunProblem } } };
    },
    publish(campaign) {
      const { report, shown, examined, causes } = campaign;
      summarize(report);
      const linesOf = (run: SeedResult, explanation?: ExplainedSeed) =>
        failedSeedLines(run, { ...examined.get(dirname(run.output!))!, ...explanation }, rerunCommand(run), {
          ...options,
          ...settings,
        });
      output.lines(
        settings.isSingleSeed ? shown.flatMap((run) => linesOf(run)) : causeListLines(causes, linesOf),
      );
      output.lines(report.tests!.holdNotes);
      if (options.json === true)
        stdout.json(
          execJson(
            argv,
            campaign,
            { results: [...new Set([...results, ...shown])], seeds: seeds.size, examined },
            rerunCommand,
          ),
        );
      return finishTestCampaign(campaign, subject, settings, options);
    },
  });
}
