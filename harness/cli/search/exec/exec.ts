/** Implements `faultline exec`. */
import { basename, dirname, join } from 'node:path';
import type { KnownSignatures } from '../../../judge/findings/known.ts';
import { findExecutable } from '../../../../platform/os/executables.ts';
import { holdLines, readHolds, stackLines, unwindDumps, type Dump } from '../../../../tracer/index.ts';
import { lockstepAvailability } from '../../../hosts/programs/lockstep/support.ts';
import { sandboxEnvironment } from '../../../../platform/sandbox/enter.ts';
import { debugLines } from '../../../views/terminal/debug-lines.ts';
import {
  commandEngine,
  commandFolder,
  type CommandEngine,
  type CommandRun,
} from '../../../run/command/command-engine.ts';
import { HoldSettingsError } from '../../../run/command/hold-settings.ts';
import { BuildError, needsBuildStep, buildTests } from '../../../run/runners/build/build-tests.ts';
import { shellWord } from '../../../../platform/text/shell-words.ts';
import { elideMiddle } from '../../../../platform/text/text.ts';
import { EXIT, type ExitCode } from '../../exit-codes.ts';
import { listenForInterruption } from '../../interruption.ts';
import { humanOutput, printError, stderr, stdout } from '../../output.ts';
import { SHRINK_BUDGET_MS, shrunkHoldLines } from '../../shared/hold-shrinking.ts';
import { runCampaign } from '../../shared/seed-campaign.ts';
import { type SeedOptions } from '../../options/seed-options.ts';
import {
  finishCampaign,
  listedFindings,
  prepareVerdict,
  type TestSubject,
} from '../../shared/seed-verdict.ts';
import { formatExecCommand } from './rerun-command.ts';
import { shrinkSeed, type ShrunkSeed } from './shrink-holds.ts';
import {
  campaignLines,
  crashNotes,
  decisiveSeeds,
  MAX_LISTED_SEEDS,
  perSeedLines,
  skipNotes,
  type SeedResult,
} from './summary.ts';

export interface ExecOptions extends SeedOptions {
  readonly failOnCrash?: boolean;
}

export async function exec(argv: readonly string[], options: ExecOptions): Promise<ExitCode> {
  const prepared = (await whyCannotRun(argv[0]!)) ?? prepareVerdict(options);
  if ('problem' in prepared) {
    printError(prepared.problem);
    return EXIT.usage;
  }
  const interrupt = listenForInterruption((line) => stderr.line(line));
  const { signal } = interrupt;
  const output = humanOutput(options.json);
  const parent = commandFolder(argv, options.out);
  let engine: CommandEngine | undefined;
  try {
    if (needsBuildStep(argv)) output.line('building once, outside the seeds');
    const tracedCommand = needsBuildStep(argv) ? await buildTests(argv, join(parent, 'build'), signal) : argv;
    const onOutput = options.seeds === undefined ? output.printProgramOutput : undefined;
    engine = commandEngine(tracedCommand, options, { parent, onOutput });
    return await runAndReport(
      { engine, argv, tracedCommand, knownSignatures: prepared.knownSignatures, signal },
      options,
    );
  } catch (error) {
    if (signal.aborted) return EXIT.interrupted;
    if (!(error instanceof BuildError || error instanceof HoldSettingsError)) throw error;
    stderr.printProgramOutput(`faultline: ${error.message}`);
    return EXIT.usage;
  } finally {
    await engine?.close();
    interrupt.dispose();
  }
}

interface Context {
  readonly engine: CommandEngine;
  /** The command as the user gave it. */
  readonly argv: readonly string[];
  /** What each seed runs. */
  readonly tracedCommand: readonly string[];
  readonly knownSignatures: KnownSignatures;
  readonly signal: AbortSignal;
}

