/** Implements `faultline go-test`. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { KnownSignatures } from '../../../judge/findings/known.ts';
import { packageNameOf, splitPattern, type SkippedTest } from '../../../run/go/engine.ts';
import { openPackage } from '../../../run/go/go-package.ts';
import { KeptFailures, type Recurrence } from '../../../run/go/kept-failures.ts';
import { openEngine, type OpenedGoEngine } from '../../../run/go/open-engine.ts';
import { GoTestError } from '../../../run/go/toolchain.ts';
import type { TestCase } from '../../../run/command/engine.ts';
import { makeCommandsRunnable } from '../../../../platform/text/own-name.ts';
import { HoldSettingsError } from '../../../run/command/hold-settings.ts';
import { plural } from '../../../../platform/text/text.ts';
import { EXIT, type ExitCode } from '../../exit-codes.ts';
import { listenForInterruption } from '../../interruption.ts';
import { humanOutput, printError, stderr, stdout } from '../../output.ts';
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
import { isReproduced } from '../../../diagnose/replay/confirm.ts';
import { digestOfSources } from '../../../run/command/sources.ts';
import { examineFailures } from '../examine-failures.ts';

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
    const folder = join(options.out, 'go-test', packageNameOf(goPackage));
    const sources = digestOfSources(goPackage.folder);
    engine = await openEngine(
      goPackage,
      { pattern, jobs, settings: options, scratch, folder, sources },
      output.line,
    );
    if (engine.tests.length === 0 && engine.excludedFiles.length === 0)
      throw new GoTestError(
        pattern === '' ? `${path} has no tests` : `no test in ${path} matches ${pattern}`,
      );
    const keptFailures = new KeptFailures(folder, engine.build);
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
  const folders = new Map<string, string>();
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
      if (run.folder !== undefined) folders.set(`${test} ${seed}`, run.folder);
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
  const folderOf = ({ test, seed }: TestCase): string => folders.get(`${test} ${seed}`)!;
  const examined = await examineFailures(
    unknownGroups.map(({ firstCase }) => ({
      folder: folderOf(firstCase),
      name: `${firstCase.test}, seed ${firstCase.seed}`,
      shrinks: options.shrink === true,
    })),
    options.out,
    signal,
  );
  const failures = unknownGroups.map(({ finding, firstCase, seeds }) => ({
    test: firstCase.test,
    ...(finding.test !== firstCase.test && { subtest: finding.test }),
    message: finding.summary,
    ...(finding.place !== undefined && { place: finding.place }),
    seeds,
    output: subject.outputOf(firstCase),
    repeat: repeat(firstCase),
    folder: folderOf(firstCase),
    reproduced: isReproduced(examined.get(folderOf(firstCase))),
    shrunk: examined.get(folderOf(firstCase))?.shrunk,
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
  output.lines(summaryLines(summary, campaign, subject, examined));
  if (options.json === true) stdout.json(summary);
  const [code, mistake] = [
    finishCampaign(campaign, subject, options),
    engine.holds?.notes.ineffectiveOptionError,
  ];
  if (mistake !== undefined) printError(mistake);
  return code === EXIT.met && mistake !== undefined ? EXIT.usage : code;
}
