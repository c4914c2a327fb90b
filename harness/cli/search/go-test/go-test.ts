/** Implements `faultline go-test`. */
import { runTestCampaign } from '../../../campaign/tests/test-campaign.ts';
import type { TestCampaignSettings } from '../../../campaign/tests/test-settings.ts';
import { groupKey } from '../../../campaign/report/failures.ts';
import { whileWaiting } from '../../../campaign/waiting.ts';
import { formatDuration } from '../../../plan/fields/units.ts';
import { findingText } from '../../../campaign/tests/test-findings.ts';
import { splitPattern, type SkippedTest } from '../../../run/go/engine.ts';
import type { Recurrence } from '../../../run/go/kept-failures.ts';
import { openGoTests, type GoSubject } from '../../../run/go/subject.ts';
import { GoTestError } from '../../../run/go/toolchain.ts';
import type { TestCase } from '../../../run/command/engine.ts';
import { makeCommandsRunnable } from '../../../../platform/text/own-name.ts';
import { HoldSettingsError } from '../../../run/command/hold-settings.ts';
import { plural } from '../../../../platform/text/text.ts';
import { EXIT, type ExitCode } from '../../exit-codes.ts';
import { listenForInterruption } from '../../interruption.ts';
import { humanOutput, printError, stderr, stdout } from '../../output.ts';
import { examineFirstSeeds } from '../../../campaign/tests/examine-failures.ts';
import {
  formatRerunCommand,
  runSettingsOf,
  type SeedDefaults,
  type SeedOptions,
} from '../../options/seed-options.ts';
import { summaryLines, summaryOf, untestedNotes } from '../../../views/terminal/campaign/go-test-lines.ts';
import { createTestProgress } from '../../../views/terminal/campaign/test-progress.ts';
import { campaignErrorExitCode } from '../campaign-exit.ts';
import { campaignSettingsOf, finishTestCampaign } from '../test-campaign.ts';

export interface GoTestOptions extends SeedOptions {
  readonly run?: string;
}

export async function goTest(
  path: string,
  options: GoTestOptions,
  defaults: SeedDefaults & { readonly seeds: number },
): Promise<ExitCode> {
  const settings = campaignSettingsOf(options, options.seed === undefined ? defaults.seeds : undefined);
  if ('problem' in settings) {
    printError(settings.problem);
    return EXIT.usage;
  }
  const output = humanOutput(options.json);
  const interrupt = listenForInterruption((line) => stderr.line(line));
  const { signal } = interrupt;
  const { run: pattern = '' } = options;
  const repeat = ({ test, seed }: TestCase): string =>
    formatRerunCommand(
      ['go-test', path, '--run', `^${test}$${splitPattern(pattern)[1]}`],
      seed,
      options,
      defaults,
    );
  let subject: GoSubject | undefined;
  try {
    const opening = createTestProgress(stderr, output.line, {
      unit: 'run',
      isSingleSeed: settings.isSingleSeed,
    });
    subject = await whileWaiting(
      'building the tests',
      opening,
      openGoTests(
        { command: 'go-test', path, pattern, settings: runSettingsOf(options) },
        { ...settings, signal, onNote: opening.onNote, keepsOutput: settings.isSingleSeed === true },
      ),
    );
    return await runAll({ subject, settings, repeat, signal }, options);
  } catch (error) {
    if (signal.aborted) return EXIT.interrupted;
    if (!(error instanceof GoTestError || error instanceof HoldSettingsError))
      return campaignErrorExitCode(error, signal);
    stderr.printProgramOutput(makeCommandsRunnable(`faultline: ${error.message}`));
    return EXIT.usage;
  } finally {
    await subject?.close();
    interrupt.dispose();
  }
}

interface Context {
  readonly subject: GoSubject;
  readonly settings: TestCampaignSettings;
  readonly signal: AbortSignal;
  repeat(testCase: TestCase): string;
}

async function runAll(
  { subject, settings, signal, repeat }: Context,
  options: GoTestOptions,
): Promise<ExitCode> {
  const { engine, tests } = subject;
  const output = humanOutput(options.json);
  const earlierFailures: (TestCase & { now: Recurrence })[] = [];
  const skips = new Map<string, SkippedTest & { runs: number }>();
  const skippedTests = () => [...skips.values()].sort((a, b) => a.test.localeCompare(b.test));
  const seeds = new Set<number>();
  const printedGroups = new Set<string>();
  const extent =
    settings.seeds < Infinity
      ? `with ${plural(settings.seeds, 'seed')}`
      : `for ${formatDuration(settings.for!)}`;
  const place = settings.queue === undefined ? `${settings.jobs} at a time` : 'on the workers of a queue';
  output.line(`running ${plural(tests.length, 'test')} ${extent}, ${place}`);
  const progress = createTestProgress(stderr, output.line, {
    unit: 'run',
    duration: settings.for,
    isSingleSeed: settings.isSingleSeed,
  });
  return runTestCampaign(subject, settings, {
    signal,
    listener: progress,
    rerunCommand: repeat,
    notes: () => untestedNotes(skippedTests(), engine.excludedFiles),
    onRun({ testCase, outcome: { details }, failures }) {
      const { test, seed } = testCase;
      seeds.add(seed);
      if (details.recurrence !== undefined) earlierFailures.push({ ...testCase, now: details.recurrence });
      for (const skip of details.skips)
        skips.set(skip.test, { ...skip, runs: (skips.get(skip.test)?.runs ?? 0) + 1 });
      if (details.output !== undefined) {
        progress.clear();
        return output.printProgramOutput(details.output);
      }
      for (const finding of failures) {
        const key = groupKey({ ...finding, test });
        if (!printedGroups.has(key))
          progress.onNote(`seed ${seed} fails ${finding.test}: ${findingText(finding)}`);
        printedGroups.add(key);
      }
    },
    onReport() {},
    examine: (report) => examineFirstSeeds(report, { ...settings, signal, listener: progress }),
    publish(campaign) {
      const { report, examined } = campaign;
      const fields = {
        engine: engine.name,
        tests,
        seeds: settings.seeds < Infinity ? settings.seeds : seeds.size,
        skippedTests: skippedTests(),
        leftOut: engine.excludedFiles,
        earlierFailures,
        campaign: campaign.folder,
      };
      const summary = summaryOf(report, fields, examined);
      output.lines(summaryLines(summary, report, examined));
      if (options.json === true) stdout.json(summary);
      return finishTestCampaign(campaign, subject, settings, options);
    },
  });
}