async function runAndReport(context: Context, options: ExecOptions): Promise<ExitCode> {
  const { engine, argv, knownSignatures, signal } = context;
  const output = humanOutput(options.json);
  const isCampaign = options.seeds !== undefined;
  const results: SeedResult[] = [];
  const campaign = await runCampaign(engine, options, {
    unit: 'seed',
    knownSignatures,
    signal,
    onRun(run, { result, counts, print }) {
      results.push({ ...run, result });
      if (
        isCampaign &&
        (result === 'failed' || result === 'unknown') &&
        counts.failed + counts.unknown <= MAX_LISTED_SEEDS
      )
        print().line(`seed ${run.seed}: ${elideMiddle(run.reason)}`);
    },
  });
  results.sort((a, b) => a.seed - b.seed);

  const subject: TestSubject = {
    name: argv.map(shellWord).join(' '),
    notes: [...crashNotes(results), ...skipNotes(results)],
    outputOf: ({ seed }) => results.find((run) => run.seed === seed)!.output!,
    rerunCommandFor: ({ seed }) => formatExecCommand(argv, seed, options),
  };
  output.lines((isCampaign ? campaignLines : perSeedLines)(results, campaign, subject));
  const [first] = decisiveSeeds(results, campaign);
  const stacks = first && (await showStacks(dirname(first.output!), options));
  const shrunk = first && (await explainSeedHolds(first, subject, context, options));
  const { ineffectiveOptionError, lines: notes } = engine.runs.notes;
  output.lines(notes);
  if (ineffectiveOptionError !== undefined) printError(ineffectiveOptionError);
  if (options.json === true) {
    const { verdict, wasInterrupted, elapsedMs } = campaign;
    const failures = results
      .filter(({ status }) => status !== 'passed')
      .map((run) => ({ ...failureJson(run, subject), ...(run === first && { shrunk, stacks }) }));
    const hashes = Object.fromEntries(results.map(({ seed, hash }) => [seed, hash]));
    const findings = listedFindings(campaign, subject);
    stdout.json({
      command: argv,
      verdict,
      runs: results.length,
      interrupted: wasInterrupted,
      elapsedMs,
      findings,
      failures,
      hashes,
      notes,
    });
  }
  const code = finishCampaign(campaign, subject, options);
  return code === EXIT.met && ineffectiveOptionError !== undefined ? EXIT.usage : code;
}

/** Prints the stacks of a seed, and returns its dumps if it has any. */
async function showStacks(folder: string, { json }: ExecOptions): Promise<readonly Dump[] | undefined> {
  const dumps = await unwindDumps(folder);
  humanOutput(json).lines(stackLines(dumps, folder));
  return dumps.length === 0 ? undefined : dumps;
}

/** Prints the holds of a seed, after shrinking them in a campaign, and how to look into the seed. */
async function explainSeedHolds(
  run: CommandRun,
  subject: TestSubject,
  { engine, tracedCommand, signal }: Context,
  options: ExecOptions,
): Promise<ShrunkSeed | undefined> {
  const isCampaign = options.seeds !== undefined;
  const folder = dirname(run.output!);
  const hasHolds = run.status === 'failed' && run.holds > 0;
  const shrunk =
    hasHolds && isCampaign && options.shrink
      ? await shrinkSeed(
          engine.runs,
          { argv: tracedCommand, seed: run.seed, folder },
          SHRINK_BUDGET_MS,
          signal,
        )
      : undefined;
  // Only a single seed's holds have their functions and lines without shrinking.
  const unshrunk = isCampaign ? [] : holdLines(readHolds(folder)?.held ?? [], false);
  const canShrink = hasHolds && shrunk?.isMinimal !== true && options.holdsFrom === undefined;
  humanOutput(options.json).lines([
    ...(shrunk === undefined ? unshrunk : shrunkHoldLines(shrunk)),
    `output:        ${run.output}`,
    `to reproduce:  ${subject.rerunCommandFor(run)}`,
    ...debugLines(folder),
    ...(canShrink ? [`to shrink:     faultline shrink ${shellWord(folder)}`] : []),
  ]);
  return shrunk;
}

function failureJson(run: CommandRun, subject: TestSubject): object {
  const { seed, status, reason, virtualMs, steps, hash, output, comparisonWithEarlier, holds, holdsDropped } =
    run;
  return {
    seed,
    status,
    reason,
    virtualMs,
    steps,
    hash,
    output,
    earlier: comparisonWithEarlier,
    holds,
    holdsDropped,
    repeat: subject.rerunCommandFor(run),
  };
}

async function whyCannotRun(program: string): Promise<{ readonly problem: string } | undefined> {
  const availability = await lockstepAvailability();
  if (!availability.available) return { problem: `exec is not available: ${availability.why}` };
  const found = program.includes('/')
    ? findExecutable(basename(program), dirname(program))
    : findExecutable(program, sandboxEnvironment()['PATH'] ?? '');
  if (found !== undefined) return undefined;
  const problem = program.includes('/')
    ? `${program} does not exist or is not executable`
    : `${program} was not found on PATH; for a program in this directory, write ./${program}`;
  return { problem };
}
