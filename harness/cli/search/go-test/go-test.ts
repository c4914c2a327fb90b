/** Implements `faultline go-test`. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join, relative } from 'node:path';
import type { KnownSignatures } from '../../../judge/findings/known.ts';
import { splitPattern, type SkippedTest } from '../../../run/go/engine.ts';
import { openPackage } from '../../../run/go/go-package.ts';
import { KeptFailures, type Recurrence } from '../../../run/go/kept-failures.ts';
import { openEngine, type OpenedGoEngine } from '../../../run/go/open-engine.ts';
import { GoTestError } from '../../../run/go/toolchain.ts';
import type { TestCase } from '../../../run/command/engine.ts';
import { makeCommandsRunnable } from '../../../../platform/text/own-name.ts';
import type { HoldExplanation } from '../../../run/command/explain-holds.ts';
import { HoldSettingsError } from '../../../run/command/hold-settings.ts';
import { plural } from '../../../../platform/text/text.ts';
import { EXIT, type ExitCode } from '../../exit-codes.ts';
import { listenForInterruption } from '../../interruption.ts';
import { humanOutput, printError, stderr, stdout } from '../../output.ts';
import { SHRINK_BUDGET_MS, withShrinkStatus } from '../../shared/hold-shrinking.ts';
import { runCampaign } from '../../shared/seed-campaign.ts';
import { formatRerunCommand, type SeedDefaults, type SeedOptions } from '../../options/seed-options.ts';
import {
  finishCampaign,
  findingText,
  listedFindings,
  prepareVerdict,
  type TestSubject,
} from '../../shared/seed-verdict.ts';
import { summaryLines, untestedNotes, type Summary } from './summary.ts';

export interface GoTestOptions extends SeedOptions {
  readonly run?: string;
  readonly seeds: number;
  /** Whether to print the output of every test. */
  readonly showsOutput: boolean;
}

export async function goTest(
  path: string,
  options: GoTestOptions,
  defaults: SeedDefaults,
): Promise<ExitCode> {
  const prepared = prepareVerdict(options);
  if ('problem' in prepared) {
    printError(prepared.problem);
    return EXIT.usage;
  }
  const output = humanOutput(options.json);
  const scratch = mkdtempSync(join(tmpdir(), 'faultline-go-test-'));
  const interrupt = listenForInterruption((line) => stderr.line(line));
  let engine: OpenedGoEngine | undefined;
  try {
    const goPackage = await openPackage(path, scratch, interrupt.signal);
    output.line(`compiling ${path} with ${goPackage.toolchain.version}`);
    const { run: pattern = '', jobs } = options;
    engine = await openEngine(goPackage, { pattern, jobs, settings: options, scratch }, output.line);
    if (engine.tests.length === 0 && engine.excludedFiles.length === 0)
      throw new GoTestError(
        pattern === '' ? `${path} has no tests` : `no test in ${path} matches ${pattern}`,
      );
    const name = relative(goPackage.root, goPackage.folder) || basename(goPackage.folder);
    const keptFailures = new KeptFailures(join(options.out, 'go-test', name), engine.build);
    const repeat = ({ test, seed }: TestCase): string =>
      formatRerunCommand(
        ['go-test', path, '--run', `^${test}$${splitPattern(pattern)[1]}`],
        seed,
        options,
        defaults,
      );
    return await runAll(
      engine,
      { path, keptFailures, repeat, knownSignatures: prepared.knownSignatures, signal: interrupt.signal },
      options,
    );
  } catch (error) {
    if (interrupt.signal.aborted) return EXIT.interrupted;
    if (!(error instanceof GoTestError || error instanceof HoldSettingsError)) throw error;
    stderr.printProgramOutput(makeCommandsRunnable(`faultline: ${error.message}`));
    return EXIT.usage;
  } finally {
    await engine?.close();
    interrupt.dispose();
    rmSync(scratch, { recursive: true, force: true });
  }
}

interface Context {
  readonly path: string;
  readonly keptFailures: KeptFailures;
  readonly knownSignatures: KnownSignatures;
  readonly signal: AbortSignal;
  repeat(testCase: TestCase): string;
}

