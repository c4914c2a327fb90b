/** Implements `faultline exec`. */
import { dirname } from 'node:path';
import { runTestCampaign, type TestCampaignSettings } from '../../../campaign/tests/test-campaign.ts';
import { listedFindings } from '../../../campaign/tests/test-findings.ts';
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
import { applyChanges, type FileOptions } from './apply-changes.ts';
import { formatExecCommand } from './rerun-command.ts';
import { execJson } from '../../../views/terminal/campaign/exec-json.ts';
import { failedSeedLines, repetitionLines } from '../../../views/terminal/seed-lines.ts';
import { examineFailures } from '../examine-failures.ts';
import {
  campaignLines,
  crashNotes,
  decisiveSeeds,
  MAX_LISTED_SEEDS,
  perSeedLines,
  skipNotes,
  type SeedResult,
} from '../../../views/terminal/campaign/exec-lines.ts';

export interface ExecOptions extends SeedOptions, FileOptions {
  readonly failOnCrash?: boolean;
}

export async function exec(argv: readonly string[], options: ExecOptions): Promise<ExitCode> {
  const problem = await whyCannotRun(argv[0]!);
  const settings = problem === undefined ? campaignSettingsOf(options, undefined) : { problem };
  if ('problem' in settings) {
    printError(settings.problem);
    return EXIT.usage;
  }
  const interrupt = listenForInterruption((line) => stderr.line(line));
  const { signal } = interrupt;
  const output = humanOutput(options.json);
  let subject: CommandSubject | undefined;
  try {
    const { failOnCrash, shareFiles } = options;
    subject = await openCommand(
      {
        command: 'exec',
        argv,
        settings: {
          ...runSettingsOf(options),
          ...(failOnCrash && { failOnCrash }),
          ...(shareFiles && { shareFiles }),
        },
      },
      {
        ...settings,
        signal,
        onNote: output.line,
        onOutput: settings.isSingleSeed ? output.printProgramOutput : undefined,
      },
    );
    const code = await runAndReport({ subject, argv, settings, signal }, options);
    if (!signal.aborted) await applyChanges(subject.files, options);
    return code;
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
  const progress = createTestProgress(stderr, output.line, { unit: 'seed', duration: settings.for });
  const results: SeedResult[] = [];
  const rerunCommand = ({ seed }: { readonly seed: number }): string =>
    formatExecCommand(argv, seed, options);
  const campaign = await runTestCampaign(subject, settings, {
    signal,
    listener: progress,
    rerunCommand,
    notes: () => [...crashNotes(results), ...skipNotes(results), ...testNotes(argv, results)],
    onRun({ outcome: { details: run }, status }, { tally }) {
      results.push({ ...run, result: status });
      const isListed =
        (status === 'invalid' || status === 'unknown') && tally.invalid + tally.unknown <= MAX_LISTED_SEEDS;
      if (isListed && !settings.isSingleSeed) progress.onNote(`seed ${run.seed}: ${elideMiddle(run.reason)}`);
    },
  }).finally(progress.clear);
  const { report } = campaign;
  results.sort((a, b) => a.seed - b.seed);
  output.lines((settings.isSingleSeed ? perSeedLines : campaignLines)(results, report));
  const [first] = decisiveSeeds(results, report);
  const examples = listedFindings(report).flatMap(({ known, output }) =>
    known ? [] : results.filter((run) => run.output === output),
  );
  const failedSeeds = [...new Set([...(first ? [first] : []), ...examples])].map((run) => ({
    folder: dirname(run.output!),
    name: `seed ${run.seed}`,
    shrinks: run === first && !settings.isSingleSeed && options.shrink === true,
  }));
  const examined = await examineFailures(failedSeeds, options.out, signal);
  if (first !== undefined)
    output.lines(failedSeedLines(first, examined.get(failedSeeds[0]!.folder)!, rerunCommand(first), options));
  for (const { folder, name } of failedSeeds.slice(1))
    output.lines(repetitionLines(examined.get(folder)!, name));
  output.lines(report.tests!.holdNotes);
  if (options.json === true) stdout.json(execJson(argv, campaign, results, examined, rerunCommand));
  return finishTestCampaign(campaign, subject, settings, options);
}