async function runAll(
  engine: OpenedGoEngine,
  { path, keptFailures, knownSignatures, signal, repeat }: Context,
  options: GoTestOptions,
): Promise<ExitCode> {
  const { seed: firstSeed = 1, seeds, jobs } = options;
  const { tests, excludedFiles } = engine;
  const output = humanOutput(options.json);
  const earlierFailures: (TestCase & { now: Recurrence })[] = [];
  const skips = new Map<string, SkippedTest & { runs: number }>();
  output.line(`running ${plural(tests.length, 'test')} with ${plural(seeds, 'seed')}, ${jobs} at a time`);
  const campaign = await runCampaign(engine, options, {
    unit: 'run',
    knownSignatures,
    signal,
    onRun(run, { newFindings, print }) {
      const { test, seed, status } = run;
      const now = keptFailures.recurrence(run);
      if (now !== undefined) earlierFailures.push({ test, seed, now });
      if (status !== 'passed' && status !== 'skipped') keptFailures.save(run);
      for (const skip of run.skips)
        skips.set(skip.test, { ...skip, runs: (skips.get(skip.test)?.runs ?? 0) + 1 });
      if (options.showsOutput) print().printProgramOutput(run.output);
      else
        for (const finding of newFindings)
          print().line(`seed ${seed} fails ${finding.test}: ${findingText(finding)}`);
    },
  });

  const skippedTests = [...skips.values()].sort((a, b) => a.test.localeCompare(b.test));
  const subject: TestSubject = {
    name: path,
    notes: [...untestedNotes(skippedTests, excludedFiles), ...(engine.holds?.notes.lines ?? [])],
    outputOf: (testCase) => keptFailures.outputFile(testCase),
    rerunCommandFor: repeat,
  };
  const { verdict, runs, passed, failed, unknown, omitted, wasInterrupted, virtualMs, elapsedMs, groups } =
    campaign;
  const unknownGroups = groups.filter(({ isKnown }) => !isKnown);
  const shrunk = options.shrink
    ? await explainFailures(
        engine,
        unknownGroups.map(({ firstCase }) => firstCase),
        signal,
      )
    : [];
  const failures = unknownGroups.map(({ finding, firstCase, seeds }, index) => ({
    test: firstCase.test,
    ...(finding.test !== firstCase.test && { subtest: finding.test }),
    message: finding.summary,
    ...(finding.place !== undefined && { place: finding.place }),
    seeds,
    output: subject.outputOf(firstCase),
    repeat: repeat(firstCase),
    ...(shrunk[index] && { shrunk: shrunk[index] }),
  }));
  const summary: Summary = {
    package: path,
    engine: engine.name,
    verdict,
    tests,
    firstSeed,
    seeds,
    runs,
    passed,
    failed,
    unknown,
    skipped: omitted,
    skippedTests,
    leftOut: excludedFiles,
    interrupted: wasInterrupted,
    virtualMs: Math.round(virtualMs),
    elapsedMs,
    findings: listedFindings(campaign, subject),
    failures,
    earlierFailures,
  };
  output.lines(summaryLines(summary, campaign, subject));
  if (options.json === true) stdout.json(summary);
  const [code, mistake] = [
    finishCampaign(campaign, subject, options),
    engine.holds?.notes.ineffectiveOptionError,
  ];
  if (mistake !== undefined) printError(mistake);
  return code === EXIT.met && mistake !== undefined ? EXIT.usage : code;
}

/** Shrinks the holds of each failure in turn, while there is time. */
async function explainFailures(
  { holds }: OpenedGoEngine,
  failures: readonly TestCase[],
  signal: AbortSignal,
): Promise<readonly (HoldExplanation | undefined)[]> {
  const deadline = performance.now() + SHRINK_BUDGET_MS;
  const explained: (HoldExplanation | undefined)[] = [];
  for (const testCase of failures) {
    const budget = deadline - performance.now();
    if (holds === undefined || budget <= 0) break;
    const name = `${testCase.test}, seed ${testCase.seed}`;
    explained.push(
      await withShrinkStatus(name, (onProgress) => holds.explain(testCase, { budget, signal, onProgress })),
    );
  }
  return explained;
}
